ordeal_library(os
  HEADERS clocks.h fd.h files.h percent.h process.h
  SOURCES clocks.cc files.cc percent.cc process.cc
  DEPS ordeal::common)
