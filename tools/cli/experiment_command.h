#pragma once
// Runs experiments for `ordeal experiment` and `ordeal claims run`: chooses the environments, shows progress,
// writes the report and prints the verdict.

#include "controller/campaign/exit_code.h"
#include "tools/cli/parallel_options.h"
#include "tools/cli/shard_printer.h"
#include "tools/experiments/batch/batch.h"

#include <CLI/CLI.hpp>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::cli {

using experiments::ChosenExperiment;

struct ExperimentOptions : experiments::BatchOptions {
  ParallelOptions parallel;
  bool other_builds = false;  ///< results that this build lacks are taken from another
  env::PlaceSettings places;
};

/// Returns the exit code that outranks the others.
[[nodiscard]] int run_experiments(const std::vector<ChosenExperiment>& chosen,
                                  const ExperimentOptions& options);

/// Prints the error, and returns its exit code.
[[nodiscard]] int experiment_failed(const Status& status, Stage stage = Stage::kBeforeRun);
void print_other_build(const experiments::Experiment& experiment);

struct ClaimsOptions {
  std::string folder;  ///< empty: the claims that come with Ordeal
  std::vector<std::string> names;
  std::string episode;
  bool all = false;
  bool rival = false;
  bool setup = false;      ///< print each claim's plans
  bool details = false;    ///< of every episode
  std::string markdown;    ///< empty: none is written
  bool published = false;  ///< report those results, and not the store's
  bool publish = false;
};

[[nodiscard]] int list_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options);
[[nodiscard]] int run_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options);
/// Also writes the page of each measured claim again, so that it has the file's present texts.
[[nodiscard]] int report_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options);

/// Adds both commands. The one that is parsed leaves its work in `chosen`. `argv`: as typed.
void add_experiment_commands(CLI::App& app, const std::vector<std::string>& argv,
                             std::function<int()>& chosen);

}  // namespace ordeal::cli
