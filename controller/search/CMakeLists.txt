ordeal_library(search
  HEADERS catalogue.h fault_roles.h folder.h planner.h problems.h record.h round.h scenes.h scope.h search.h shrink.h summary.h worker.h
  SOURCES catalogue.cc folder.cc planner.cc problems.cc record.cc round.cc scenes.cc scope.cc search.cc shrink.cc summary.cc worker.cc
  DEPS ordeal::campaign)
