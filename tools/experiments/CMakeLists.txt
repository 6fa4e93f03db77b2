ordeal_library(experiments
  HEADERS claim_keys.h decision.h experiment.h finding.h answer_samples.h measure.h result_json.h rival.h schedule.h series.h setup.h tree.h words.h
  SOURCES claim_keys.cc decision.cc experiment_file.cc finding.cc answer_samples.cc measure.cc result_json.cc rival.cc schedule.cc series.cc setup.cc tree.cc words.cc
  DEPS ordeal::plan ordeal::statistics ordeal::store ordeal::yaml
  PRIVATE_DEPS ordeal::formats ordeal::verdict)

ordeal_library(experiment_pages
  HEADERS pages/claim_answer.h pages/claims_index.h pages/claims_markdown.h pages/experiment_page.h pages/plots.h
  SOURCES pages/claim_answer.cc pages/claims_index.cc pages/claims_markdown.cc pages/experiment_page.cc pages/plots.cc
  DEPS ordeal::experiments ordeal::report)

ordeal_library(experiment_runner
  HEADERS runner/claim_folder.h runner/experiment_files.h runner/program_run.h runner/result_folder.h runner/runner.h
  SOURCES runner/claim_folder.cc runner/experiment_files.cc runner/program_run.cc runner/result_folder.cc runner/runner.cc
  DEPS ordeal::campaign ordeal::experiment_pages ordeal::experiments
  PRIVATE_DEPS ordeal::ticks Threads::Threads)

ordeal_library(experiment_batch
  HEADERS batch/batch.h
  SOURCES batch/batch.cc
  DEPS ordeal::results ordeal::shards)
