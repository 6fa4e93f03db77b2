ordeal_library(protocols
  HEADERS catalog.h rows.h setting_rules.h settings.h
  SOURCES catalog.cc crdt_row.cc multipaxos_row.cc raft_row.cc redlock_row.cc service_row.cc settings.cc single_copy_row.cc
  DEPS ordeal::common ordeal::node_contract
  PRIVATE_DEPS ordeal::crdt ordeal::kv ordeal::multipaxos ordeal::raft ordeal::redlock ordeal::service ordeal::single_copy fmt::fmt)
# Each row by itself: whoever adds a protocol need not know what the others call their functions.
set_source_files_properties(crdt_row.cc multipaxos_row.cc raft_row.cc redlock_row.cc service_row.cc single_copy_row.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
