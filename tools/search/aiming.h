#pragma once
// Chooses the aims to try next, and makes a trial of each. Pure.

#include "common/prng.h"
#include "tools/search/catalogue.h"
#include "tools/search/experience.h"

#include <functional>
#include <optional>
#include <set>
#include <vector>

namespace ordeal::search {

/// Gives the aimed trials of one run, the most promising first: every call before any call again, the least
/// tried, and the quickest to reach.
class Aimer {
 public:
  struct Limits {
    std::function<bool(const Aim&)> allows_aim;
    std::function<bool(const Events&)> allows_scene;
  };

  /// The references must outlive this.
  Aimer(const Catalogue& catalogue, const Experience& experience, const Job& job, const Roles& roles,
        const Limits& limits, Rng& rng);

  /// Leaves out what another run is going to try.
  void reserve(const Trial& trial);
  /// Leaves out the points that come only every so many writes, or when a node has missed many.
  void drop_what_needs_writes();
  /// None: no aim is left.
  [[nodiscard]] std::optional<Trial> next();
  /// Lets the first fault of each round wait for a common call at its target. In the middle of a write, it
  /// meets more open work than at a random time.
  void anchor(Events& events);
  /// The faults that lead to one kind of message between the nodes, and last an event that waits for its
  /// send. Empty: no such send is known.
  [[nodiscard]] Events wait_for_a_message();

 private:
  struct Candidate {
    Aim aim;
    const std::pair<const std::string, Catalogue::Way>* way;
    double chance;
    double cost;
    bool is_common;
    std::uint32_t tries;
  };

  void add_candidates(const Point& point, const Catalogue::Entry& entry, double of_call,
                      const Limits& limits);
  [[nodiscard]] Duration window_of(const Catalogue::Way& way) const;
  [[nodiscard]] bool take(const Aim& aim);
  [[nodiscard]] FaultEvent event_for(const Candidate& candidate, const Catalogue::Way& way);
  void add_racers(const Candidate& first, Events& events);
  [[nodiscard]] bool add_volley(const Candidate& first, Events& events);

  const Catalogue& catalogue_;
  const Experience& experience_;
  const Roles& roles_;
  const std::string workload_;
  const Timing timing_;
  Rng& rng_;
  std::vector<Candidate> candidates_;  ///< the cheapest first
  std::size_t next_ = 0;
  std::set<std::pair<std::string, Action>> taken_;
};

}  // namespace ordeal::search
