ordeal_library(results
  HEADERS command_result.h output_file.h verdict_text.h
  SOURCES command_result.cc output_file.cc verdict_text.cc
  DEPS ordeal::campaign)
