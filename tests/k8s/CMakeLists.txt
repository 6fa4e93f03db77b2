# These check the manifests without a cluster. `./test k8s` runs the scenarios of this folder.
if(ORDEAL_ROCKSDB)
  foreach(name controller overlays)
    ordeal_add_test(NAME k8s_${name}_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(k8s_${name}_test PROPERTIES
      ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
  endforeach()
endif()
