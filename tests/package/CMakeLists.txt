# What a user gets: the scripts, the portable archive (`./test archive`) and the Debian packages.
ordeal_test(run_script_test SOURCES run_script_test.cc DEPS ordeal::test_support)
ordeal_add_test(NAME scripts_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/scripts_test.py)
ordeal_add_test(NAME relink_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/relink_test.py)
set_tests_properties(scripts_test PROPERTIES LABELS slow TIMEOUT 600)
set_tests_properties(relink_test PROPERTIES LABELS unit TIMEOUT 120)
ordeal_add_test(NAME version_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/version_test.py)
set_tests_properties(version_test PROPERTIES
  ENVIRONMENT "ORDEAL=$<TARGET_FILE:ordeal>;CMAKE=${CMAKE_COMMAND}" LABELS sim TIMEOUT 120)
