#include "controller/run/recovery_probes.h"

#include "checkers/final_reads.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

using Purpose = ExaminerClients::Purpose;

constexpr Duration kTryAfterRefusal = milliseconds(100);
constexpr int kDrawsMax = 1000;
/// After so many operations of other kinds, a system's own workload is taken to have no more of this one.
constexpr std::uint32_t kMissesMax = 50;
/// Below this, that an own workload's operations of one kind were all refused may be chance.
constexpr std::uint32_t kRefusalsMin = 5;
constexpr const char* kNormalResultAdvice =
    ". If that is a normal result, answer fail with the error mismatch";

Duration step_of_probes(const Plan& plan) {
  return std::clamp(plan.expect_recovery / 8, milliseconds(50), milliseconds(500));
}

/// The load may end while a client holds the lock, and a server that restarted may grant none for a while.
bool locks_come_free_in_time(const Plan& plan) {
  if (!uses_locks(plan)) return true;
  const Duration delay =
      has_lock_servers(plan) ? system_kind(plan).lock_server_endurance(plan).restart_delay : Duration();
  return (plan.lock.ttl + delay) * 2 < plan.expect_recovery;
}

std::string kind_of(const Op& invoke) {
  return operation_kind(invoke.f, invoke.key, invoke.value);
}

}  // namespace

void RecoveryProbes::Doubt::refused(const Op& completion) {
  ++refusals;
  if (completion.type == OpType::kFail && (asked_first == kNoNode || completion.node == asked_first))
    may_be_backlog = false;
  // What a node says tells more than a timeout.
  if (completion.type == OpType::kFail || error.empty()) error = completion.error;
}

RecoveryProbes::RecoveryProbes(const Plan& plan, Workload& workload, ExaminerClients& clients,
                               const RollCall& roll, Recorder& recorder, Tally& tally, Rng rng)
    : plan_(plan),
      step_(step_of_probes(plan)),
      watches_load_(examiner_watches_load(plan)),
      own_workload_(has_own_workload(plan)),
      workload_(workload),
      clients_(clients),
      roll_(roll),
      recorder_(recorder),
      tally_(tally),
      rng_(rng) {}

void RecoveryProbes::load_invoked(const Op& invoke, MonotonicTime now) {
  const auto kind = kinds_.find(kind_of(invoke));
  if (kind != kinds_.end()) kind->second = false;
  if (struck_ || !watches_load_) return;
  doubts_.try_emplace({}, Doubt{now});
  if (kind != kinds_.end()) doubts_.try_emplace({kind->first, kNoNode}, Doubt{now});
}

void RecoveryProbes::load_completed(const Op& invoke, const Op& completion, MonotonicTime now,
                                    RunOutput& output) {
  if (!had_faults_ || (overloaded_ && !struck_)) {
    if (is_answer(completion)) ++answered_;
    if (completion.type == OpType::kInfo) ++abandoned_;
    if (answered_ >= abandoned_ && std::exchange(overloaded_, false)) stop(now, output);
  }
  completed(invoke, completion, now, output);
}

void RecoveryProbes::completed(const Op& invoke, const Op& completion, MonotonicTime now, RunOutput& output) {
  const Goal kind{kind_of(invoke), kNoNode};
  const Goal at_node{kind.kind, invoke.node};
  const auto doubt = doubts_.find(kind);
  if (!is_answer(completion)) {
    refusing_[at_node] = std::nullopt;
    if (doubt != doubts_.end()) doubt->second.refused(completion);
    return;
  }
  end({}, OpType::kOk, now, output);
  if (completion.type != OpType::kOk && doubt != doubts_.end()) {
    if (const std::optional<std::string> why = workload_.refutes_mismatch(invoke)) {
      doubt->second.distrusts_mismatches = true;
      doubt->second.error = "mismatch, although " + *why;
    }
    if (doubt->second.distrusts_mismatches) return;
  }
  if (const auto refusing = refusing_.find(at_node); refusing != refusing_.end()) {
    // A node that refuses every change can still see that a condition does not hold.
    if (!refusing->second) refusing->second = now;
    if (completion.type != OpType::kOk && now < *refusing->second + step_ / 2) return;
    refusing_.erase(refusing);
  }
  if (!blamed_kinds_.contains(kind.kind) && !workload_.follows_clients()) kinds_[kind.kind] = !struck_;
  end(kind, OpType::kOk, now, output);
}

void RecoveryProbes::replied(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) {
  const auto& [request, completion] = reply;
  const bool drawn = request.purpose == Purpose::kDrawn;
  const bool served = is_answer(completion);
  const auto outage = doubts_.find({});
  const bool load_is_unserved = outage != doubts_.end() && outage->second.is_asked;
  if (served && load_is_unserved && !had_faults_ && abandoned_ > answered_ &&
      !std::exchange(overloaded_, true))
    stop(now, output);
  if (drawn) completed(request.op, completion, now, output);
  if (served) end({}, OpType::kOk, now, output);
  // Whether that node would take the other kinds is unknown, so they prove no outage.
  if (served && roll_.stands_apart(request.node)) {
    for (const auto& [kind, is_served] : kinds_) end({kind, kNoNode}, OpType::kInfo, now, output);
  }
  const bool itself = completion.node == kNoNode || completion.node == request.node;
  if (served && !itself && doubts_.contains({"", request.node})) {
    tally_.leave_unchecked(
        "every-node", fmt::format("expect.every_node for {}, because the client program asked {} instead",
                                  node_name(request.node), node_name(completion.node)));
  }
  if (served) end({"", request.node}, itself ? OpType::kOk : OpType::kInfo, now, output);
  for (const Goal& goal : {Goal(), Goal{"", request.node}}) {
    const auto doubt = doubts_.find(goal);
    if (!served && doubt != doubts_.end()) doubt->second.refused(completion);
  }
  // Each goal gets its turn as often as if it were the only one.
  const auto goals = static_cast<std::int64_t>(std::max<std::size_t>(goals_at(request.node).size(), 1));
  const Duration rest = std::min(kTryAfterRefusal, step_) / (own_workload_ ? 1 : goals);
  // An own workload has only so many operations, and the load needs them.
  const bool has_spare = !own_workload_ || deadline_;
  const auto kind = doubts_.find({kind_of(request.op), kNoNode});
  const bool hurries = served && has_spare && (kind == doubts_.end() || !kind->second.distrusts_mismatches);
  Turn& turn = turns_[request.node];
  turn.next = std::min(turn.next, hurries ? now : now + rest);
}

void RecoveryProbes::watch(Now now, bool no_fault, RunOutput& output) {
  if (deadline_) return;
  const bool was_struck = std::exchange(struck_, !no_fault);
  if (struck_ && !was_struck) {
    had_faults_ = true;
    stop(now.monotonic, output);
    for (auto& [kind, is_served] : kinds_) is_served = false;
  }
  if (was_struck && !struck_ && !may_overload(plan_)) {
    doubts_.try_emplace({}, Doubt{now.monotonic});
    if (watches_load_) doubt_all(now.monotonic);
  }
  if (own_workload_) blame_refused_kinds(now.monotonic);
  blame_overload(now.monotonic);
  begin_due(now.monotonic, output);
  send_due(now, output);
}

/// The refusals may be the workload's normal results, so the system is not accused.
void RecoveryProbes::blame_refused_kinds(MonotonicTime now) {
  // If nobody is served at all, `availability` judges that.
  const auto outage = doubts_.find({});
  if (outage != doubts_.end() && outage->second.is_asked) return;
  std::erase_if(doubts_, [&](const auto& each) {
    const auto& [goal, doubt] = each;
    if (goal.kind.empty() || doubt.refusals < kRefusalsMin ||
        now <= doubt.since + step_ + plan_.expect_recovery)
      return false;
    tally_.blame(
        "probes-failed",
        fmt::format("no {} was served for more than {}, though no fault was active. The last error was: {}{}",
                    goal.kind, to_text(plan_.expect_recovery), doubt.error, kNormalResultAdvice));
    blamed_kinds_.insert(goal.kind);
    kinds_.erase(goal.kind);
    return true;
  });
}

void RecoveryProbes::blame_overload(MonotonicTime now) {
  const auto is_overdue = [&](const auto& each) {
    return now > each.second.since + step_ + plan_.expect_recovery;
  };
  if (!overloaded_ || !std::ranges::any_of(doubts_, is_overdue) || std::exchange(blamed_overload_, true))
    return;
  tally_.blame(
      "overloaded",
      fmt::format("requests went unserved for more than {}, but the load may be the cause: {} of them "
                  "timed out without a fault, and {} were answered. Raise client.operation_timeout "
                  "above {}, or lower the rate",
                  to_text(plan_.expect_recovery), abandoned_, answered_,
                  to_text(plan_.client.operation_timeout)));
}

void RecoveryProbes::doubt_all(MonotonicTime now) {
  for (const auto& [kind, is_served] : kinds_) {
    if (!is_served) doubts_.try_emplace({kind, kNoNode}, Doubt{now});
  }
}

void RecoveryProbes::begin_last(Last wanted, MonotonicTime now, RunOutput& output) {
  struck_ = false;
  deadline_ = last_deadline(now);
  if (!wanted.kinds) stop(now, output);
  if (wanted.anything) doubts_.try_emplace({}, Doubt{now});
  // Only the holder of a lock is given its other operations.
  if (uses_locks(plan_)) std::erase_if(kinds_, [](const auto& kind) { return kind.first != "acquire"; });
  for (auto& [kind, is_served] : kinds_) is_served = is_served && !wanted.anew;
  if (wanted.kinds) doubt_all(now);
  if (wanted.kinds && !wanted.anew && had_faults_ && workload_.follows_clients()) {
    tally_.leave_unchecked("kind-recovery",
                           "whether each kind of operation recovers from a fault, because with this workload "
                           "the examiner sends only the probe");
  }
  if (workload_.schedule() != nullptr || !locks_come_free_in_time(plan_)) {
    for (auto& [goal, doubt] : doubts_) doubt.misses = goal.kind.empty() ? 0 : kMissesMax;
    drop_unasked(now, output);
  }
  for (const auto& [node, shown] : roll_.nodes()) {
    if (wanted.nodes) doubts_.try_emplace({"", node}, Doubt{now});
  }
}

bool RecoveryProbes::run_last(Now now, RunOutput& output) {
  blame_overload(now.monotonic);
  begin_due(now.monotonic, output);
  while (now.monotonic >= deadline_ && !doubts_.empty())
    give_up(Goal(doubts_.begin()->first), now.monotonic, output);
  send_due(now, output);
  return doubts_.empty();
}

bool RecoveryProbes::confirm(Now now, RunOutput& output) {
  if (!confirm_at_) confirm_at_ = now.monotonic + step_;
  if (contested_.has_open_requests() && now.monotonic < *confirm_at_) return false;
  confirm_at_.reset();
  for (const auto& [kind, is_served] : kinds_) {
    if (!contested_.is_contested(kind)) continue;
    if (contested_.has_rounds_left()) {
      doubts_.try_emplace({kind, kNoNode}, Doubt{now.monotonic, contested_.last_server(kind), true});
    } else {
      tally_.leave_unchecked(
          "kind-recovery",
          fmt::format("whether {} is still served at the end of the run, because each answer "
                      "overlapped a later request that was not served",
                      kind));
    }
  }
  if (doubts_.empty()) return true;
  contested_.begin_round();
  deadline_ = last_deadline(now.monotonic);
  send_due(now, output);
  return false;
}

MonotonicTime RecoveryProbes::last_deadline(MonotonicTime now) const {
  return now + step_ + plan_.expect_recovery + milliseconds(1);
}

void RecoveryProbes::give_up(const Goal& goal, MonotonicTime now, RunOutput& output) {
  const std::string& told = doubts_.at(goal).error;
  const std::string when =
      fmt::format("within {} after the last {}. The last error was: {}", to_text(plan_.expect_recovery),
                  contested_.had_rounds() ? "one" : "fault", told.empty() ? "timeout" : told);
  if (goal == Goal()) {
    recovered_ = false;
  } else if (goal.kind.empty()) {
    tally_.blame("probes-failed", fmt::format("{} served no request {}", node_name(goal.node), when));
  } else if (recovered_) {
    tally_.blame("probes-failed", fmt::format("no {} was served {}{}", goal.kind, when,
                                              own_workload_ ? kNormalResultAdvice : ""));
  }
  end(goal, OpType::kFail, now, output);
}

void RecoveryProbes::stop(MonotonicTime now, RunOutput& output) {
  while (!doubts_.empty()) end(Goal(doubts_.begin()->first), OpType::kInfo, now, output);
}

void RecoveryProbes::begin_due(MonotonicTime now, RunOutput& output) {
  for (auto& [goal, doubt] : doubts_) {
    if (now < doubt.since + step_ || std::exchange(doubt.is_asked, true)) continue;
    if (overloaded_ || doubt.may_be_backlog || (own_workload_ && !goal.kind.empty())) continue;
    doubt.probe = ++probes_;
    record(goal, doubt, OpType::kInvoke, now, output);
    // On a busy machine a probe begins late. If it ended on time, it would be too short to prove the outage.
    if (deadline_) deadline_ = std::max(*deadline_, last_deadline(now - step_));
  }
}

std::vector<RecoveryProbes::Goal> RecoveryProbes::goals_at(NodeId node) const {
  std::vector<Goal> goals;
  for (const auto& [goal, doubt] : doubts_) {
    const bool is_due =
        doubt.is_asked || (deadline_ && (doubt.asked_first == kNoNode || doubt.asked_first == node));
    if (is_due && (goal.node == kNoNode || goal.node == node)) goals.push_back(goal);
  }
  return goals;
}

void RecoveryProbes::send_due(Now now, RunOutput& output) {
  for (const auto& [node, shown] : roll_.nodes()) {
    if (doubts_.empty()) return;
    Turn& turn = turns_[node];
    const std::vector<Goal> goals = goals_at(node);
    if (goals.empty() || now.monotonic < turn.next ||
        clients_.count_open(node) >= ExaminerClients::kPerNodeMax)
      continue;
    const Goal& goal = goals[turn.count++ % goals.size()];
    std::optional<ExaminerClients::Request> request = request_for(goal, node);
    turn.next = now.monotonic + (request ? step_ : std::min(kTryAfterRefusal, step_));
    if (request) {
      // One request waits for a slow node. The others make room for fresh ones, because requests get lost.
      const auto is_patient = [&](const auto& open) {
        return open.node == request->node && open.timeout == request->timeout;
      };
      if (clients_.count_open(is_patient) > 0) request->timeout = std::min(request->timeout, step_ * 5 / 2);
      ++doubts_.at(goal).tries;
      clients_.send(*std::move(request), now, output);
    }
    drop_unasked(now.monotonic, output);
  }
}

std::optional<ExaminerClients::Request> RecoveryProbes::request_for(const Goal& goal, NodeId node) {
  ExaminerClients::Request request{workload_.probe(), node, Purpose::kProbe, examiner_timeout(plan_)};
  // The probe's key may be served while those of the load are not, so it only stands in where nothing points
  // to an outage yet.
  const bool suspects_outage = goal == Goal() && doubts_.at(goal).is_asked && watches_load_;
  if ((goal.kind.empty() && !suspects_outage) || roll_.stands_apart(node) || workload_.follows_clients())
    return request;
  const RollCall::Node& shown = roll_.at(node);
  if (!shown.served && !shown.takes_changes && roll_.can_ask_one_node() && !own_workload_) return request;
  std::optional<Op> op = draw(own_workload_ ? "" : goal.kind, clients_.next_process(node));
  for (auto& [each, doubt] : doubts_) {
    if (each.kind.empty() || (!own_workload_ && each != goal)) continue;
    doubt.misses = op && kind_of(*op) == each.kind ? 0 : doubt.misses + (op ? 1 : kMissesMax);
  }
  if (!op) return goal.kind.empty() ? std::optional(request) : std::nullopt;
  request.op = *std::move(op);
  request.purpose = Purpose::kDrawn;
  return request;
}

/// `kind` empty: any.
std::optional<Op> RecoveryProbes::draw(const std::string& kind, ProcessId process) {
  for (int i = 0; i < kDrawsMax; ++i) {
    std::optional<Op> op = workload_.next(rng_, process);
    if (!op || kind.empty() || kind_of(*op) == kind) return op;
    Op unsent = *op;
    unsent.type = OpType::kFail;
    workload_.completed(*op, unsent);
  }
  return std::nullopt;
}

/// A kind that the examiner cannot ask for proves no outage. The load's next request raises the doubt again.
void RecoveryProbes::drop_unasked(MonotonicTime now, RunOutput& output) {
  const auto is_unasked = [](const auto& each) { return each.second.misses >= kMissesMax; };
  for (auto found = std::ranges::find_if(doubts_, is_unasked); found != doubts_.end();
       found = std::ranges::find_if(doubts_, is_unasked)) {
    const Goal goal = found->first;
    if (deadline_) {
      tally_.leave_unchecked("kind-recovery", fmt::format("whether {} is still served at the end of the run, "
                                                          "because the examiner could not send one",
                                                          goal.kind));
    }
    end(goal, OpType::kInfo, now, output);
  }
}

void RecoveryProbes::end(const Goal& goal, OpType outcome, MonotonicTime now, RunOutput& output) {
  const auto found = doubts_.find(goal);
  if (found == doubts_.end()) return;
  if (found->second.probe != 0) record(goal, found->second, outcome, now, output);
  doubts_.erase(found);
}

void RecoveryProbes::record(const Goal& goal, const Doubt& doubt, OpType type, MonotonicTime now,
                            RunOutput& output) {
  Value::Map value{{"probe", doubt.probe}, {kExaminerMark, true}};
  if (!goal.kind.empty()) value["f"] = goal.kind;
  if (goal.node != kNoNode) value["node"] = node_name(goal.node);
  if (type != OpType::kInvoke) value["tries"] = doubt.tries;
  if (type == OpType::kOk && !doubt.error.empty()) value["error"] = doubt.error;
  Op op = make_op(kNemesisProcess, kRecoveryProbe, {}, std::move(value));
  op.type = type;
  if (type == OpType::kFail || type == OpType::kInfo)
    op.error = doubt.error.empty() ? "timeout" : doubt.error;
  recorder_.append(std::move(op), now, output);
}

std::optional<MonotonicTime> RecoveryProbes::next_due(MonotonicTime now) const {
  if (doubts_.empty()) return confirm_at_ > now ? confirm_at_ : std::nullopt;
  std::optional<MonotonicTime> next;
  const auto consider = [&](MonotonicTime at) {
    if (at > now) next = std::min(next.value_or(at), at);
  };
  if (deadline_) consider(*deadline_);
  for (const auto& [goal, doubt] : doubts_) consider(doubt.since + step_);
  for (const auto& [node, turn] : turns_) consider(turn.next);
  return next;
}

}  // namespace ordeal
