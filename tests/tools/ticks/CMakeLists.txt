set(variation python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/variation_test.py)
ordeal_add_test(NAME variation_test COMMAND ${variation} Quick)
ordeal_add_test(NAME variation_long_test COMMAND ${variation} Long)
set_tests_properties(variation_test variation_long_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>
  ENVIRONMENT_MODIFICATION PATH=path_list_prepend:/usr/bin LABELS integration TIMEOUT 1800)
set_tests_properties(variation_long_test PROPERTIES LABELS long)

foreach(name own_node debugger)
  ordeal_add_test(NAME ${name}_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(${name}_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>
    ENVIRONMENT_MODIFICATION PATH=path_list_prepend:/usr/bin LABELS integration TIMEOUT 600)
endforeach()

set(own_checks python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/own_checks_test.py)
ordeal_add_test(NAME own_checks_test COMMAND ${own_checks} -k test_a_check_sees -k test_the_guides -k test_measures_are_exact)
ordeal_add_test(NAME own_checks_all_test COMMAND ${own_checks})
set_tests_properties(own_checks_test own_checks_all_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>
  ENVIRONMENT_MODIFICATION PATH=path_list_prepend:/usr/bin LABELS integration TIMEOUT 600)
set_tests_properties(own_checks_all_test PROPERTIES LABELS long)
