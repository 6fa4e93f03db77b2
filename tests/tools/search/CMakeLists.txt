ordeal_test(search_test SOURCES doubts_test.cc parts_test.cc planner_test.cc problems_test.cc recheck_test.cc scenes_test.cc
            DEPS ordeal::search fmt::fmt)
if(ORDEAL_ROCKSDB)
  set(script python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/search_test.py)
  ordeal_add_test(NAME search_run_test COMMAND ${script} FileCalls KilledSearch Known JudgedRounds)
  set_tests_properties(search_run_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
  ordeal_add_test(NAME search_short_test COMMAND ${script} ShortSearch)
  set_tests_properties(search_short_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
  ordeal_add_test(NAME search_long_test COMMAND ${script} LongSearch)
  set_tests_properties(search_long_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS long TIMEOUT 1200)
endif()
ordeal_add_test(NAME search_benchmark_test COMMAND python3 -B ${PROJECT_SOURCE_DIR}/bench/search/store_test.py)
set_tests_properties(search_benchmark_test PROPERTIES LABELS long TIMEOUT 600)
