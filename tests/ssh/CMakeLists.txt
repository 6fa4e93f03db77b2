# `ordeal run --env ssh` on the machines of lab/. Without root or sshd they are skipped.
set(in_lab ${CMAKE_CURRENT_SOURCE_DIR}/lab/with python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/scenarios.py $<TARGET_FILE:ordeal>)
ordeal_add_test(NAME ssh_test COMMAND ${in_lab} Short)
set_tests_properties(ssh_test PROPERTIES LABELS integration TIMEOUT 300)
ordeal_add_test(NAME ssh_long_test COMMAND ${in_lab} Long)
set_tests_properties(ssh_long_test PROPERTIES LABELS long TIMEOUT 2400 RUN_SERIAL TRUE)
