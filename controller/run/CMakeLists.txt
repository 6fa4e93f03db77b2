ordeal_library(run
  HEADERS agreement.h arrivals.h client_pool.h cluster_watch.h expectations.h fault_runner.h parts.h plan.h plan_rules.h protocol_rules.h readiness.h recorder.h
          replica_log.h run_loop.h run_state.h tally.h yaml_tree.h
          client_faults.h lock_rules.h promise.h holder_faults.h holder_link.h
  SOURCES agreement.cc arrivals.cc client_pool.cc cluster_watch.cc expectations.cc fault_runner.cc parts.cc plan_default.cc plan_print.cc
          plan_rules.cc plan_yaml.cc protocol_rules.cc readiness.cc run_loop.cc run_operations.cc run_phase.cc tally.cc replica_log.cc
          client_faults.cc lock_rules.cc promise.cc holder_faults.cc holder_link.cc
  DEPS ordeal::common ordeal::checker_base ordeal::consistency ordeal::simple_checkers ordeal::workloads ordeal::clients ordeal::lock_client ordeal::faults ordeal::protocols
  PRIVATE_DEPS ordeal::formats yaml-cpp)
