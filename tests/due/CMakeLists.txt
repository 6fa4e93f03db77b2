ordeal_add_test(NAME due_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/due_test.py)
set_tests_properties(due_test PROPERTIES LABELS slow TIMEOUT 600)
