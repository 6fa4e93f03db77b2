#pragma once
// Whether a program that exited had really made a bad memory access. A start script or a container engine
// turns SIGSEGV and SIGBUS into an exit code. Go's runtime catches them, prints them, and exits as after any
// panic.

#include "node/supervisor/crash_trace.h"

#include <cstdint>
#include <string>

namespace ordeal::env {

/// `log` is the path of the node's log. It is read only for supervisor::kGoPanicExitCode.
[[nodiscard]] bool exit_shows_bad_access(std::int64_t exit_code, const std::string& log);

}  // namespace ordeal::env
