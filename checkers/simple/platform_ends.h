#pragma once
// The line of a history about a container that its platform has ended, because of a probe or a limit.

#include <string_view>

namespace ordeal {

/// The `f` of that line. The time from its `earliest` on counts as a fault of the node (fault_times.h).
inline constexpr std::string_view kNodeEnded = "node-ended";

}  // namespace ordeal
