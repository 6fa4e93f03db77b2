#pragma once
// Whether a program can run in virtual time, and whether it repeats there.

#include "tools/ticks/node.h"

namespace ordeal::ticks {

/// Starts the program once. kUnsupported says why it cannot run in virtual time.
[[nodiscard]] Status check_virtual_time(const Program& program);

/// Gives the inputs to new processes. If an output differs, this says where, and what to look for. With
/// `waits`, it stops for a second of real time halfway, which only a node that reads the real clock notices.
[[nodiscard]] std::optional<Violation> find_nondeterminism(const Program& program, const Tape& tape,
                                                           bool waits);

}  // namespace ordeal::ticks
