// The names of the rounds in a history, by what their faults were asked to be.

#include "checkers/detail_members.h"
#include "controller/plan/round_choice.h"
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

std::string planned_fault_name(const RoundFacts& facts, const FaultRecord& fault) {
  const Value asked = fault_request_value(facts.history, fault);
  FaultRequest request{fault.kind, fault.shape, detail_text(asked, "target"), {}, fault.remote, fault.reject};
  if (const auto status = report::integer_member(asked, "status")) request.figures["status"] = *status;
  if (follows_its_event(facts.plan, fault, asked)) {
    request.target = kThatNode;
  } else {
    request.role = detail_text(asked, "role");
  }
  NodeNames names{{}, facts.info.node_names};
  for (const report::ComponentInfo& component : facts.info.components)
    names.components[component.name] = component.nodes;
  return name_of_fault(request, detail_text(asked, "when"), names);
}

}  // namespace

std::string round_name(const RoundFacts& facts, const report::RoundResult& round) {
  // Sorted, because the order of faults that overlap may depend on timing.
  std::set<std::string> names;
  for (auto fault = std::ranges::lower_bound(facts.faults, round.began, {}, &FaultRecord::asked);
       fault != facts.faults.end() && (fault->asked == round.began || fault->asked < round.ended); ++fault) {
    if (!fault->came_back) names.insert(planned_fault_name(facts, *fault));
  }
  return fmt::to_string(fmt::join(names, kRoundNameJoint));
}

}  // namespace ordeal::verdict
