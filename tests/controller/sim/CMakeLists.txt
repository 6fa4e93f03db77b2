ordeal_test(sim_parts_test
  SOURCES event_queue_test.cc trace/excerpt_test.cc search/hunt_test.cc marks_test.cc trace/message_log_test.cc network_test.cc node_clock_test.cc
          node_test.cc settings_test.cc search/smaller_plan_test.cc storage_test.cc trace/storyboard_test.cc
  DEPS ordeal::sim ordeal::formats fmt::fmt)
ordeal_test(sim_test
  SOURCES data_loss_test.cc plans_test.cc protocols_test.cc search/explore_test.cc search/shrink_test.cc simulation_test.cc search/swarm_test.cc
          trigger_test.cc search/write_out_test.cc
  DEPS ordeal::sim fmt::fmt
  LABEL slow TIMEOUT 600)

ordeal_test(sim_workloads_test
  SOURCES workloads_test.cc
  DEPS ordeal::sim fmt::fmt
  LABEL slow TIMEOUT 300)

ordeal_test(sim_crdt_test
  SOURCES crdt_test.cc
  DEPS ordeal::sim ordeal::report fmt::fmt
  LABEL slow TIMEOUT 300)

ordeal_test(sim_locks_test
  SOURCES locks_test.cc
  DEPS ordeal::sim ordeal::report
  LABEL slow TIMEOUT 300)

ordeal_test(sim_service_test
  SOURCES service_test.cc
  DEPS ordeal::sim fmt::fmt
  LABEL sim TIMEOUT 300)

ordeal_test(sim_settings_test
  SOURCES protocol_settings_test.cc
  DEPS ordeal::sim fmt::fmt
  LABEL sim TIMEOUT 300)

# What `same_everywhere` compares.
add_executable(trace_hashes trace_hashes.cc)
target_link_libraries(trace_hashes PRIVATE ordeal::sim fmt::fmt)
ordeal_compile_options(trace_hashes)
set_target_properties(trace_hashes PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
