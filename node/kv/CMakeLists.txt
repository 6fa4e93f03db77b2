ordeal_library(kv
  HEADERS answer_limit.h codec.h plants.h request_notes.h sessions.h state_machine.h state_view.h
  SOURCES codec.cc plants.cc request_notes.cc sessions.cc state_machine.cc state_view.cc
  DEPS ordeal::common ordeal::node_contract)
