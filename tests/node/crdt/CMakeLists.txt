ordeal_library(crdt_testing
  HEADERS replicas.h
  SOURCES replicas.cc
  DEPS ordeal::crdt ordeal::duties ordeal::kv ordeal::common)

ordeal_test(crdt_test
  SOURCES core_test.cc random_test.cc escrow_test.cc sync_test.cc
  DEPS ordeal::crdt_testing)
