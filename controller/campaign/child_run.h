#pragma once
// Runs a real campaign in a child process. Entering namespaces binds a process for good, and it can start no
// other process once they have ended, so the caller must stay outside.

#include "controller/campaign/campaign.h"

namespace ordeal::campaign {

/// Requires: options.system is set, and this process has no other thread.
[[nodiscard]] Result<RunResult> run_in_child(const CampaignOptions& options, Observer& observer);

}  // namespace ordeal::campaign
