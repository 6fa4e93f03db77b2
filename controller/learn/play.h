#pragma once
// Plays one scenario of a script against the student's program.

#include "controller/learn/exchange.h"

#include <optional>

namespace ordeal::learn::script {

struct Played {
  std::optional<Failure> failure;
  std::string page;  ///< the player for a failure
};

/// `command` starts one node. Requires: the folder `data` is empty or absent.
[[nodiscard]] Played play_scenario(const Scenario& scenario, const std::vector<std::string>& command,
                                   const std::filesystem::path& data, std::uint64_t seed);

}  // namespace ordeal::learn::script
