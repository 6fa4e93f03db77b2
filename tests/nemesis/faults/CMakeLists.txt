ordeal_test(faults_test
  SOURCES describe_test.cc figures_test.cc kill_test.cc members_test.cc partition_test.cc schedule_test.cc simulated_test.cc
          targets_test.cc trigger_test.cc repetition_test.cc
  DEPS ordeal::faults)

ordeal_add_test(NAME missing_fault_traits
  COMMAND ${CMAKE_COMMAND} -DCOMPILER=${CMAKE_CXX_COMPILER} -DSOURCE_DIR=${PROJECT_SOURCE_DIR}
                 -DWORK_DIR=${CMAKE_CURRENT_BINARY_DIR}/missing_traits -P ${CMAKE_CURRENT_SOURCE_DIR}/missing_traits.cmake)
set_tests_properties(missing_fault_traits PROPERTIES LABELS unit TIMEOUT 120)
