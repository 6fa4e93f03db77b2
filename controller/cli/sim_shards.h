#pragma once
// `ordeal sim --seeds --shard`, and its merge. A shard logs what the summary needs of each seed. The merge
// takes the seeds in ascending order, as one thread would, so it stops at the same failure and prints the
// same summary. Both return the exit code.

#include "controller/campaign/sim_hunt.h"
#include "controller/cli/sim_command.h"
#include "controller/shards/shard_set.h"

namespace ordeal::cli {

/// Requires: options.shard.
[[nodiscard]] int run_sim_shard(const SimCommandOptions& options, const Plan& given,
                                campaign::SeedRange seeds);
[[nodiscard]] int merge_sim_shards(const ShardSet& set, const MergeOptions& options);

}  // namespace ordeal::cli
