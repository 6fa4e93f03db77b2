ordeal_library(os
  HEADERS capture.h clocks.h end_signals.h fd.h files.h loop_disk.h percent.h pipe.h process.h spawn.h
  SOURCES capture.cc clocks.cc files.cc loop_disk.cc percent.cc pipe.cc process.cc spawn.cc
  DEPS ordeal::common)

# A library of its own, so that the others need no Boost.
ordeal_library(os_json
  HEADERS json.h
  SOURCES json.cc
  DEPS Boost::json)
