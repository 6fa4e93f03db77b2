ordeal_test(run_test
  SOURCES cluster_watch_test.cc commands/differences_test.cc examiner/acknowledged_writes_test.cc examiner/examiner_test.cc excuses_test.cc fake_cluster.cc commands/footprints_test.cc measured_run_test.cc run_loop_test.cc
          run_loop_judgement_test.cc stop_at_violation_test.cc holders_test.cc planned_change_test.cc rounds_test.cc
          damaged_nodes_test.cc lock_recovery_test.cc member_changes_test.cc
  DEPS ordeal::verdict Boost::json)
