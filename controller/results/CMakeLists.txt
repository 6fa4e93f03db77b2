ordeal_library(results
  HEADERS command_result.h output_file.h summary.h verdict_text.h
  SOURCES command_result.cc output_file.cc summary.cc verdict_text.cc
  DEPS ordeal::campaign)
