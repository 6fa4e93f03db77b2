#include "tools/search/aim.h"

#include <algorithm>
#include <array>

namespace ordeal::search {
namespace {

constexpr std::array<ActionTraits, 14> kActions = {{
    {Action::kKill, "kill", "kill", "", false},
    {Action::kKillAll, "kill of all", "kill", "", true},
    {Action::kPower, "power loss", "power", "", false},
    {Action::kPowerAll, "power loss of all", "power", "", true},
    {Action::kTornPower, "torn power loss", "power", "torn", true},
    {Action::kError, "error", "disk", "error", false},
    {Action::kFullDisk, "full disk", "disk", "full", false},
    {Action::kShortWrite, "short write", "disk", "short-write", false},
    {Action::kReadError, "read error", "disk", "read-error", false},
    {Action::kSlowCall, "slow call", "disk", "slow", false},
    {Action::kPause, "pause", "pause", "", false},
    {Action::kIsolation, "isolation", "partition", "isolate-one", false},
    {Action::kClockForward, "clock forward", "clock", "jump-forward", false},
    {Action::kClockBack, "clock back", "clock", "jump-back", false},
}};

enum Moment : std::uint8_t { kWrite, kSync, kName, kRead, kSend, kElection };
constexpr double kNever = -1;
/// By action and Moment. What a kill leaves changes only at a change, and what a power loss leaves changes
/// only at a sync.
constexpr std::array<std::array<double, 6>, kActions.size()> kReluctance = {{
    {0.0, 2.5, 0.0, kNever, 0.4, 0.8},              // kill
    {1.6, kNever, 1.2, kNever, 2.0, kNever},        // kill of all
    {2.2, 1.2, 2.0, kNever, 2.0, 2.0},              // power loss
    {1.4, 0.2, 1.2, kNever, 1.0, 2.0},              // power loss of all
    {2.5, 0.5, kNever, kNever, kNever, kNever},     // torn power loss
    {0.9, 0.2, 0.7, kNever, kNever, kNever},        // error
    {0.6, kNever, 2.0, kNever, kNever, kNever},     // full disk
    {0.2, kNever, kNever, kNever, kNever, kNever},  // short write
    {kNever, kNever, kNever, 0.5, kNever, kNever},  // read error
    {2.2, 1.0, 1.6, 2.5, kNever, kNever},           // slow call
    {2.5, 2.2, 2.5, kNever, 0.5, 0.6},              // pause
    {2.2, 2.2, 2.2, kNever, 0.7, 0.4},              // isolation
    {kNever, 1.5, 1.5, kNever, 2.0, 1.5},           // clock forward
    {kNever, 1.0, 1.0, kNever, 2.0, 1.5},           // clock back
}};

Moment moment_of(const FilePoint& call) {
  if (call.is_send()) return kSend;
  if (call.call == kElectionCall) return kElection;
  return call.call == "write" ? kWrite : call.call == "sync" ? kSync : call.call == "read" ? kRead : kName;
}

}  // namespace

std::string Point::name() const {
  const std::string prefix = component.empty() ? "" : component + ": ";
  if (call.call == kElectionCall) return prefix + call.call;
  if (is_file_call()) return prefix + call.name();
  return prefix + "send " + (call.follows.empty() ? "" : call.follows + " ") + "to " + call.file;
}

Watch watch_of(const FilePoint& call) {
  return call.is_send() ? Watch::kSends : call.call == "read" ? Watch::kReads : Watch::kAlways;
}

Watch watch_of(const FaultEvent& event) {
  if (event.request.shape == request_of(Action::kReadError).shape) return Watch::kReads;
  if (!event.trigger) return Watch::kAlways;
  return event.trigger->kind == NodeEventKind::kNetCall ? Watch::kSends : watch_of(event.trigger->point);
}

std::string component_of(NodeId node, const Roles& roles) {
  for (const auto& [role, nodes] : roles) {
    if (std::ranges::count(nodes, node) > 0) return role;
  }
  return "";
}

std::span<const ActionTraits> actions() {
  return kActions;
}

FaultRequest request_of(Action action) {
  const ActionTraits& row = kActions.at(static_cast<std::size_t>(action));
  ORDEAL_CHECK(row.action == action);
  FaultRequest request{std::string(row.fault), std::string(row.shape),
                       row.targets_all ? "all" : std::string(kThatNode)};
  if (request.is(FaultKind::kDisk)) request.figures["calls"] = 1;
  return request;
}

bool is_exact(Action action) {
  return action < Action::kSlowCall;
}

std::optional<double> reluctance(const Aim& aim) {
  const FilePoint& call = aim.point.call;
  const double usual = kReluctance.at(static_cast<std::size_t>(aim.action)).at(moment_of(call));
  if (usual == kNever) return std::nullopt;
  // A recovery that finds an empty file, or half a record, is the most often wrong.
  const bool tears = aim.action == Action::kKill && call.call == "write" &&
                     (call.follows == "create " + call.file || call.follows == kFollowsItself);
  return tears ? usual - 0.4 : usual;
}

FaultEvent event_of(const Aim& aim, const Roles& roles, Duration absence) {
  FaultEvent event{Duration(), absence, request_of(aim.action), FaultTrigger()};
  event.round = 1;
  // A node needs a moment to exit after an error, and only an exit during the fault is excused.
  if (is_exact(aim.action)) event.length = aim.action < Action::kError ? kBrief : milliseconds(400);
  if (aim.action == Action::kSlowCall) event.request.figures["delay"] = absence.ns();
  FaultTrigger& trigger = *event.trigger;
  const FilePoint& call = aim.point.call;
  if (aim.point.is_file_call()) {
    trigger = {.kind = NodeEventKind::kFileCall, .skips = true, .point = call};
  } else if (call.is_send()) {
    trigger = {.kind = NodeEventKind::kNetCall, .skips = true, .send = {call.file, call.follows}};
  }
  if (const auto role = roles.find(aim.point.component); role != roles.end()) {
    for (const NodeId node : role->second)
      trigger.node += (trigger.node.empty() ? "" : ",") + node_name(node);
  }
  return event;
}

std::optional<Aim> aim_of(const FaultEvent& event, const Roles& roles) {
  const FaultRequest& request = event.request;
  const auto* const row = std::ranges::find_if(kActions, [&](const ActionTraits& each) {
    return each.fault == request.fault && each.shape == request.shape &&
           each.targets_all == (request.target == "all");
  });
  if (!event.trigger || row == kActions.end()) return std::nullopt;
  const FaultTrigger& trigger = *event.trigger;
  Aim aim{
      {component_of(parse_node_name(trigger.node.substr(0, trigger.node.find(','))), roles), trigger.point},
      row->action};
  if (trigger.kind == NodeEventKind::kNetCall)
    aim.point.call = {std::string(kSendCall), trigger.send.peer, trigger.send.begins};
  if (trigger.kind == NodeEventKind::kLeaderElected) aim.point.call.call = kElectionCall;
  return aim.point.call.call.empty() ? std::nullopt : std::optional(aim);
}

}  // namespace ordeal::search
