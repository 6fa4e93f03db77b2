// The names of rounds. A name says what the plan asked for, and leaves out the nodes that the seed chose.

#include "checkers/detail_members.h"
#include "common/byte_text.h"
#include "controller/timeline/events.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <vector>

namespace ordeal::verdict {
namespace {

/// The value of the line that asked for the fault. Nil if the history has none.
Value fault_request_value(const HistoryTable& history, const FaultRecord& fault) {
  for (std::size_t i = report::first_event_from(history, fault.asked);
       i < history.size() && history.time(i) == fault.asked; ++i) {
    if (history.process(i) != kNemesisProcess) continue;
    const Op line = history.op(i);
    const auto id = report::integer_member(line.value, "fault");
    if (line.f == "start-" + fault.kind && (!id || std::to_string(*id) == fault.id)) return line.value;
  }
  return {};
}

/// When an event happens, its node replaces `that-node` in the request. Only the plan still has the word.
bool follows_its_event(const Plan& plan, const FaultRecord& fault, const Value& request) {
  const auto is_planned_at = [&](std::string_view target) {
    return std::ranges::any_of(plan.fault_events, [&](const FaultEvent& event) {
      return event.trigger && event.trigger->name() == detail_text(request, "when") &&
             event.request.fault == fault.kind && event.request.target == target;
    });
  };
  if (fault.event && *fault.event < plan.fault_events.size())
    return plan.fault_events[*fault.event].request.target == kThatNode;
  return is_planned_at(kThatNode) && !is_planned_at(detail_text(request, "target"));
}

std::string planned_target(const RoundFacts& facts, const FaultRecord& fault, const Value& request) {
  if (follows_its_event(facts.plan, fault, request)) return std::string(kThatNode);
  std::string target = detail_text(request, "target");
  if (const std::string role = detail_text(request, "role"); !role.empty()) {
    // A fault usually hits one replica, or the connections of all replicas.
    const bool is_usual = target.empty() || target == (fault.remote.empty() ? "one" : "all");
    return is_usual ? role : fmt::format("{} of {}", target, role);
  }
  // The plan's names of components were replaced by their nodes before the run.
  for (const report::ComponentInfo& component : facts.info.components) {
    std::vector<std::string> nodes(component.nodes.size());
    std::ranges::transform(component.nodes, nodes.begin(), [](NodeId node) { return node_name(node); });
    if (!nodes.empty() && target == fmt::to_string(fmt::join(nodes, ","))) return component.name;
  }
  return target;
}

std::string planned_fault_name(const RoundFacts& facts, const FaultRecord& fault) {
  const Value request = fault_request_value(facts.history, fault);
  std::string name = fault.kind;
  const auto add = [&](std::string_view before, const std::string& word) {
    if (!word.empty()) name.append(before).append(word);
  };
  add(" ", fault.shape);
  add(" ", planned_target(facts, fault, request));
  add(" to ", fault.remote);
  add(" with ", fault.reject ? "reject" : "");
  add(" at ", detail_text(request, "when"));
  return printable(name);
}

}  // namespace

std::string round_name(const RoundFacts& facts, const report::RoundResult& round) {
  // Sorted, because the order of faults that overlap may depend on timing.
  std::set<std::string> names;
  for (auto fault = std::ranges::lower_bound(facts.faults, round.began, {}, &FaultRecord::asked);
       fault != facts.faults.end() && (fault->asked == round.began || fault->asked < round.ended); ++fault) {
    if (!fault->came_back) names.insert(planned_fault_name(facts, *fault));
  }
  return fmt::to_string(fmt::join(names, " + "));
}

}  // namespace ordeal::verdict
