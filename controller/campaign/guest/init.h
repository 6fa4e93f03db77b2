#pragma once
// The guest's first process. It starts the controller, varies the schedule, and does all the talking to the
// host. Its real-time priority keeps every other process waiting while it works.

#include "common/result.h"

namespace ordeal::campaign {

/// The hidden command of `ordeal`.
inline constexpr const char* kGuestCommand = "guest";

/// Returns only on an error, and at once if this is not the first process of a guest.
[[nodiscard]] Status be_guest_init();

}  // namespace ordeal::campaign
