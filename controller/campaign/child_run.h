#pragma once
// Runs a real campaign in a child process. Entering namespaces binds a process for good, and it can start no
// other process once they have ended, so the caller must stay outside.

#include "controller/campaign/campaign.h"
#include "controller/campaign/child_channel.h"

namespace ordeal::campaign {

class MetricSampler;

/// Requires: options.system is set, and this process has no other thread.
[[nodiscard]] Result<RunResult> run_in_child(const CampaignOptions& options, Observer& observer);

/// What that child does.
[[noreturn]] void be_child(const CampaignOptions& options, ChildChannel& channel,
                           const MetricSampler* sampler = nullptr);
/// Adds to the channel's outcome what the run has stored.
[[nodiscard]] Result<RunResult> complete_from_store(RunResult result, std::uint64_t events);

}  // namespace ordeal::campaign
