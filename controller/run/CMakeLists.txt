ordeal_library(run
  HEADERS acknowledged_writes.h agreement.h arrivals.h client_faults.h client_pool.h cluster_watch.h counts.h crowded_nodes.h
          damage_reads.h health_watch.h entry_nodes.h examiner.h examiner_clients.h examiner_part.h fault_runner.h final_answers.h holder_faults.h holder_link.h
          parts.h read_back.h readiness.h recorder.h recovery.h replica_log.h roll_call.h same_error.h
          round_reads.h round_span.h rounds.h run_loop.h samples.h run_state.h standing_faults.h tally.h vacuous_reason.h vanished_elements.h visits.h
          backlog.h baseline.h disk_restarts.h quiescence.h random_rounds.h served_share.h
          command_terms.h command_watch.h differences.h error_replies.h footprints.h invariant_watch.h unread_data.h
          race_evidence.h race_play.h race_player.h race_rounds.h race_schedule.h
  SOURCES acknowledged_writes.cc agreement.cc arrivals.cc client_faults.cc client_pool.cc cluster_watch.cc counts.cc health_watch.cc
          crowded_nodes.cc entry_nodes.cc examiner.cc examiner_clients.cc damage_reads.cc fault_runner.cc final_answers.cc holder_faults.cc
          holder_link.cc parts.cc read_back.cc readiness.cc recovery.cc recovery_requests.cc replica_log.cc roll_call.cc same_error.cc
          fault_triggers.cc round_reads.cc rounds.cc run_excuses.cc run_loop.cc run_operations.cc run_phase.cc
          standing_faults.cc tally.cc vanished_elements.cc visits.cc
          backlog.cc baseline.cc disk_restarts.cc examiner_part.cc fault_places.cc fault_restarts.cc quiescence.cc random_rounds.cc served_share.cc
          command_watch.cc differences.cc unread_data.cc error_replies.cc footprints.cc invariant_watch.cc mark_counts.cc test_runs.cc
          race_evidence.cc race_play.cc race_player.cc race_rounds.cc race_schedule.cc
  DEPS ordeal::plan ordeal::simple_checkers ordeal::clients
  PRIVATE_DEPS ordeal::checker_driver ordeal::formats)
