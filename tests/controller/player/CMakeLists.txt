ordeal_add_test(NAME player_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/player_test.py)
set_tests_properties(player_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
add_dependencies(tests_integration ordeal)
