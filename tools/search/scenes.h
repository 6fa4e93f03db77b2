#pragma once
// The random trials that need no point: failovers, sequences, late messages and dense random faults. Pure.

#include "common/prng.h"
#include "tools/search/experience.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

namespace ordeal::search {

/// What can be injected here.
struct Repertoire {
  std::vector<FaultRequest> requests;  ///< with every shape, target and role that fits

  [[nodiscard]] bool has(const FaultRequest& like) const;
  [[nodiscard]] bool holds_peer_messages() const;
  /// With the faults between components that were seen to connect, and without those that do not work.
  [[nodiscard]] Repertoire fitted(const Experience& experience) const;
};

/// Makes trials of the faults of a repertoire. Each gives no events if it has none that fit.
class Composer {
 public:
  /// The references must outlive this.
  Composer(const Repertoire& repertoire, Timing timing, Rng& rng)
      : repertoire_(repertoire), timing_(timing), rng_(rng) {}

  /// The leader is lost in one of several ways, mostly under a further fault, and comes back after an
  /// election.
  [[nodiscard]] Events failover();
  /// One to three faults, mostly at one node.
  [[nodiscard]] Events sequence();
  /// Three sequences of faults of all kinds, side by side.
  [[nodiscard]] Events dense();
  /// A connection between two nodes stands still across an election or a snapshot. Its messages then arrive,
  /// and a fault follows at once. The last event of `way` waits for the message to hold. Empty: any will do.
  [[nodiscard]] Events late_message(Events way, std::uint32_t nodes);
  /// Each node leads in turn, or serves alone if the system has no leader, so that reads meet its own data.
  [[nodiscard]] Events rotation(std::uint32_t nodes, bool has_leader) const;

 private:
  /// Adds a fault during the last one, soon after it, or after the recovery.
  [[nodiscard]] Events extend(Events events, bool disrupts);
  [[nodiscard]] std::optional<FaultEvent> draw(const std::function<bool(const FaultRequest&)>& fits);
  [[nodiscard]] Duration draw_length(const FaultRequest& request);
  [[nodiscard]] Events absence(const std::string& target);

  const Repertoire& repertoire_;
  const Timing timing_;
  Rng& rng_;
};

}  // namespace ordeal::search
