ordeal_test(redlock_test
  SOURCES server_test.cc
  DEPS ordeal::redlock ordeal::kv ordeal::node_testing)
