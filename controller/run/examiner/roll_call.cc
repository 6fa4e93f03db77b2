#include "controller/run/examiner/roll_call.h"

#include "common/check.h"

#include <utility>

namespace ordeal {

void RollCall::repeat(bool one_is_enough) {
  if (std::exchange(is_first_, false)) usual_ = succeeded_.size();
  one_is_enough_ = one_is_enough;
  is_closed_ = false;
  succeeded_.clear();
}

NodeId RollCall::next() {
  ORDEAL_CHECK(is_open());
  const std::vector<NodeId> nodes = remaining();
  return nodes[turn_++ % nodes.size()];
}

void RollCall::answered(NodeId node, bool succeeded) {
  (succeeded ? succeeded_ : failed_).insert(node);
  // For good, even if another node begins to serve.
  if (!is_open()) close();
}

bool RollCall::is_open() const {
  const bool has_enough = !is_first_ && has_success() && (one_is_enough_ || succeeded_.size() >= usual_);
  return !is_closed_ && !has_enough && !remaining().empty();
}

std::vector<NodeId> RollCall::remaining() const {
  std::vector<NodeId> nodes = nodes_.entries();
  std::erase_if(nodes, [&](NodeId node) { return !nodes_.at(node).served; });
  if (nodes.empty()) nodes = {nodes_.entries().front()};
  std::erase_if(
      nodes, [&](NodeId node) { return succeeded_.contains(node) || (is_first_ && failed_.contains(node)); });
  return nodes;
}

}  // namespace ordeal
