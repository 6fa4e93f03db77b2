ordeal_library(campaign
  HEADERS campaign.h check_report.h live_finding.h recorder.h sim_hunt.h sim_report.h stored_run.h
  SOURCES campaign.cc check_report.cc live_finding.cc recorder.cc sim_hunt.cc sim_report.cc stored_run.cc
  DEPS ordeal::checker_driver ordeal::env ordeal::report ordeal::run ordeal::sim ordeal::systems
  PRIVATE_DEPS ordeal::duties ordeal::protocols ordeal::workloads Threads::Threads ordeal::cli)
