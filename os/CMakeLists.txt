ordeal_library(os
  HEADERS capture.h clocks.h copy_files.h end_signals.h fd.h file_call_filter.h files.h loop_disk.h percent.h pipe.h process.h spawn.h
  SOURCES capture.cc clocks.cc copy_files.cc file_call_filter.cc files.cc loop_disk.cc percent.cc pipe.cc process.cc spawn.cc
  DEPS ordeal::common)

# A library of its own, so that the others need no Boost.
ordeal_library(os_json
  HEADERS json.h
  SOURCES json.cc
  DEPS Boost::json)
