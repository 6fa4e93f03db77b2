#pragma once
// The replica of a system that is not ours: a process that goes through the steps of a task, starts its
// processes and ends with the first that ends.

#include "node/supervisor/task.h"

namespace ordeal::supervisor {

/// Returns the exit code of this process, or ends it by the signal that ended one of the task's processes.
/// When it is asked to stop, it ends by SIGTERM, unless a process crashes while it stops.
/// Requires: no other thread runs; SIGTERM, SIGINT and SIGCHLD are as after a start.
[[nodiscard]] int run_task(const Task& task, const std::string& pid_file);

/// Exit code of what a person must mend: a step that failed for a minute.
inline constexpr int kExitStepFailed = 3;

}  // namespace ordeal::supervisor
