foreach(name own_node own_checks debugger)
  add_test(NAME ${name}_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(${name}_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>
    ENVIRONMENT_MODIFICATION PATH=path_list_prepend:/usr/bin LABELS integration TIMEOUT 600)
endforeach()
