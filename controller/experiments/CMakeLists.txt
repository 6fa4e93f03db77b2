ordeal_library(experiments
  HEADERS decision.h experiment.h measure.h result_json.h schedule.h series.h tree.h words.h
  SOURCES decision.cc experiment_file.cc measure.cc result_json.cc schedule.cc series.cc tree.cc words.cc
  DEPS ordeal::plan ordeal::statistics ordeal::store ordeal::yaml
  PRIVATE_DEPS ordeal::formats ordeal::run)

ordeal_library(experiment_runner
  HEADERS runner/result_folder.h runner/runner.h
  SOURCES runner/result_folder.cc runner/runner.cc
  DEPS ordeal::campaign ordeal::experiments
  PRIVATE_DEPS Threads::Threads)
