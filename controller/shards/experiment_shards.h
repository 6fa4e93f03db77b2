#pragma once
// The record of a shard of `ordeal experiment` or `ordeal claims run`, and their merge. Such a shard's log is
// empty, because its runs have their own files, by which an experiment resumes. The merge copies these files
// and judges them.

#include "controller/cli/experiment_run.h"
#include "controller/shards/shard_set.h"

#include <cstdint>
#include <vector>

namespace ordeal::cli {

/// `runs`: how many the shard has to make. Requires: options.shard.
[[nodiscard]] Result<ShardWriter> begin_experiment_shard(const std::vector<ChosenExperiment>& chosen,
                                                         const ExperimentOptions& options,
                                                         std::uint64_t runs);
/// Returns the exit code.
[[nodiscard]] int merge_experiment_shards(const ShardSet& set, const MergeOptions& options);

}  // namespace ordeal::cli
