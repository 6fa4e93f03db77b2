ordeal_library(ticks
  HEADERS clients.h debugger.h explain.h node.h program_checks.h message_rules.h schedule.h search.h shrink.h world.h
          program_file.h timed_run.h
  SOURCES clients.cc debugger.cc explain.cc fault_free.cc node.cc program_checks.cc message_rules.cc schedule.cc search.cc
          shrink.cc world.cc
          program_file.cc timed_run.cc
  DEPS ordeal::env_pipes ordeal::player ordeal::serve ordeal::sim ordeal::systems ordeal::yaml
  PRIVATE_DEPS ordeal::checker_driver ordeal::formats ordeal::workloads Threads::Threads)
