// The part of FaultRunner that follows the schedule's triggers and rounds.

#include "controller/run/fault_runner.h"
#include "nemesis/faults/catalog.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>
#include <algorithm>

namespace ordeal {

void FaultRunner::begin(FaultSchedule schedule, MonotonicTime start) {
  ORDEAL_CHECK(!schedule_ || quiet());
  schedule_ = std::move(schedule);
  schedule_->set_that_node(that_node_);
  schedule_start_ = start;
}

void FaultRunner::happened(const NodeEvent& event, MonotonicTime now, RunOutput& output) {
  const bool is_taken = schedule_ && !stopped_ && schedule_->happened(event, now - schedule_start_);
  // It has lost a race, or came just too late.
  if (!is_taken && event.hold != 0) output.released.push_back(event.hold);
}

void FaultRunner::tell_armed(MonotonicTime now, RunOutput& output) {
  std::vector<ArmedCall> armed = schedule_->armed_calls(now - schedule_start_);
  if (armed == armed_) return;
  armed_ = armed;
  output.armed = std::move(armed);
}

void FaultRunner::miss_triggers(RunOutput& output) {
  bool has_race = false;
  for (const FaultEvent& event : schedule_->waiting()) {
    if (event.races && std::exchange(has_race, true)) continue;
    const std::string trigger = describe(*event.trigger);
    miss(fmt::format("the trigger {} never fired, so the {} fault was not injected", trigger,
                     event.request.fault));
    output.notes.push_back(kNoteNeverCame +
                           fmt::format("{}, the trigger of the {} fault", trigger, event.request.fault));
  }
}

bool FaultRunner::end_round(MonotonicTime now, RunOutput& output) {
  if (!quiet() || !schedule_->is_over(now - schedule_start_)) return false;
  miss_triggers(output);
  schedule_.emplace(std::nullopt, std::vector<FaultEvent>(), Duration(), 0, Rng(0));
  return true;
}

Result<FaultRequest> FaultRunner::with_named_node(FaultRequest request, const ClusterView& cluster) {
  if (request.target == kThatNode) {
    if (that_node_ == kNoNode) return invalid_argument("no earlier fault had a single node");
    return at_node(std::move(request), that_node_);
  }
  if (request.target != "leader" && request.target != "follower" && request.target != "one") return request;
  const Result<std::vector<NodeId>> chosen = choose_targets(request.target, cluster, rng_);
  if (!chosen.ok()) return chosen.error();
  request.target = node_name(chosen->front());
  return request;
}

void FaultRunner::broke(const NodeDeath& death) {
  dying_until_.erase(death.node);
  for (auto& [id, fault] : active_) {
    if (std::ranges::count(nodes_broken(fault.spec), death.node) == 0) continue;
    fault.exited.try_emplace(death.node, fault.stage == Stage::kRemoving);
    if (fault.due.event == 0) continue;
    Value& exited = fault.value.try_emplace("exited", Value::Map()).first->second;
    exited.as_map()->emplace(node_name(death.node), death.words);
  }
}

}  // namespace ordeal
