ordeal_library(redlock
  HEADERS lock_table.h plants.h server.h
  SOURCES lock_table.cc plants.cc server.cc
  DEPS ordeal::node_contract ordeal::common ordeal::identity
  PRIVATE_DEPS ordeal::kv fmt::fmt)
