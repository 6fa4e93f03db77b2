#pragma once
// The lines that random rounds leave in a history. controller/verdict/details.md has their members.

#include <string_view>

namespace ordeal {

/// Follows the heal of a long outage, and says how much longer than usual the recovery may take.
inline constexpr std::string_view kLongOutage = "long-outage";
/// On a busy machine, a recovery was late, but it was in time when the round was played again.
inline constexpr std::string_view kRoundRepeated = "round-repeated";
/// On a busy machine, the system stayed away, but it served in time after the examiner's restart.
inline constexpr std::string_view kCuredByRestart = "cured-by-restart";

}  // namespace ordeal
