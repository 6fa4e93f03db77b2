#pragma once
// The rounds that need no crash point: fixed scenes, failovers and random faults. Pure.

#include "common/prng.h"
#include "controller/search/round.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace ordeal::search {

/// What can be injected here.
struct Repertoire {
  std::uint32_t nodes = 3;
  bool file_calls = false;
  std::vector<FaultRequest> requests;  ///< with every shape and target that fits

  [[nodiscard]] bool has(std::string_view fault) const;
  /// For a system that does not say who leads.
  [[nodiscard]] Repertoire without_roles() const;
};

/// One round for each situation in which a system may use its files differently. `pace` is how long the
/// cluster takes to serve again after a restart.
[[nodiscard]] std::vector<Round> scenes(const Repertoire& repertoire, Duration pace, Rng& rng);
/// A random part of the kinds of faults, because some faults hide what others would show.
[[nodiscard]] std::vector<FaultRequest> draw_swarm(const Repertoire& repertoire, Rng& rng);
/// Up to four of these faults, short or long, which may overlap, perhaps on a slow network.
[[nodiscard]] Round random_round(const std::vector<FaultRequest>& swarm, Duration pace, Rng& rng);

/// One round for each way to lose the leader and get it back, in random order. Empty: none can be injected.
[[nodiscard]] std::vector<Round> failovers(const Repertoire& repertoire, Duration pace, Rng& rng);

}  // namespace ordeal::search
