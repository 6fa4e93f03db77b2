#pragma once
// A run with `--env vm`. The host makes the run's folder and its report, and the guest all the rest.

#include "controller/campaign/campaign.h"

namespace ordeal::campaign {

/// kInvalidArgument: a guest cannot run this system. kUnsupported: this machine lacks what a guest needs.
[[nodiscard]] Status check_guest(const CampaignOptions& options);

/// Requires: load_system.
[[nodiscard]] Result<RunResult> run_in_guest(const CampaignOptions& options, Observer& observer);

}  // namespace ordeal::campaign
