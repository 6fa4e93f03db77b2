# Whole programs, as a user starts them. They need root or unprivileged user namespaces.
ordeal_library(integration_support
  HEADERS leftovers.h
  SOURCES leftovers.cc)

# ordeal_integration_test(name LABEL SOURCES...): a test of our three programs.
function(ordeal_integration_test name label)
  ordeal_test(${name}
    SOURCES ${ARGN}
    DEPS ordeal::integration_support ordeal::test_support
    LABEL ${label} TIMEOUT 600 RUN_SERIAL)
  add_dependencies(${name} ordeal ordeal-node ordeal-agent)
endfunction()

ordeal_integration_test(campaign_test campaign campaign_test.cc)
add_dependencies(campaign_test ordeal-supervisor)
ordeal_integration_test(conformance_test campaign conformance_test.cc)
target_link_libraries(conformance_test PRIVATE ordeal::formats fmt::fmt)
ordeal_integration_test(dead_man_test integration dead_man_test.cc)
ordeal_integration_test(rootless_test integration rootless_test.cc)
ordeal_integration_test(hostile_test integration
  hostile_commands_test.cc hostile_disk_test.cc hostile_ground.cc hostile_network_test.cc)
target_link_libraries(hostile_test PRIVATE ordeal::host)

if(TARGET ordeal-shim)
  ordeal_integration_test(real_faults_test integration real_faults_test.cc)
  add_dependencies(real_faults_test ordeal-shim)
  ordeal_integration_test(holders_test integration holders_test.cc)
  add_dependencies(holders_test ordeal-shim ordeal-supervisor)
  # The hardest case alone: nothing in the kernel ends these faults. Without the two options it tries all cases.
  add_test(NAME kill_during_faults COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/kill_during_faults $<TARGET_FILE:ordeal>
                                           --parts agent+guardian+engine --groups processes)
  set_tests_properties(kill_during_faults PROPERTIES LABELS integration TIMEOUT 300 RUN_SERIAL TRUE SKIP_RETURN_CODE 77)
endif()
