#pragma once
// One run on real nodes, in this process: cluster up, load and faults, cluster down, checkers, report.

#include "controller/campaign/campaign.h"
#include "controller/store/store.h"

namespace ordeal::campaign {

class MetricSampler;

/// Requires: options.system is set, and this process is where the environment wants it (env::Place::enter)
/// and has no other thread.
[[nodiscard]] Result<RunResult> run_here(const CampaignOptions& options, Observer& observer,
                                         const MetricSampler* sampler);

// The first steps of run_here.
[[nodiscard]] Result<report::RunDirectory> create_run(const CampaignOptions& options, Observer& observer);
[[nodiscard]] report::RunInfo describe_run(const CampaignOptions& options, const std::filesystem::path& run);
/// The plans and run.json.
[[nodiscard]] Status write_beginning(const CampaignOptions& options, const report::RunDirectory& run,
                                     const report::RunInfo& info);

}  // namespace ordeal::campaign
