ordeal_library(node_testing
  HEADERS core_cluster.h core_host.h core_trace.h expect_caught.h fake_store.h lone_core.h random_schedule.h seeds.h trace_files.h
  SOURCES core_host.cc fake_store.cc
  DEPS ordeal::node_contract ordeal::common GTest::gtest)
target_link_libraries(ordeal_node_testing PUBLIC ordeal::test_paths)
