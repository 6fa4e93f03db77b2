ordeal_library(compare
  HEADERS comparison.h measured_run.h measures.h page.h properties.h round_figures.h tour.h
  SOURCES comparison.cc measured_run.cc measures.cc page.cc properties.cc round_figures.cc tour.cc
  DEPS ordeal::campaign
  PRIVATE_DEPS ordeal::protocols)
