#pragma once
// A hybrid logical clock (Kulkarni, Demirbas et al.: Logical physical clocks, OPODIS 2014): stamps that
// follow real time, and never run against cause and effect, whatever the wall clocks do.

#include "common/ids.h"
#include "common/time.h"

#include <cstdint>
#include <string>

namespace ordeal::crdt {

/// Milliseconds since 2020 in the upper 42 bits, 14 bits that tell the updates of one millisecond apart, and
/// the node in the lower 8: two nodes never have the same one, and the larger one wins.
using Stamp = StrongInt<struct StampTag>;

inline constexpr std::uint32_t kNodeMax = 255;

/// The stamp of that moment, without a node. Requires: not before 2020, else it is that of its beginning.
[[nodiscard]] Stamp stamp_at(WallTime wall);

/// The time of day in UTC, such as "22:13:21.180". A later update of the same millisecond has "+1" and so on.
[[nodiscard]] std::string stamp_text(Stamp stamp);

class HybridClock {
 public:
  /// What each deviation leaves out is a planted bug.
  struct Rules {
    bool logical = true;  ///< false: the wall clock alone counts
    bool named = true;    ///< false: stamps have no node
  };

  /// `last`: the largest stamp that this node has given or seen. Requires: self is at most kNodeMax.
  HybridClock(NodeId self, Stamp last, Rules rules) : self_(self), last_(last), rules_(rules) {}

  /// Larger than all that were given or seen.
  [[nodiscard]] Stamp tick(WallTime wall);
  void see(Stamp stamp) {
    if (rules_.logical && last_ < stamp) last_ = stamp;
  }
  [[nodiscard]] Stamp last() const { return last_; }

 private:
  NodeId self_;
  Stamp last_;
  Rules rules_;
};

}  // namespace ordeal::crdt
