#pragma once
// The record of a shard of `ordeal experiment` or `ordeal claims run`, and their merge. Such a shard's log is
// empty, because its runs have their own files, by which an experiment resumes. The merge copies these files
// and judges them.

#include "tools/experiments/runner/experiment_files.h"
#include "tools/shards/shard_set.h"

#include <cstdint>
#include <list>
#include <vector>

namespace ordeal::shards {

/// The flags of the command that the results depend on.
struct ExperimentCommand {
  std::string name = "experiment";  ///< or claims
  std::string environment = {};     ///< empty: those of the file
  std::uint32_t runs = 0;           ///< of each plan, at most; 0: as the file says
  std::vector<std::string> argv = {};
};

/// `runs`: how many the shard has to make.
[[nodiscard]] Result<ShardWriter> begin_experiment_shard(
    const std::vector<experiments::ChosenExperiment>& chosen, const ExperimentCommand& command,
    const std::string& store, Shard shard, std::uint64_t runs, Observer& observer);

struct MergedExperiments {
  ExperimentCommand command;
  std::list<experiments::Experiment> all = {};
  std::vector<experiments::ChosenExperiment> chosen = {};  ///< they point into `all`
};
/// Copies the runs of all shards into the store, where they can be judged.
[[nodiscard]] Result<MergedExperiments> import_experiments(const ShardSet& set, const std::string& store,
                                                           Observer& observer);

}  // namespace ordeal::shards
