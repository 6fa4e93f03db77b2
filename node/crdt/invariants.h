#pragma once
// What must hold of a cluster at every moment:
//
//   convergence    nodes with the same updates have the same state (Shapiro et al.: Conflict-free replicated
//                  data types, SSS 2011: strong eventual consistency)
//   monotonicity   a node loses no update while its process lives

#include "node/crdt/crdt.h"

#include <map>
#include <optional>
#include <string>

namespace ordeal::crdt {

struct Violation {
  std::string invariant;  ///< as above
  std::string text;       ///< who, where
};

class ClusterInvariants {
 public:
  /// To be called after every step of a core, and after its start. Tells the first violation, once.
  [[nodiscard]] std::optional<Violation> observe(const Protocol& core);
  void stopped(NodeId node) { nodes_.erase(node); }

 private:
  struct State {
    std::uint64_t digest = 0;
    NodeId node;  ///< that had it first
  };
  std::map<std::uint64_t, State> states_;  ///< by the mark of the version vector
  std::map<NodeId, Inspection> nodes_;     ///< as they were last seen, in this life
};

}  // namespace ordeal::crdt
