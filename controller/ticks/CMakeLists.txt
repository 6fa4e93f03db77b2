ordeal_library(ticks
  HEADERS director.h variation.h work_clock.h
          clients.h debugger.h explain.h node.h program_checks.h message_rules.h schedule.h search.h shrink.h world.h
  SOURCES director.cc variation.cc work_clock.cc
          clients.cc debugger.cc explain.cc fault_free.cc node.cc program_checks.cc message_rules.cc schedule.cc search.cc
          shrink.cc world.cc
  DEPS ordeal::env_pipes ordeal::player ordeal::serve ordeal::sim ordeal::yaml
  PRIVATE_DEPS ordeal::formats ordeal::workloads Threads::Threads)
