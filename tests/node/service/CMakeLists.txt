ordeal_test(service_test
  SOURCES service_test.cc topology_test.cc
  DEPS ordeal::service ordeal::kv ordeal::node_testing)
