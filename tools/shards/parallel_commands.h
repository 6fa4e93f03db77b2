#pragma once
// What the pods of each command run with `--parallel`: the command's words, and the files that they name.
// Each function completes a work that has the flags' settings and number of pods. Requires: the input has
// been checked as for one process.

#include "controller/campaign/campaign.h"
#include "controller/campaign/sim_hunt.h"
#include "tools/shards/experiment_shards.h"
#include "tools/shards/parallel.h"

#include <vector>

namespace ordeal::shards {

/// The work's command has the flags of `ordeal sim`, except for its plan and jobs. `plan`: text; empty: none.
void add_seeds(ParallelWork& work, campaign::SeedRange seeds, const std::string& plan, std::uint32_t jobs,
               Observer& observer);
[[nodiscard]] Status add_runs(ParallelWork& work, const campaign::CampaignOptions& run,
                              std::uint32_t test_count, Observer& observer);
/// The work's command has the flags of `ordeal search`, except for its system, environment and time.
[[nodiscard]] Status add_search(ParallelWork& work, const std::vector<campaign::CampaignOptions>& runs);
[[nodiscard]] Status add_experiments(ParallelWork& work, std::vector<experiments::ChosenExperiment> chosen,
                                     const ExperimentCommand& command, std::uint32_t jobs,
                                     Observer& observer);

}  // namespace ordeal::shards
