#pragma once
// One run on real nodes, in this process: cluster up, load and faults, cluster down, checkers, report.

#include "controller/campaign/campaign.h"

namespace ordeal::campaign {

/// Requires: options.system is set, and this process is where the environment wants it (env::Place::enter)
/// and has no other thread.
[[nodiscard]] Result<RunResult> run_here(const CampaignOptions& options, Observer& observer);

/// Rule 7 of the verdict: tells the summary of a real run which faults did nothing, and so do not count.
void judge_faults(const Plan& plan, bool has_peer_traffic, const HistoryTable& history, RunSummary& summary);

}  // namespace ordeal::campaign
