#pragma once
// Plays the rounds of an application's plan on several private copies side by side. Each copy is a run of its
// own in a child process, with its own history and control. The first starts alone and shows how much of the
// machine a copy needs. The others follow one at a time, while there is room and rounds are left.
//
// A further copy runs in copies/NUMBER below the first one's folder. In the end, the leading copy changes
// places with the first, so that all which reads a run finds the history that its verdict speaks of.

#include "controller/campaign/campaign.h"

namespace ordeal::campaign {

inline constexpr std::uint32_t kCopiesMax = 16;

/// Completes "--copies needs". Null: several copies can share this run. Requires: load_system.
[[nodiscard]] const char* obstacle_to_copies(const CampaignOptions& options);
/// Whether to call run_on_copies.
[[nodiscard]] bool may_use_copies(const CampaignOptions& options);

/// What one copy has needed, beside what ran on the machine already.
struct CopyNeeds {
  double busy_share = 1;  ///< of all processors under its load, from 0 to 1
  std::uint64_t memory_bytes = 0;
};
/// Whether one more copy fits beside this many.
[[nodiscard]] bool has_room_for_copy(const CopyNeeds& needs, std::uint32_t copies, std::uint32_t cores,
                                     std::uint64_t available_bytes);

/// As run_in_child.
[[nodiscard]] Result<RunResult> run_on_copies(const CampaignOptions& options, Observer& observer);

}  // namespace ordeal::campaign
