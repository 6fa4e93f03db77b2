#pragma once
// The record and the log of a shard of `ordeal run --test-count`, and their merge.

#include "controller/campaign/campaign.h"
#include "tools/shards/shard_set.h"

#include <functional>
#include <optional>
#include <string>

namespace ordeal::shards {

/// `attach`: as typed. Requires: run.plan.seed, and that the system is loaded.
[[nodiscard]] Result<ShardWriter> begin_run_shard(const campaign::CampaignOptions& run, Shard shard,
                                                  std::uint32_t test_count, const std::string& attach,
                                                  Observer& observer);

struct LoggedRun {
  std::uint64_t seed = 0;
  int exit_code = 0;
  std::string run;    ///< its id in the store; empty: it has no verdict
  std::string error;  ///< the message, if it ended with one
  Duration length;
};
void log_run(ShardWriter& shard, const LoggedRun& logged);

struct ShardedRuns {
  std::uint64_t first = 0;  ///< seed
  std::uint64_t count = 0;
};
[[nodiscard]] Result<ShardedRuns> sharded_runs(const ShardSet& set);

/// Copies the runs into the store, by ascending seed. `on_run` gets each with its copy, if it has a verdict.
[[nodiscard]] Status replay_runs(
    const ShardSet& set, ShardedRuns runs, const std::string& store,
    const std::function<void(const LoggedRun&, const std::optional<Result<campaign::RunResult>>&)>& on_run);

}  // namespace ordeal::shards
