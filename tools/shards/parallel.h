#pragma once
// `--parallel N`: the shards of one command run in N pods, and are merged here (docs/guides/scaling-out.md).
// parallel_commands.h says what each command's pods do.

#include "controller/env/k8s/job/shard_job.h"
#include "tools/shards/parallel_state.h"
#include "tools/shards/shards.h"

#include <cstdint>
#include <functional>
#include <string>

namespace ordeal::shards {

struct ParallelWork {
  std::string unit;  ///< of the progress: "seeds" or "runs"
  std::uint32_t pods = 0;
  /// Its command is what follows `ordeal`, without --shard and --store.
  env::k8s::ShardWork pod;
  std::string folder = "/data";  ///< in which the pods work
  bool needs_seed = false;       ///< the shards need one --seed, and the user gave none
  bool dry_run = false;          ///< only check the cluster
  bool location_shown = false;   ///< the command has printed its context, cluster and namespace
  std::string store;
  /// Set: the pods get --until, so that one that replaces another ends at the same time.
  std::optional<Duration> length = {};
  /// Optional. Gets each line that a pod prints.
  std::function<void(const std::string& line)> on_line = nullptr;
};

/// Gets the shards that were fetched, and why the others were not. That status is ok after an interrupt, and
/// kUnavailable if the Job was kept. Returns the exit code.
using MergeFetched = std::function<int(const ParallelState& state, const Status& collected)>;

/// Returns the exit code of `merge`, or 0 for a dry run. After an error, no pod has started.
[[nodiscard]] Result<int> run_parallel(ParallelWork work, Observer& observer, const MergeFetched& merge);

}  // namespace ordeal::shards
