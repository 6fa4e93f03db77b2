ordeal_library(timeline
  HEADERS anomaly_kinds.h change_facts.h effects.h events.h faults.h members.h records.h wording.h
  SOURCES anomaly_kinds.cc effects.cc faults.cc members.cc wording.cc
  DEPS ordeal::faults ordeal::queries ordeal::simple_checkers)
