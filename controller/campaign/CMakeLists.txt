ordeal_library(campaign
  HEADERS campaign.h interrupt.h check_report.h live_finding.h recorder.h sim_hunt.h sim_run.h stored_run.h
  SOURCES real_run.cc interrupt.cc check_report.cc live_finding.cc recorder.cc sim_hunt.cc sim_run.cc stored_run.cc
  DEPS ordeal::checker_driver ordeal::env ordeal::report ordeal::run ordeal::sim ordeal::systems
  PRIVATE_DEPS ordeal::duties ordeal::protocols ordeal::workloads Threads::Threads ordeal::cli)
