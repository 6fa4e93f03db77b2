ordeal_library(service
  HEADERS cache.h message.h service.h topology.h
  SOURCES cache.cc message.cc service.cc topology.cc
  DEPS ordeal::node_contract ordeal::common ordeal::kv
  PRIVATE_DEPS fmt::fmt)
