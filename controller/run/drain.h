#pragma once
// The checker of `expect.drain`: a clean stop must finish the requests that the node has accepted.
//
// A client cannot see when a node accepts a request. One counts as accepted if it had been open for a margin
// when the stop was asked for. It is cut off if its outcome is unknown, as after a reset or a timeout. One
// that failed may never have reached the node, so it leaves the verdict unknown. Requests that overlap
// another fault say nothing.

#include "checkers/checker.h"

#include <memory>

namespace ordeal {

/// The verdict is unknown if no clean stop met an accepted request.
[[nodiscard]] std::unique_ptr<Checker> make_drain_checker();

}  // namespace ordeal
