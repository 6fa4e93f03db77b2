#pragma once
// Plays one scenario of a script against the student's program.

#include "tools/learn/exchange.h"

#include <optional>

namespace ordeal::learn::script {

enum class Time : std::uint8_t { kReal, kVirtual };

struct Played {
  std::optional<Failure> failure;
  std::string page;  ///< the player for a failure
};

/// Requires: the program's scratch folder is empty or absent.
[[nodiscard]] Played play_scenario(const Scenario& scenario, const ticks::Program& program, Time time,
                                   std::uint64_t seed);

}  // namespace ordeal::learn::script
