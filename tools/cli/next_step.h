#pragma once
// What `ordeal run` advises after its verdict: the one step that fits this result.

#include "controller/campaign/campaign.h"

#include <string>

namespace ordeal::cli {

/// The line `next:`, and any lines to copy. `checking`: how long the checkers took.
[[nodiscard]] std::string step_after_run(const campaign::CampaignOptions& run,
                                         const campaign::RunResult& result, Duration checking);

}  // namespace ordeal::cli
