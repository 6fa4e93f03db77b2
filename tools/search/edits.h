#pragma once
// Makes the faults of a trial simpler, and keeps each at its node. Pure.

#include "tools/search/aim.h"

namespace ordeal::search {

/// Without the events from `begin` to before `end`.
[[nodiscard]] Events without(Events events, std::size_t begin, std::size_t end, const Roles& roles);
/// The same fault at a fixed time.
[[nodiscard]] Events without_trigger(Events events, std::size_t place, const Roles& roles);
/// With a fixed time for each fault that waits for a common call. `but_first`: except for the first trigger,
/// if its action depends on the exact call and no other point is rarer.
[[nodiscard]] Events without_anchors(Events events, const Roles& roles, bool but_first);

}  // namespace ordeal::search
