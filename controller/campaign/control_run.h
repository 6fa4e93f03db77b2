#pragma once
// Plays the control of a run (controller/verdict/commands/control.h). It is a whole run in a child process,
// so that it gets a fresh copy in every environment. Its folder is `control` in that of the run.

#include "controller/campaign/campaign.h"

#include <filesystem>
#include <functional>

namespace ordeal::campaign {

/// Says why no control can follow this run. Null: one can.
[[nodiscard]] const char* obstacle_to_control(const CampaignOptions& options);

/// Returns the control's history. An error says why none was played, in words that can follow "because".
/// `keep_alive` is called a few times a second. Requires: the run's nodes are down, and there is no other
/// thread.
[[nodiscard]] Result<HistoryTable> play_control(CampaignOptions options, Plan plan,
                                                const std::filesystem::path& run, Observer& observer,
                                                std::function<void()> keep_alive);

}  // namespace ordeal::campaign
