ordeal_test(sharded_test
  SOURCES sharded_test.cc
  DEPS ordeal::sharded ordeal::kv ordeal::node_testing)
