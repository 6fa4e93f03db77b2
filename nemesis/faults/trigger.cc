#include "nemesis/faults/trigger.h"

#include "common/text_parts.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

constexpr std::array<std::string_view, 4> kRoles = {"leader", "follower", "candidate", "learner"};

bool is_role(std::string_view node) {
  return std::find(kRoles.begin(), kRoles.end(), node) != kRoles.end();
}

/// Of a list such as "n1,n3".
bool names_node(std::string_view list, NodeId node) {
  return std::ranges::count(split_at(list, ","), node_name(node)) > 0;
}

}  // namespace

bool FaultTrigger::matches(const NodeEvent& event) const {
  if (event.kind != kind || event.own_name != own_name) return false;
  if (node.empty()) return true;
  return is_role(node) ? event.role == node : names_node(node, event.node);
}

FaultRequest at_node(FaultRequest request, NodeId node) {
  if (request.target == kThatNode) request.target = node_name(node);
  return request;
}

Status check_trigger_node(const FaultTrigger& trigger, std::uint32_t nodes) {
  const NodeEventTraits& kind = traits(trigger.kind);
  if (trigger.node.empty() || (is_role(trigger.node) && kind.any_role)) return {};
  if (!is_role(trigger.node) && names_nodes(trigger.node) && target_size(trigger.node, nodes).ok()) return {};
  return invalid_argument(
      fmt::format("is '{}'; {} allows: {}nodes of n1 to n{} such as n1,n3", trigger.node, trigger.name(),
                  kind.any_role ? fmt::format("{}, or ", fmt::join(kRoles, ", ")) : "", nodes));
}

std::string describe(const FaultTrigger& trigger) {
  std::string text(trigger.name());
  for (const std::string& part : {trigger.point.call, trigger.point.file})
    text += part.empty() ? "" : " " + part;
  if (!trigger.point.follows.empty()) text += " after " + trigger.point.follows;
  if (!trigger.send.peer.empty()) text += " to " + trigger.send.peer;
  if (trigger.send.unsynced) text += " with unsynced data";
  if (!trigger.node.empty()) text += " at " + trigger.node;
  if (trigger.count > 1) text += fmt::format(", occurrence {}", trigger.count);
  return text;
}

}  // namespace ordeal
