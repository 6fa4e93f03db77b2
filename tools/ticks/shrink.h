#pragma once
// Reduces a failing run to a few steps, by delta debugging (Zeller and Hildebrandt, 2002).

#include "tools/ticks/search.h"

#include <functional>

namespace ordeal::ticks {

/// Each try of a hang would take seconds, and a run that does not repeat cannot be tried again.
[[nodiscard]] inline bool can_shrink(const Run& failed) {
  return failed.result.kind != "hang" && failed.result.kind != "determinism";
}

/// Returns a schedule that fails the same check. `stop` gets the number of steps that all tries have taken so
/// far. Requires: `failed` is a bad run of this simulator's setup, and can_shrink(failed).
[[nodiscard]] Result<Schedule> shrink(Simulator& simulator, const Run& failed,
                                      const std::function<bool(std::uint64_t steps)>& stop);

}  // namespace ordeal::ticks
