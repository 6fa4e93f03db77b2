ordeal_library(crdt
  HEADERS clock.h core.h crdt.h invariants.h message.h plants.h record.h transaction.h update_log.h version_vector.h view.h workspace.h
  SOURCES clock.cc core.cc crdt.cc invariants.cc members.cc message.cc plants.cc record.cc sync.cc transaction.cc transfer.cc
          update_log.cc updates.cc version_vector.cc view.cc workspace.cc escrow.cc
  DEPS ordeal::node_contract ordeal::common
  PRIVATE_DEPS ordeal::kv fmt::fmt)
