ordeal_test(quorum_test
  SOURCES quorum_test.cc
  DEPS ordeal::quorum ordeal::kv ordeal::node_testing)
