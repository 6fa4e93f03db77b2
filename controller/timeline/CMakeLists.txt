ordeal_library(timeline
  HEADERS change_facts.h effects.h events.h faults.h records.h wording.h
  SOURCES effects.cc faults.cc wording.cc
  DEPS ordeal::faults ordeal::simple_checkers)
