ordeal_test(faults_test
  SOURCES describe_test.cc figures_test.cc kill_test.cc members_test.cc partition_test.cc schedule_test.cc simulated_test.cc
          targets_test.cc trigger_test.cc repetition_test.cc
  DEPS ordeal::faults)
