#pragma once
// The record and the log of a shard of `ordeal run --test-count`, and their merge.

#include "controller/campaign/campaign.h"
#include "controller/cli/run_command.h"
#include "controller/cli/run_table.h"
#include "controller/shards/shard_set.h"

#include <string>

namespace ordeal::cli {

/// Requires: options.shard, run.plan.seed, and that the system is loaded.
[[nodiscard]] Result<ShardWriter> begin_run_shard(const RunCommandOptions& options,
                                                  const campaign::CampaignOptions& run);
/// `error`: the message, if the run ended with one.
void log_run(ShardWriter& shard, const TableRow& row, const std::string& error, Duration length);

/// Returns the exit code.
[[nodiscard]] int merge_run_shards(const ShardSet& set, const MergeOptions& options);

}  // namespace ordeal::cli
