#pragma once
// Makes the runs that an experiment still lacks in one environment, and stores the record of each as soon as
// it ends. Simulated runs use all cores. Real runs go one at a time. Nothing here prints.

#include "controller/campaign/campaign.h"
#include "tools/experiments/runner/result_folder.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::experiments {

struct RunnerProgress {
  std::size_t done = 0;  ///< by this call of `run`
  std::size_t left = 0;
  double seconds_left = 0;  ///< an estimate
};

struct RunnerOptions {
  const env::Place* place = nullptr;  ///< null: the simulator
  std::uint32_t rounds = 0;
  Shard shard = {};
  std::uint32_t jobs = 0;  ///< threads of the simulator; 0: one for each core
  std::vector<std::string> argv = {};
};

/// It refers to the experiment and the folder.
class Runner {
 public:
  /// Called by one thread at a time.
  using OnProgress = std::function<void(const RunnerProgress&)>;

  Runner(const Experiment& experiment, const ResultFolder& folder, RunnerOptions options);

  [[nodiscard]] const std::string& environment() const { return environment_; }
  [[nodiscard]] std::uint32_t rounds() const { return options_.rounds; }
  /// Files of earlier runs that cannot be read, a sentence each. These runs are made again.
  [[nodiscard]] const std::vector<std::string>& damaged() const { return damaged_; }
  [[nodiscard]] std::vector<RunKey> missing() const;
  /// How many runs the last call of `run` has made.
  [[nodiscard]] std::size_t done() const { return done_.size(); }
  /// A rough figure for before the first run.
  [[nodiscard]] double estimate_seconds(const std::vector<RunKey>& runs) const;

  /// Checks that the environment can run every plan. Errors as of campaign::prepare_campaign.
  [[nodiscard]] Status prepare();
  /// Returns early, without an error, once campaign::interrupted(). Requires: prepare() succeeded, the folder
  /// exists, and this process has no other thread.
  [[nodiscard]] Status run(const OnProgress& on_progress);
  /// Simulated runs are measured in memory. This repeats the example of each check, to store it with its
  /// report. Requires: the same.
  [[nodiscard]] Status store_examples();

 private:
  [[nodiscard]] Result<RunRecord> run_one(RunKey run, bool stored) const;
  [[nodiscard]] Status run_batch(const std::vector<RunKey>& runs, const OnProgress& on_progress);
  [[nodiscard]] std::uint32_t threads() const;

  const Experiment& experiment_;
  const ResultFolder& folder_;
  RunnerOptions options_;
  std::string environment_;
  std::vector<std::string> damaged_;
  RunRecords records_;                               ///< only grows
  std::vector<campaign::CampaignOptions> prepared_;  ///< for each plan
  MonotonicTime began_;                              ///< of the current call of `run`
  std::vector<RunKey> done_;                         ///< since then
};

}  // namespace ordeal::experiments
