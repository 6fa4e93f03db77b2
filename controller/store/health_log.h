#pragma once
// Collects what each node's health check and its peers say of it while a run goes on, and keeps the changes.

#include "common/environment.h"
#include "controller/store/run_info.h"

#include <map>
#include <vector>

namespace ordeal::report {

class HealthLog {
 public:
  /// Requires: `at` does not go back.
  void observe(Duration at, const NodeObservation& observation);
  [[nodiscard]] const std::vector<HealthChange>& changes() const { return changes_; }

 private:
  [[nodiscard]] PeerView peers_on(NodeId node) const;

  std::map<NodeId, NodeObservation> latest_;
  std::map<NodeId, HealthChange> current_;
  std::vector<HealthChange> changes_;
};

/// "unknown", "fine", "lagging", "disconnected".
[[nodiscard]] std::string_view peer_view_name(PeerView view);

}  // namespace ordeal::report
