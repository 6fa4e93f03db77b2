#pragma once
// A command must work again at as many entry nodes as in the baseline. These need not be the same nodes,
// because only the leader may take it. A roll call says which node to ask next.

#include "controller/run/examiner/entry_nodes.h"

#include <cstddef>
#include <set>
#include <vector>

namespace ordeal {

class RollCall {
 public:
  /// The nodes must outlive this. The first call asks each of them once.
  explicit RollCall(const EntryNodes& nodes) : nodes_(nodes) {}

  /// Begins another call, which lasts until enough nodes have succeeded.
  void repeat(bool one_is_enough);
  /// Requires: is_open().
  [[nodiscard]] NodeId next();
  void answered(NodeId node, bool succeeded);
  void close() { is_closed_ = true; }

  [[nodiscard]] bool is_open() const;
  [[nodiscard]] bool has_success() const { return !succeeded_.empty(); }

 private:
  /// The entry nodes that have served, and that this call is not done with.
  [[nodiscard]] std::vector<NodeId> remaining() const;

  const EntryNodes& nodes_;
  bool is_first_ = true;
  bool is_closed_ = false;
  bool one_is_enough_ = false;
  std::size_t usual_ = 0;  ///< successes of the first call
  std::size_t turn_ = 0;
  std::set<NodeId> succeeded_;
  std::set<NodeId> failed_;
};

}  // namespace ordeal
