#pragma once
// `ordeal sim --seeds` and `--campaigns`. A search and its conclusion are separate, because a shard does the
// first and a merge the second. Functions that return an int return an exit code.

#include "controller/campaign/sim_hunt.h"
#include "controller/cli/sim_command.h"

#include <cstdint>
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
                                  campaign::SeedRange seeds, const campaign::HuntResult& hunt,
                                  bool cut_short);

[[nodiscard]] int run_search(const SimCommandOptions& options, const Plan& given, campaign::SeedRange seeds);
/// How many runs a bug takes to be found: hunts with seeds of their own.
[[nodiscard]] int run_campaigns(SimCommandOptions options, const Plan& given);

}  // namespace ordeal::cli
