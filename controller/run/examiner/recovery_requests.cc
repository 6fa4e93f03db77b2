// The requests with which the examiner settles the doubts of Recovery.

#include "controller/run/examiner/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// After this many operations of other kinds, a system's own workload is taken to have no more of this one.
constexpr std::uint32_t kMissesMax = 50;

}  // namespace

std::vector<Recovery::Goal> Recovery::goals_at(NodeId node) const {
  std::vector<Goal> goals;
  for (const auto& [goal, doubt] : doubts_) {
    const bool is_due =
        doubt.is_asked || (gives_up() && (doubt.asked_alone == kNoNode || doubt.asked_alone == node));
    if (is_due && (goal.node == kNoNode || goal.node == node) && !doubt.servers.contains(node))
      goals.push_back(goal);
  }
  return goals;
}

void Recovery::send_due(Now now, RunOutput& output) {
  for (const NodeId node : nodes_.entries()) {
    if (doubts_.empty()) return;
    Turn& turn = turns_[node];
    if (now.monotonic < turn.next || clients_.count_open(node) >= ExaminerClients::kPerNodeMax) continue;
    const std::vector<Goal> goals = goals_at(node);
    if (goals.empty()) continue;
    const Goal& goal = goals[turn.count % goals.size()];
    Doubt& doubt = doubts_.at(goal);
    if (!doubt.is_asked && clients_.count_open(node) > 0) continue;
    ++turn.count;
    std::optional<ExaminerClients::Request> request = request_for(goal, node, now.monotonic);
    turn.next = now.monotonic + (request ? doubt.step : std::min(milliseconds(100), step_));
    if (request) {
      // One request waits for a slow node. The others make room for fresh ones, because requests get lost.
      if (clients_.count_open(node, request->timeout) > 0)
        request->timeout = std::min(request->timeout, doubt.step * 5 / 2);
      ++doubt.tries;
      clients_.send(*std::move(request), now, output);
    }
    drop_unasked(now.monotonic, output);
  }
}

std::optional<ExaminerClients::Request> Recovery::request_for(const Goal& goal, NodeId node,
                                                              MonotonicTime now) {
  ExaminerClients::Request request{workload_.probe(), node, Purpose::kProbe, examiner_timeout(plan_)};
  if (!goal.key.is_nil()) request.op = *workload_.change_of(goal.key);
  // The probe's key may be served while those of the load are not, so it only stands in where nothing points
  // to an outage yet.
  const bool suspects_outage =
      goal == Goal() && doubts_.at(goal).is_asked && watches_load_ && stage_ != Stage::kFinalReads;
  if (!goal.key.is_nil() || (goal.kind.empty() && !suspects_outage) || workload_.follows_clients())
    return request;
  const EntryNodes::Node& shown = nodes_.at(node);
  // No outage is timed while a node may be starting, so requests that hang must not hide that it is up.
  const bool is_new =
      ((!shown.served || !goal.as_many_as.empty()) && !shown.takes_changes) || shown.starts_until > now;
  const bool is_untried = is_new && nodes_.can_ask_one_node() && !own_workload_;
  if (stage_ != Stage::kLastRound && (is_untried || nodes_.stands_apart(node))) return request;
  std::optional<Op> op = draw(own_workload_ ? "" : goal.kind, clients_.next_process(node), rng_);
  for (auto& [each, doubt] : doubts_) {
    if (each.kind.empty() || (!own_workload_ && each != goal)) continue;
    doubt.misses = op && kind_of(*op) == each.kind ? 0 : doubt.misses + (op ? 1 : kMissesMax);
  }
  if (!op) return goal.kind.empty() ? std::optional(request) : std::nullopt;
  request.op = *std::move(op);
  request.purpose = Purpose::kDrawn;
  return request;
}

/// A kind that the examiner cannot ask for proves no outage. The load's next request raises the doubt again.
void Recovery::drop_unasked(MonotonicTime now, RunOutput& output) {
  const auto is_unasked = [](const auto& each) { return each.second.misses >= kMissesMax; };
  for (auto found = std::ranges::find_if(doubts_, is_unasked); found != doubts_.end();
       found = std::ranges::find_if(doubts_, is_unasked)) {
    const Goal goal = found->first;
    if (gives_up()) {
      tally_.leave_unchecked("kind-recovery", fmt::format("whether {} is still served at the end of the run, "
                                                          "because the examiner could not send one",
                                                          goal.kind));
    }
    end(goal, OpType::kInfo, now, output);
  }
}

}  // namespace ordeal
