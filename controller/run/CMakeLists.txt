ordeal_library(run
  HEADERS examiner/acknowledged_writes.h agreement.h arrivals.h client_faults.h client_pool.h cluster_watch.h counts.h examiner/crowded_nodes.h
          examiner/damage_reads.h examiner/health_watch.h examiner/entry_nodes.h examiner/examiner.h examiner/examiner_clients.h examiner/examiner_part.h fault_runner.h final_answers.h holder_faults.h holder_link.h
          member_changes.h
          parts.h examiner/read_back.h readiness.h recorder.h examiner/recovery.h replica_log.h examiner/roll_call.h commands/same_error.h
          examiner/round_reads.h round_span.h rounds.h run_loop.h samples.h run_state.h standing_faults.h tally.h vacuous_reason.h examiner/vanished_elements.h examiner/visits.h
          examiner/cold_reads.h examiner/warm_answers.h
          examiner/backlog.h examiner/baseline.h examiner/disk_restarts.h examiner/quiescence.h random_rounds.h examiner/served_share.h
          commands/command_terms.h commands/command_watch.h commands/differences.h commands/error_replies.h commands/footprint_baseline.h commands/footprints.h commands/invariant_watch.h commands/late_work.h commands/unread_data.h
          races/race_evidence.h races/race_play.h races/race_player.h races/race_rounds.h races/race_schedule.h
  SOURCES examiner/acknowledged_writes.cc agreement.cc arrivals.cc client_faults.cc client_pool.cc cluster_watch.cc counts.cc examiner/health_watch.cc
          examiner/crowded_nodes.cc examiner/entry_nodes.cc examiner/examiner.cc examiner/examiner_clients.cc examiner/damage_reads.cc fault_runner.cc final_answers.cc holder_faults.cc
          holder_link.cc parts.cc examiner/read_back.cc readiness.cc examiner/recovery.cc examiner/recovery_requests.cc replica_log.cc examiner/roll_call.cc commands/same_error.cc
          fault_triggers.cc examiner/round_reads.cc rounds.cc run_excuses.cc run_loop.cc run_operations.cc run_phase.cc
          fault_members.cc fault_victims.cc member_changes.cc run_members.cc
          standing_faults.cc tally.cc examiner/vanished_elements.cc examiner/visits.cc
          examiner/cold_reads.cc examiner/warm_answers.cc
          examiner/backlog.cc examiner/baseline.cc examiner/disk_restarts.cc examiner/examiner_part.cc fault_places.cc fault_restarts.cc examiner/quiescence.cc random_rounds.cc examiner/served_share.cc
          commands/command_watch.cc commands/differences.cc commands/unread_data.cc commands/error_replies.cc commands/footprint_baseline.cc commands/footprints.cc commands/invariant_watch.cc commands/late_work.cc commands/mark_counts.cc commands/test_runs.cc
          races/race_evidence.cc races/race_play.cc races/race_player.cc races/race_rounds.cc races/race_schedule.cc
  DEPS ordeal::plan ordeal::simple_checkers ordeal::clients
  PRIVATE_DEPS ordeal::checker_driver ordeal::formats)
