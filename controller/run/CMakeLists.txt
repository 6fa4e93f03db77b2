ordeal_library(run
  HEADERS agreement.h arrivals.h client_faults.h client_pool.h cluster_watch.h contested_kinds.h counts.h damage_reads.h
          examiner.h examiner_clients.h fault_runner.h final_answers.h holder_faults.h holder_link.h
          parts.h read_back.h readiness.h recorder.h recovery_probes.h replica_log.h roll_call.h
          run_loop.h run_state.h standing_faults.h tally.h vacuous_reason.h visits.h
  SOURCES agreement.cc arrivals.cc client_faults.cc client_pool.cc cluster_watch.cc contested_kinds.cc counts.cc
          examiner.cc examiner_clients.cc damage_reads.cc fault_runner.cc final_answers.cc holder_faults.cc
          holder_link.cc parts.cc read_back.cc readiness.cc recovery_probes.cc replica_log.cc roll_call.cc
          run_loop.cc run_operations.cc run_phase.cc
          standing_faults.cc tally.cc visits.cc
  DEPS ordeal::plan ordeal::simple_checkers ordeal::clients
  PRIVATE_DEPS ordeal::checker_driver ordeal::formats)
