#pragma once
// How long nodes really were down where Kubernetes restarts them, from the member `down` of the nemesis's
// lines (docs/formats/history.md). A kubelet may start a node long before the heal, or long after it.

#include "checkers/history_table.h"
#include "common/ids.h"
#include "common/time.h"

#include <vector>

namespace ordeal {

/// On the history's clock.
struct NodeDowntime {
  NodeId node;
  Duration from;  ///< it was killed, or its pod deleted
  Duration due;   ///< the heal asked for its start
  Duration to;    ///< it ran again
};

/// In the order of the history. Entries of another form are left out.
[[nodiscard]] std::vector<NodeDowntime> downtimes_of(const HistoryTable& history);

/// The times in which a node was due, and Kubernetes had not started it. The plan did not ask for them, and
/// the system could not shorten them.
class RestartWaits {
 public:
  explicit RestartWaits(const std::vector<NodeDowntime>& downtimes);

  [[nodiscard]] bool contains(Duration time) const;
  /// How much of the time between the two lies in a wait. Waits that overlap count once.
  [[nodiscard]] Duration within(Duration from, Duration to) const;
  [[nodiscard]] Duration total() const;

 private:
  struct Wait {
    Duration from;
    Duration to;
  };
  std::vector<Wait> waits_;  ///< in order and disjoint
};

}  // namespace ordeal
