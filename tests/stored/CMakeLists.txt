if(ORDEAL_ROCKSDB)
  ordeal_test(stored_node_test SOURCES node_test.cc DEPS ordeal::host_cluster LABEL integration TIMEOUT 300)
  add_dependencies(stored_node_test ordeal ordeal-node ordeal-agent ordeal-supervisor ordeal-verify)
  if(TARGET ordeal-shim)
    add_dependencies(stored_node_test ordeal-shim)
  endif()

  # These need the programs that stored_node_test depends on.
  foreach(name course export inputs results runs search)
    ordeal_add_test(NAME stored_${name}_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(stored_${name}_test PROPERTIES
      ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
  endforeach()
  set_tests_properties(stored_course_test PROPERTIES RUN_SERIAL TRUE) # The lab's nodes must answer in time.
endif()
