# Faults inside a write. They are skipped where file calls cannot be followed.
set(disks python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/disks_test.py $<TARGET_FILE:ordeal>)
ordeal_add_test(NAME disks_test COMMAND ${disks} Short IoUring)
set_tests_properties(disks_test PROPERTIES LABELS integration TIMEOUT 300)
ordeal_add_test(NAME disks_long_test COMMAND ${disks} Styles Databases)
ordeal_add_test(NAME disks_docker_test COMMAND ${PROJECT_SOURCE_DIR}/tests/docker/engine env ORDEAL_ENV=docker ${disks} Short Styles)
set_tests_properties(disks_long_test disks_docker_test PROPERTIES LABELS long TIMEOUT 3600 RUN_SERIAL TRUE)
