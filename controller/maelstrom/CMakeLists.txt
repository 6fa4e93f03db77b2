ordeal_library(maelstrom
  HEADERS conclusion.h story.h
  SOURCES conclusion.cc diagram.cc story.cc
  DEPS ordeal::plan ordeal::report
  PRIVATE_DEPS ordeal::env ordeal::formats ordeal::simple_checkers)
