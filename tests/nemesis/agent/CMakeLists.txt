ordeal_test(agent_test SOURCES api_test.cc chain_test.cc line_test.cc mechanisms_test.cc parts_test.cc reconciler_test.cc data_files_test.cc
                    nft_filter_test.cc ssh_rules_test.cc traffic_watch_test.cc write_watch_test.cc
            DEPS ordeal::agent ordeal::test_support)

# A stand-in for ordeal-node --supervised, so that the agent is tested without one. A sanitizer would add a thread to it.
add_executable(agent_dummy_node dummy_node.cc)
target_link_libraries(agent_dummy_node PRIVATE fmt::fmt Threads::Threads)
block()
  set(ORDEAL_SANITIZE "")
  ordeal_compile_options(agent_dummy_node)
endblock()
set_target_properties(agent_dummy_node PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

ordeal_library(agent_test_support
  HEADERS cluster.h meter.h sandbox.h
  SOURCES cluster.cc meter.cc sandbox.cc
  DEPS ordeal::agent ordeal::test_support GTest::gtest)
target_link_libraries(ordeal_agent_test_support PRIVATE ordeal::test_paths)
target_compile_options(ordeal_agent_test_support PRIVATE ${ORDEAL_LEAST_OPTIMISATION})

ordeal_test(agent_http_test SOURCES http_server_test.cc DEPS ordeal::agent_test_support LABEL integration)

ordeal_test(agent_integration_test
  SOURCES agent_integration_test.cc attach_test.cc
  DEPS ordeal::agent_test_support
  LABEL integration TIMEOUT 300 THREADS)
add_dependencies(agent_integration_test ordeal-agent agent_dummy_node)

# The same as an ordinary user, inside a user namespace.
ordeal_add_test(NAME agent_integration_test_rootless COMMAND agent_integration_test)
set_tests_properties(agent_integration_test_rootless PROPERTIES
  LABELS integration TIMEOUT 300 ENVIRONMENT "ORDEAL_SANDBOX_USER=65534"
  SKIP_REGULAR_EXPRESSION "${ORDEAL_ALL_SKIPPED}")

ordeal_test(agent_links_test
  SOURCES links_test.cc remotes_test.cc
  DEPS ordeal::agent_test_support
  LABEL integration TIMEOUT 300 RUN_SERIAL)
add_dependencies(agent_links_test ordeal-agent agent_dummy_node)

ordeal_test(agent_calls_test SOURCES disk_model_test.cc exit_evidence_test.cc tracee_test.cc unsynced_changes_test.cc DEPS ordeal::agent LABEL integration)
ordeal_test(agent_messages_test SOURCES conversations_test.cc database_calls_test.cc statements_test.cc DEPS ordeal::agent)
