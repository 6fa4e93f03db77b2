ordeal_add_test(NAME docs_links_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py)
set_tests_properties(docs_links_test PROPERTIES LABELS unit TIMEOUT 60)

ordeal_add_test(NAME docs_examples_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/examples_test.py Examples)
set_tests_properties(docs_examples_test PROPERTIES
  ENVIRONMENT "ORDEAL=$<TARGET_FILE:ordeal>;ORDEAL_VERIFY=$<TARGET_FILE:ordeal-verify>" LABELS sim TIMEOUT 300)
add_dependencies(tests_sim ordeal ordeal-verify)

if(ORDEAL_ROCKSDB)
  ordeal_add_test(NAME docs_real_runs_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/examples_test.py RealRuns)
  set_tests_properties(docs_real_runs_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS long TIMEOUT 300 RUN_SERIAL TRUE)
  ordeal_add_test(NAME docs_store_guide_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/store_guide_test.py)
  set_tests_properties(docs_store_guide_test PROPERTIES
    ENVIRONMENT ORDEAL_NODE=$<TARGET_FILE:ordeal-node> LABELS integration TIMEOUT 300)
  ordeal_add_test(NAME site_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/site_test.py Site Guards)
  set_tests_properties(site_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
  ordeal_add_test(NAME site_lessons_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/site_test.py SlowLessons)
  set_tests_properties(site_lessons_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS long TIMEOUT 7200 RUN_SERIAL TRUE)
endif()

ordeal_add_test(NAME docs_reference_test
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/generate_reference.py --check --ordeal $<TARGET_FILE:ordeal>)
set_tests_properties(docs_reference_test PROPERTIES LABELS sim TIMEOUT 120)
