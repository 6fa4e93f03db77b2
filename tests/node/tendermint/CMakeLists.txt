ordeal_test(tendermint_test
  SOURCES tendermint_test.cc
  DEPS ordeal::tendermint ordeal::kv ordeal::node_testing)
