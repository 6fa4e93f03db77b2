ordeal_add_test(NAME mutants_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/run_test.py)
set_tests_properties(mutants_test PROPERTIES LABELS unit TIMEOUT 120)
