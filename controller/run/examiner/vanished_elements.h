#pragma once
// A node that gets no requests never shows when it has started, so the final reads give it its whole
// `start_timeout` to bring missing elements. This finds the losses that have nothing to do with such a silent
// node: an entry node returned an element and later lacked it, and no silent node was down in between.

#include "common/op.h"

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace ordeal {

class VanishedElements {
 public:
  /// Requires: it is a successful read of a set that only grows.
  void read(NodeId node, const Op& completion);
  void fault_began() { fault_began_ = ++clock_; }
  /// It counts as down since the latest fault began.
  void silent_node_restarted() { downtimes_.emplace_back(fault_began_, ++clock_); }
  /// Whether such an element is still missing.
  [[nodiscard]] bool any() const;

 private:
  using Tick = std::uint64_t;
  struct Element {
    Tick last_seen = 0;
    std::optional<Tick> missed = {};  ///< by the first read after that
  };

  Tick clock_ = 0;  ///< orders reads against faults and restarts, and only grows
  Tick fault_began_ = 0;
  std::vector<std::pair<Tick, Tick>> downtimes_;
  std::map<std::pair<NodeId, Value>, std::map<Value, Element>> sets_;  ///< by node and key
};

}  // namespace ordeal
