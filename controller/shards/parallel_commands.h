#pragma once
// What the pods of each command run with `--parallel`: the command's words, and the files that they name.
// Each function returns the exit code. Requires: check_parallel_flags said ok, and the input has been checked
// as for one process.

#include "controller/campaign/sim_hunt.h"
#include "controller/cli/experiment_run.h"
#include "controller/cli/run_command.h"
#include "controller/cli/sim_command.h"

#include <vector>

namespace ordeal::cli {

[[nodiscard]] int sim_in_pods(const SimCommandOptions& options, const MadePlan& made,
                              campaign::SeedRange seeds);
[[nodiscard]] int run_in_pods(const RunCommandOptions& options, Plan plan, bool has_secrets);
[[nodiscard]] int experiments_in_pods(const std::vector<ChosenExperiment>& chosen,
                                      const ExperimentOptions& options);

}  // namespace ordeal::cli
