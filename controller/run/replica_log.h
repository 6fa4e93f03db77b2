#pragma once
// Which replica had which updates when, as the nodes said while they were polled, and how long they took to
// converge after each heal. Under load replicas are never equal, so there "converged" means that each has
// every update made before the heal. After the last heal the load is over, and the states must be equal.

#include "checkers/checker.h"
#include "common/environment.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace ordeal {

/// What a node said, which holds until its next sample. Members as in NodeObservation.
struct ReplicaSample {
  Duration at;                         ///< on the history's clock, as all times here
  std::vector<std::uint64_t> updates;  ///< by origin; empty: the node did not answer
  std::uint64_t digest = 0;
  std::uint64_t live = 0;
  std::uint64_t held = 0;
};

/// From when the first of some overlapping faults was asked for until the last was seen gone.
struct Heal {
  Duration struck;
  Duration healed;
  Duration calm_until;  ///< the next fault, or the last look at the nodes
  bool last = false;    ///< the final heal
  /// The indexes of the nodes that were down with damaged files after it. They owe no updates, and others
  /// cannot get theirs.
  std::set<std::size_t> stopped = {};
};

struct ReplicaLog {
  std::vector<std::vector<ReplicaSample>> samples;  ///< of n1, of n2 and so on, each by time
  std::vector<Heal> heals;
  /// How long replicas may take to converge. None: the run was cut short or disturbed, and is not judged.
  std::optional<Duration> allowed;

  /// The last answer of the node at this index up to then; null: none.
  [[nodiscard]] const ReplicaSample* known(std::size_t node, Duration at) const;
  /// For each node, how long after the heal it was seen to have all updates from before; none: never.
  [[nodiscard]] std::vector<std::optional<Duration>> caught_up(const Heal& heal) const;
  /// The longest of these, without the stopped nodes.
  [[nodiscard]] std::optional<Duration> converged(const Heal& heal) const;
  /// The indexes of two nodes whose last digests differ.
  [[nodiscard]] std::optional<std::pair<std::size_t, std::size_t>> dissenters() const;
};

}  // namespace ordeal
