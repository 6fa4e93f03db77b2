ordeal_library(player
  HEADERS cues.h player.h recording.h replay.h
  SOURCES cues.cc player.cc recording.cc replay.cc
  DEPS ordeal::report ordeal::sim
  PRIVATE_DEPS ordeal::formats fmt::fmt)
