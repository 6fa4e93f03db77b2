ordeal_library(os
  HEADERS clocks.h fd.h files.h process.h
  SOURCES clocks.cc files.cc process.cc
  DEPS ordeal::common)
