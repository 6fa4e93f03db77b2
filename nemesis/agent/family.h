#pragma once
// A process and all that it has started. Faults treat them as one unit, because a database may be many
// processes. None can leave the family of a supervised node, whose root adopts the orphans.

#include "common/time.h"
#include "nemesis/agent/proc.h"

#include <vector>

namespace ordeal::agent {

/// Those that live, as /proc shows them now, parents before their children; empty when `root` is gone.
[[nodiscard]] std::vector<ProcessRef> family_of(const ProcessRef& root);
/// No thread of any of them can run the program's code, and there is one.
[[nodiscard]] bool family_stopped(const ProcessRef& root);
/// Sends SIGSTOP until all have stopped, also those that are started meanwhile. After a failure some may be
/// stopped. kUnavailable: `root` is gone.
[[nodiscard]] Status stop_family(const ProcessRef& root, Duration limit);
/// Sends SIGCONT to all. What is gone needs nothing; gives the first other failure.
[[nodiscard]] Status resume_family(const ProcessRef& root);
/// Stops all, so that none sees another die. Then kills them, and checks that every thread is gone.
[[nodiscard]] Status kill_family(const ProcessRef& root);

}  // namespace ordeal::agent
