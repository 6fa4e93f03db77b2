ordeal_library(queries
  HEADERS constraints.h order_search.h queries.h query_anomalies.h query_excerpt.h query_history.h query_step.h read_faults.h row_versions.h
  SOURCES constraints.cc order_search.cc queries.cc query_excerpt.cc query_history.cc query_step.cc read_faults.cc row_versions.cc
  DEPS ordeal::checker_base ordeal::common ordeal::transactions fmt::fmt
  PRIVATE_DEPS ordeal::formats)
