#pragma once
// Runs the experiments of one command, or a shard of them, and writes their reports. Nothing here prints.

#include "controller/campaign/exit_code.h"
#include "controller/results/command_result.h"
#include "tools/experiments/runner/runner.h"
#include "tools/shards/experiment_shards.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::experiments {

struct BatchOptions {
  shards::ExperimentCommand command;
  std::string store = "store";
  std::uint32_t jobs = 0;  ///< 0: one for each core
  std::optional<Shard> shard;
  bool dry_run = false;
  bool judge = false;
  /// With `judge`: the runs are those of shards, which store no examples.
  bool merged = false;
  bool shards_missing = false;  ///< no verdict counts, whatever runs the store has
};

struct BatchObserver {
  std::function<void(const std::string& line)> say;
  std::function<int(const Status&, Stage)> failed;  ///< returns the error's exit code
  std::function<void(report::CommandResult)> concluded;
  /// Its result lives until the runs of the environment end. `later_seconds`: of the runs after these.
  std::function<Runner::OnProgress(const std::string& environment, double later_seconds)> watch;
  shards::Observer& of_shard;
};

struct BatchResult {
  int exit_code = 0;                         ///< that outranks the others
  std::optional<shards::ShardWriter> shard;  ///< the caller finishes it
  std::vector<std::string> summary;          ///< lines; none for a single experiment
};

/// Checks all experiments before the first run. One that cannot run is reported, and the others go on.
/// Real runs take place in `real`. An error means that the shard could not begin.
[[nodiscard]] Result<BatchResult> run_all(const std::vector<ChosenExperiment>& chosen,
                                          const BatchOptions& options, const env::Place& real,
                                          const BatchObserver& observer);

/// "12 s", "3 min" or "1.8 h".
[[nodiscard]] std::string time_words(double seconds);

}  // namespace ordeal::experiments
