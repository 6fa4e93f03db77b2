add_test(NAME maelstrom_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/maelstrom_test.py)
set_tests_properties(maelstrom_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS sim TIMEOUT 400 RUN_SERIAL TRUE)
add_dependencies(tests_sim ordeal)
