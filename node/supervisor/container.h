#pragma once
// Runs the unchanged program of a container image under the supervisor. The command stays in the container's
// arguments, where Kubernetes expands $(VARIABLE), and is written to no file.

#include "node/supervisor/task.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::supervisor {

/// `words`: "[stop=SIGNAL] [restart=always|on-failure] [calls=FILTER] [env=NAME=VALUE]... [tmpfs=PATH]... --
/// COMMAND...".
[[nodiscard]] ReadTask container_task(const std::vector<std::string>& words);

/// How many processes of this container the kernel has killed for lack of memory.
[[nodiscard]] std::uint64_t count_kills_for_memory();

/// Waits for another container of this pod to start, and holds it before its first instruction. Prints its
/// command and the signal with which the kubelet then stops it, as one line of JSON. Needs a shared process
/// namespace and CAP_SYS_PTRACE. Returns only if it cannot work, with the reason.
[[nodiscard]] std::string read_entrypoints();

}  // namespace ordeal::supervisor
