ordeal_library(kv
  HEADERS answer_limit.h codec.h counter.h plants.h request_notes.h sessions.h state_machine.h state_view.h tombstones.h
  SOURCES codec.cc plants.cc request_notes.cc sessions.cc state_machine.cc state_view.cc tombstones.cc
  DEPS ordeal::common ordeal::node_contract)
