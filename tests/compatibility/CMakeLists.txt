ordeal_test(compatibility_plans_test SOURCES plans_test.cc DEPS ordeal::run ordeal::test_support)

if(ORDEAL_ROCKSDB)
  ordeal_test(compatibility_test
    SOURCES commands_test.cc stored_test.cc
    DEPS ordeal::host_cluster
    LABEL integration TIMEOUT 300)
  add_dependencies(compatibility_test ordeal ordeal-node ordeal-agent ordeal-supervisor ordeal-verify)
  if(TARGET ordeal-shim)
    add_dependencies(compatibility_test ordeal-shim)
  endif()

  # These need the programs that compatibility_test depends on. Exit code 77: every case was skipped.
  foreach(name system k8s_controller k8s_overlays)
    string(COMPARE EQUAL ${name} system alone) # it starts five clusters at a time
    ordeal_add_test(NAME compatibility_${name}_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(compatibility_${name}_test PROPERTIES
      ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300 RUN_SERIAL ${alone})
  endforeach()
  foreach(name results metrics search lab f5a45a16 ba5029ff 8e21304e)
    ordeal_add_test(NAME compatibility_${name}_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    set_tests_properties(compatibility_${name}_test PROPERTIES
      ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
  endforeach()
  set_tests_properties(compatibility_lab_test PROPERTIES RUN_SERIAL TRUE) # the lab's nodes must answer in time
endif()

ordeal_add_test(NAME compatibility_version_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/version_test.py)
set_tests_properties(compatibility_version_test PROPERTIES
  ENVIRONMENT "ORDEAL=$<TARGET_FILE:ordeal>;CMAKE=${CMAKE_COMMAND}" LABELS sim TIMEOUT 120)

# As tests/checkers/package: the package is for projects without our instrumentation.
if(NOT ORDEAL_SANITIZE)
  include(GNUInstallDirs)
  ordeal_test(compatibility_package_test SOURCES package_test.cc DEPS ordeal::test_support LABEL slow TIMEOUT 300)
  add_dependencies(compatibility_package_test ordeal-checkers)
  target_compile_definitions(compatibility_package_test PRIVATE
    ORDEAL_CMAKE="${CMAKE_COMMAND}" ORDEAL_BUILD_DIR="${CMAKE_BINARY_DIR}" ORDEAL_LIBDIR="${CMAKE_INSTALL_LIBDIR}"
    ORDEAL_GENERATOR="${CMAKE_GENERATOR}" ORDEAL_CC="${CMAKE_C_COMPILER}" ORDEAL_CXX="${CMAKE_CXX_COMPILER}")
endif()
