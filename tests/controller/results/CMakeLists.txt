ordeal_test(results_test SOURCES command_result_test.cc verdict_text_test.cc DEPS ordeal::results)

if(ORDEAL_ROCKSDB)
  ordeal_add_test(NAME results_outputs_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/outputs_test.py)
  set_tests_properties(results_outputs_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
endif()
