ordeal_library(player
  HEADERS cause.h cues.h divergence.h lock_calls.h player.h recording.h replay.h
  SOURCES cause.cc cues.cc divergence.cc lock_calls.cc player.cc recording.cc replay.cc
  DEPS ordeal::report ordeal::sim
  PRIVATE_DEPS ordeal::formats fmt::fmt)
