# Faults on single requests and lookups. They are skipped where packets cannot be queued.
set(requests python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/requests_test.py $<TARGET_FILE:ordeal>)
set(wires python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/wires_test.py $<TARGET_FILE:ordeal-agent>)
ordeal_add_test(NAME requests_test COMMAND ${requests} Short)
ordeal_add_test(NAME requests_wires_test COMMAND ${wires} Short)
set_tests_properties(requests_test requests_wires_test PROPERTIES LABELS integration TIMEOUT 300)
ordeal_add_test(NAME requests_long_test COMMAND ${requests} Long)
ordeal_add_test(NAME requests_wires_long_test COMMAND ${wires} Long)
set_tests_properties(requests_long_test requests_wires_long_test PROPERTIES LABELS long TIMEOUT 1800)
