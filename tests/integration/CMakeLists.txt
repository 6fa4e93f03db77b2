# Whole programs, as a user starts them. They need root or unprivileged user namespaces.
ordeal_library(integration_support
  HEADERS leftovers.h
  SOURCES leftovers.cc)

# ordeal_integration_test(name LABEL SOURCES... [DEPS ...] [RUN_SERIAL]): a test of our three programs.
function(ordeal_integration_test name label)
  ordeal_test(${name}
    SOURCES ${ARGN}
    DEPS ordeal::integration_support ordeal::test_support
    LABEL ${label} TIMEOUT 600)
  add_dependencies(${name} ordeal ordeal-node ordeal-agent)
endfunction()

# One at a time costs these two nothing, because ./test compiles the other tests meanwhile.
ordeal_integration_test(campaign_test campaign campaign_test.cc RUN_SERIAL)
add_dependencies(campaign_test ordeal-supervisor)
ordeal_integration_test(conformance_test campaign conformance_test.cc DEPS ordeal::formats fmt::fmt RUN_SERIAL)
ordeal_integration_test(dead_man_test integration dead_man_test.cc)
ordeal_integration_test(rootless_test integration rootless_test.cc)
ordeal_integration_test(hostile_test integration
  hostile_commands_test.cc hostile_disk_test.cc hostile_ground.cc hostile_network_test.cc DEPS ordeal::host)

if(TARGET ordeal-shim)
  ordeal_integration_test(real_faults_test integration real_faults_test.cc remote_faults_test.cc RUN_SERIAL)
  add_dependencies(real_faults_test ordeal-shim)
  ordeal_integration_test(holders_test integration holders_test.cc RUN_SERIAL)
  add_dependencies(holders_test ordeal-shim ordeal-supervisor)
  # The hardest case alone: nothing in the kernel ends these faults. Without the two options it tries all cases.
  ordeal_add_test(NAME kill_during_faults COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/kill_during_faults $<TARGET_FILE:ordeal>
                                                  --parts agent+guardian+engine --groups processes)
  set_tests_properties(kill_during_faults PROPERTIES LABELS integration TIMEOUT 300 RUN_SERIAL TRUE)
endif()
