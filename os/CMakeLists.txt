ordeal_library(os
  HEADERS clocks.h fd.h files.h percent.h pipe.h process.h
  SOURCES clocks.cc files.cc percent.cc pipe.cc process.cc
  DEPS ordeal::common)
