ordeal_library(tendermint
  HEADERS core.h invariants.h ledger.h message.h plants.h quorums.h tendermint.h
  SOURCES core.cc gossip.cc invariants.cc ledger.cc message.cc plants.cc quorums.cc rounds.cc tendermint.cc view.cc
  DEPS ordeal::node_contract ordeal::common ordeal::kv
  PRIVATE_DEPS fmt::fmt)
