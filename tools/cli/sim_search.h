#pragma once
// `ordeal sim --seeds` and `--campaigns`. A search and its conclusion are separate, because a shard does the
// first and a merge the second. Functions that return an int return an exit code.

#include "controller/campaign/sim_hunt.h"
#include "tools/cli/merge_command.h"
#include "tools/cli/sim_command.h"
#include "tools/cli/sim_seed.h"
#include "tools/shards/shard_set.h"

#include <string>
#include <vector>

namespace ordeal::cli {

[[nodiscard]] Result<campaign::SeedRange> parse_seeds(const std::string& text);

/// It refers to `options` and `given`.
[[nodiscard]] campaign::HuntOptions search_options(const SimCommandOptions& options, const Plan& given);

/// Prints a seed that failed or is unknown, and records the first hundred of them for --json and --junit.
/// `tally` includes the seed.
void list_seed(const sim::SimResult& result, const sim::HuntTally& tally);

/// Writes the file of --hashes, if there is one: a line for each seed, so that two builds can be compared
/// with diff.
[[nodiscard]] int write_hashes(const SimCommandOptions& options,
                               const std::vector<campaign::SeedTrace>& traces);

/// Prints the summary, stores the first failure, and records the result. `cut_short`: seeds that should have
/// run did not, so the verdict cannot be valid.
[[nodiscard]] int conclude_search(const SimCommandOptions& options, const Plan& given,
                                  campaign::SeedRange seeds, const campaign::HuntResult& hunt, bool cut_short,
                                  SimEnding ending = {});

[[nodiscard]] int run_search(const SimCommandOptions& options, const Plan& given, campaign::SeedRange seeds);
/// How many runs a bug takes to be found: hunts with seeds of their own.
[[nodiscard]] int run_campaigns(SimCommandOptions options, const Plan& given);

/// A shard logs what the summary needs of each seed. The merge takes the seeds in ascending order, as one
/// thread would, so it stops at the same failure and prints the same summary. Requires: options.shard.
[[nodiscard]] int run_sim_shard(const SimCommandOptions& options, const Plan& given,
                                campaign::SeedRange seeds);
[[nodiscard]] int merge_sim_shards(const shards::ShardSet& set, const MergeOptions& options);

}  // namespace ordeal::cli
