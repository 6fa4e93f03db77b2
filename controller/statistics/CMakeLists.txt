ordeal_library(statistics HEADERS intervals.h SOURCES intervals.cc)
