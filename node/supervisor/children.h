#pragma once
// The processes below this one, by /proc.

#include <sys/types.h>

#include <vector>

namespace ordeal::supervisor {

/// Direct children, as /proc shows them now. Zombies count: one whose first thread has ended may still run.
[[nodiscard]] std::vector<pid_t> list_children();
/// Stops all descendants, so that none sees another die, and then kills them. Returns when the kernel knows
/// of no child any more. Requires: this process is a subreaper (PR_SET_CHILD_SUBREAPER).
void end_children();

}  // namespace ordeal::supervisor
