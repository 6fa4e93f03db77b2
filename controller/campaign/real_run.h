#pragma once
// One run on real nodes, in this process: cluster up, load and faults, cluster down, checkers, report.

#include "controller/campaign/campaign.h"

namespace ordeal::campaign {

class MetricSampler;

/// Requires: options.system is set, and this process is where the environment wants it (env::Place::enter)
/// and has no other thread.
[[nodiscard]] Result<RunResult> run_here(const CampaignOptions& options, Observer& observer,
                                         const MetricSampler* sampler);

}  // namespace ordeal::campaign
