#pragma once
// `--parallel N`: the shards of one command run in N pods, and are merged here (docs/guides/scaling-out.md).
// parallel_commands.h says what each command's pods do.

#include "controller/env/k8s/shard_job.h"
#include "controller/shards/shards.h"

#include <cstdint>
#include <functional>
#include <string>

namespace ordeal::cli {

struct ParallelWork {
  std::string command;  ///< "sim", for messages
  std::string unit;     ///< of the progress: "seeds" or "runs"
  std::uint32_t pods = 0;
  /// Its command is what follows `ordeal`, without --shard and --store.
  env::k8s::ShardWork pod;
  std::string folder = "/data";  ///< in which the pods work
  bool needs_seed = false;       ///< the shards need one --seed, and the user gave none
  bool dry_run = false;          ///< only check the cluster
  bool location_shown = false;   ///< the command has printed its context, cluster and namespace
  MergeOptions merge;            ///< without the shards' stores
};

/// Returns the exit code, which is 0 only if every shard was merged.
[[nodiscard]] int run_parallel(ParallelWork work);

}  // namespace ordeal::cli
