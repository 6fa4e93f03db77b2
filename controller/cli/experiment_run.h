#pragma once
// Runs experiments for `ordeal experiment` and `ordeal claims run`: chooses the environments, shows progress,
// writes the report and prints the verdict.

#include "controller/cli/parallel_options.h"
#include "controller/env/k8s/settings.h"
#include "controller/experiments/runner/experiment_files.h"
#include "controller/shards/shards.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

struct ExperimentOptions {
  std::string environment;  ///< empty: those of the file
  std::string store = "store";
  std::uint32_t runs = 0;  ///< of each plan, at most; 0: as the file says
  std::uint32_t jobs = 0;  ///< 0: one for each core
  std::optional<Shard> shard;
  ParallelOptions parallel;
  bool dry_run = false;
  bool judge = false;
  /// With `judge`: the runs are those of shards, which store no examples.
  bool merged = false;
  bool shards_missing = false;         ///< no verdict counts, whatever runs the store has
  std::string command = "experiment";  ///< or claims
  env::k8s::Settings kubernetes;
  std::vector<std::string> argv;
};

struct ChosenExperiment {
  const experiments::Experiment* experiment;
  std::string command;  ///< that repeats it, for its report
  ExperimentFile file = {};
};

/// Checks all of them before the first run. Of several, one that cannot run is reported and the others go on.
/// Returns the exit code that outranks the others.
[[nodiscard]] int run_experiments(const std::vector<ChosenExperiment>& chosen,
                                  const ExperimentOptions& options);

/// The command that repeats it, for its report.
[[nodiscard]] std::string experiment_command_line(const ExperimentFile& file, const std::string& environment);

[[nodiscard]] int experiment_command(const ExperimentFile& file, const ExperimentOptions& options);

/// Prints the error, and returns its exit code.
[[nodiscard]] int experiment_failed(const Error& error);

}  // namespace ordeal::cli
