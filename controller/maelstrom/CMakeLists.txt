ordeal_library(maelstrom
  HEADERS carriers.h conclusion.h journal.h playback.h results.h story.h
  SOURCES carriers.cc conclusion.cc diagram.cc playback.cc results.cc story.cc
  DEPS ordeal::plan ordeal::player ordeal::report
  PRIVATE_DEPS ordeal::env ordeal::formats ordeal::simple_checkers)
