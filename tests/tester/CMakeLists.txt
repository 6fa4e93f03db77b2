# These need the programs that stored_node_test depends on.
# Each runs three cases at a time by itself.
if(ORDEAL_ROCKSDB)
  ordeal_add_test(NAME tester_sample_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/tester_test.py --sample)
  set_tests_properties(tester_sample_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 400 RUN_SERIAL TRUE)
  ordeal_add_test(NAME tester_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/tester_test.py)
  set_tests_properties(tester_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS long TIMEOUT 1800 RUN_SERIAL TRUE)
  # One seed for each architecture, and a crash on SIGTERM.
  ordeal_add_test(NAME explore_sample_test
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/explore_test.py --decided 50 2 38 30 13 23 8)
  set_tests_properties(explore_sample_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 400 RUN_SERIAL TRUE)
  ordeal_add_test(NAME explore_test
    COMMAND ${ORDEAL_TENTH} 400 python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/explore_test.py --decided 80 {first}..{last})
  set_tests_properties(explore_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS long TIMEOUT 3600 RUN_SERIAL TRUE)
endif()
