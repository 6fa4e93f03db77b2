#include "controller/run/examiner/recovery.h"

#include "common/check.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/member_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// Below this, that an own workload's operations of one kind were all refused may be chance.
constexpr std::uint32_t kRefusalsMin = 5;
constexpr std::uint32_t kAbortsInARowMax = 3;
constexpr std::size_t kKeysChangedMax = 32;

/// The load may end while a client holds the lock, and a server that restarted may grant none for a while.
bool locks_come_free_in_time(const Plan& plan) {
  if (!uses_locks(plan)) return true;
  const Duration delay =
      has_lock_servers(plan) ? system_kind(plan).lock_server_endurance(plan).restart_delay : Duration();
  return (plan.lock.ttl + delay) * 2 < plan.expect_recovery;
}

/// The first node that served before, and does not now.
NodeId lost_node(const std::set<NodeId>& before, const std::set<NodeId>& now) {
  const auto found = std::ranges::find_if(before, [&](NodeId node) { return !now.contains(node); });
  return found == before.end() ? kNoNode : *found;
}

}  // namespace

Recovery::Recovery(const ExaminerPart& part, Recorder& recorder, Rng rng)
    : ExaminerPart(part),
      step_(std::clamp(plan_.expect_recovery / 8, milliseconds(50), milliseconds(500))),
      watches_load_(examiner_watches_load(plan_)),
      own_workload_(has_own_workload(plan_)),
      recorder_(recorder),
      rng_(rng) {}

// --- The stages -------------------------------------------------------------------------------------------

void Recovery::follow_faults(bool is_active, MonotonicTime now, RunOutput& output) {
  ORDEAL_CHECK(stage_ <= Stage::kFaultActive);
  const bool was_active =
      std::exchange(stage_, is_active ? Stage::kFaultActive : Stage::kNoFault) == Stage::kFaultActive;
  if (is_active || was_active) last_fault_ = now;
  if (is_active && !was_active) {
    if (const auto outage = doubts_.find({});
        outage != doubts_.end() && outage->second.since == stage_began_ && outage->second.is_asked &&
        longest_probe(now) <= plan_.expect_recovery) {
      tally_.leave_unchecked("recovery-time",
                             "the recovery from a fault after which nobody was served until the next fault. "
                             "To check it, make the gaps between faults longer than expect.recovery");
    }
    stop(now, output);
    for (auto& [kind, state] : kinds_) state = std::max(state, KindState::kUnserved);
  }
  if (!was_active || is_active || may_overload(plan_)) return;
  doubt_all(now);
}

void Recovery::doubt_all(MonotonicTime now) {
  stage_began_ = now;
  doubt({}, now);
  for (const auto& [kind, state] : kinds_) {
    if (watches_load_ && state == KindState::kUnserved) doubt({kind}, now);
    doubt_nodes(kind, now);
  }
}

void Recovery::begin_after_heal(bool in_charge, bool thorough, MonotonicTime now, RunOutput& output) {
  ORDEAL_CHECK(stage_ <= Stage::kFaultActive);
  stage_ = Stage::kAfterHeal;
  stage_began_ = now;
  const bool asks_kinds = in_charge && thorough;
  if (!asks_kinds) stop(now, output);
  if (in_charge) doubt({}, now);
  for (const auto& [kind, state] : kinds_) {
    // Only the holder of a lock is given its other operations.
    if (!asks_kinds || state != KindState::kUnserved || (uses_locks(plan_) && kind != "acquire")) continue;
    doubt({kind}, now);
    if (workload_.schedule() != nullptr || !locks_come_free_in_time(plan_))
      doubts_.at({kind}).misses = UINT32_MAX;
  }
  drop_unasked(now, output);
  if (asks_kinds && nodes_.had_faults() && workload_.follows_clients()) {
    tally_.leave_unchecked("kind-recovery",
                           "whether each kind of operation recovers from a fault, because with this workload "
                           "the examiner sends only the probe");
  }
  for (const NodeId node : nodes_.entries()) {
    if (nodes_.at(node).absence >= EntryNodes::Absence::kMayStayAway) continue;
    if ((thorough && plan_.expect_every_node == true) ||
        (asks_kinds && nodes_.at(node).served && nodes_.had_faults()))
      doubt({"", node}, now);
  }
}

void Recovery::begin_final_reads(MonotonicTime now, RunOutput& output) {
  ORDEAL_CHECK(stage_ == Stage::kAfterHeal);
  stage_ = Stage::kFinalReads;
  stop(now, output);
}

void Recovery::begin_last_round(MonotonicTime now, RunOutput& output) {
  ORDEAL_CHECK(stage_ == Stage::kFinalReads);
  stage_ = Stage::kLastRound;
  stage_began_ = now;
  stop(now, output);
  const auto count_nodes = [&](const std::string& kind) {
    std::set<NodeId> before = servers_before_faults(kind);
    // Any node first, so that an outage of all is not blamed on one node or one key.
    last_round_.push_back({kind});
    if (before.size() > 1) last_round_.push_back({.kind = kind, .as_many_as = std::move(before)});
  };
  const bool chooses_kinds = !own_workload_ && !workload_.follows_clients();
  if (!chooses_kinds) count_nodes("");
  for (const auto& [kind, state] : kinds_) {
    if (chooses_kinds) count_nodes(kind);
  }
  // First those whose latest change was refused, then the newest.
  std::vector<std::pair<Value, std::pair<bool, MonotonicTime>>> keys(keys_.begin(), keys_.end());
  std::ranges::stable_sort(keys, std::greater(), [](const auto& each) { return each.second; });
  keys.resize(std::min(keys.size(), kKeysChangedMax));
  for (const auto& [key, use] : keys) {
    if (const auto change = workload_.change_of(key)) last_round_.push_back({kind_of(*change), kNoNode, key});
  }
  for (const auto& [kind, state] : kinds_) {
    if (kind != "read" && state != KindState::kDropped) last_round_.push_back({kind});
  }
}

void Recovery::name_refusing_nodes() {
  const auto is_standby = [](const auto& at) { return at.second.successes == 0 && at.second.refusals > 0; };
  for (const auto& [kind, state] : kinds_) {
    const std::set<NodeId> counted = servers_before_faults(kind);
    const bool has_standby = std::ranges::any_of(services_[kind].nodes, is_standby);
    for (const auto& [node, answers] : services_[kind].nodes) {
      if (nodes_.is_excused(node) || answers.last_served > last_fault_) continue;
      if (has_standby && (counted.size() < 2 || !counted.contains(node))) continue;
      if (answers.last_refused > last_fault_ || (answers.successes > 0 && !own_workload_))
        tally_.leave_unchecked("every-node",
                               fmt::format("whether {} serves {} again", node_name(node), kind));
    }
  }
}

bool Recovery::run_due(Now now, RunOutput& output) {
  if (doubts_.empty() && !last_round_.empty()) {
    doubt(last_round_.front(), now.monotonic);
    last_round_.pop_front();
  }
  for (auto next = doubts_.begin(); next != doubts_.end();)
    follow(Goal((next++)->first), now.monotonic, output);
  send_due(now, output);
  return !has_doubts();
}

void Recovery::restart_doubts(MonotonicTime now, RunOutput& output) {
  for (auto& [goal, doubt] : doubts_) {
    if (doubt.probe != 0) record(goal, doubt, OpType::kInfo, now, output);
    doubt.since = now;
    doubt.timed_from.reset();
  }
}

void Recovery::stop(MonotonicTime now, RunOutput& output) {
  last_round_.clear();
  while (!doubts_.empty()) end(Goal(doubts_.begin()->first), OpType::kInfo, now, output);
}

// --- Requests and answers ---------------------------------------------------------------------------------

void Recovery::doubt(const Goal& goal, MonotonicTime now) {
  if (doubts_.contains(goal)) return;
  const Service& kind = services_[goal.kind];
  // Requests that come faster than a slow system answers them would cause the outage that they measure.
  Doubt& added = doubts_[goal] = {now, std::max(step_, std::min(kind.latency * 2, plan_.expect_recovery))};
  if (stage_ != Stage::kLastRound) return;
  if (goal.as_many_as.empty() && std::ranges::count(nodes_.entries(), kind.server) > 0)
    added.asked_alone = kind.server;
  for (auto& [node, turn] : turns_) turn.next = now;
}

/// As many nodes as in the baseline must serve this kind, also while the load goes on.
void Recovery::doubt_nodes(const std::string& kind, MonotonicTime now) {
  if (!watches_load_ || !system_kind(plan_).has_client_programs || plan_.expect_every_node == false ||
      workload_.follows_clients())
    return;
  const std::string asked = own_workload_ ? "" : kind;
  std::set<NodeId> before = servers_before_faults(asked);
  if (before.size() > 1) doubt({.kind = asked, .as_many_as = std::move(before)}, now);
}

void Recovery::count_server(const Op& invoke, const Op& completion, bool is_served, MonotonicTime now,
                            RunOutput& output) {
  for (auto next = doubts_.begin(); next != doubts_.end() && stage_ != Stage::kLastRound;) {
    const Goal& goal = (next++)->first;
    if (goal.as_many_as.empty() || (!goal.kind.empty() && goal.kind != kind_of(invoke))) continue;
    // A retry goes to another node.
    take_answer(Goal(goal), completion.attempt > 1U ? completion.node : invoke.node, completion, is_served,
                now, output);
  }
}

bool Recovery::is_settled() const {
  return stage_ == Stage::kNoFault && std::ranges::none_of(doubts_, [&](const auto& each) {
           return each.second.is_asked || each.second.since <= stage_began_;
         });
}

Duration Recovery::longest_probe(MonotonicTime now) const {
  Duration longest;
  for (const auto& [goal, doubt] : doubts_) {
    if (doubt.probe != 0) longest = std::max(longest, now - doubt.timed_from.value());
  }
  return longest;
}

void Recovery::requested(const Op& invoke, MonotonicTime now) {
  const auto kind = stage_ == Stage::kFinalReads ? kinds_.end() : kinds_.find(kind_of(invoke));
  if (kind != kinds_.end()) kind->second = std::max(kind->second, KindState::kUnserved);
  if (stage_ == Stage::kFaultActive || !watches_load_) return;
  doubt({}, now);
  if (kind != kinds_.end() && kind->second != KindState::kDropped) doubt({kind->first}, now);
}

void Recovery::load_completed(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now,
                              RunOutput& output) {
  if (!nodes_.had_faults() || (overloaded_ && stage_ != Stage::kFaultActive)) {
    if (is_answer(completion)) ++answered_;
    if (completion.type == OpType::kInfo) ++abandoned_;
    overloaded_ = overloaded_ && abandoned_ > answered_;
  }
  completed(invoke, completion, sent, now, output);
  if (is_answer(completion)) return end({}, OpType::kOk, now, output);
  if (stage_ == Stage::kNoFault && nodes_.had_faults() && !is_redirect(completion))
    doubt_nodes(kind_of(invoke), now);
}

void Recovery::replied(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) {
  const auto& [request, completion] = reply;
  const bool served = is_answer(completion);
  const auto outage = doubts_.find({});
  if (served && outage != doubts_.end() && outage->second.is_asked && !nodes_.had_faults())
    overloaded_ = overloaded_ || abandoned_ > answered_;
  if (request.purpose == Purpose::kDrawn || stage_ == Stage::kLastRound)
    completed(request.op, completion, request.sent, now, output);
  else if (own_workload_ || !served)
    count_server(request.op, completion, served, now, output);
  if (!served && !is_redirect(completion) && stage_ == Stage::kNoFault && nodes_.had_faults() &&
      !nodes_.at(request.node).has_load)
    doubt_nodes(kind_of(request.op), now);
  if (only_awaits({"", request.node}) && completion.type != OpType::kInfo)
    end({"", request.node}, OpType::kOk, now, output);
  const bool itself = completion.node == kNoNode || completion.node == request.node;
  if (served && !itself && doubts_.contains({"", request.node})) {
    tally_.leave_unchecked(
        "every-node", fmt::format("expect.every_node for {}, because the client program asked {} instead",
                                  node_name(request.node), node_name(completion.node)));
    end({"", request.node}, OpType::kInfo, now, output);
  }
  for (const Goal& goal : {Goal(), Goal{"", request.node}})
    take_answer(goal, request.node, completion, served, now, output);
  // Whether that node would take the other kinds is unknown, so they prove no outage.
  if (served && nodes_.stands_apart(request.node) && stage_ != Stage::kLastRound) {
    for (const auto& [kind, state] : kinds_) end({kind}, OpType::kInfo, now, output);
  }
  // Each goal gets its turn as often as if it were the only one.
  const auto goals = static_cast<std::int64_t>(std::max<std::size_t>(goals_at(request.node).size(), 1));
  const Duration rest = std::min(milliseconds(100), step_) / (own_workload_ ? 1 : goals);
  // An own workload has only so many operations, and the load needs them.
  const bool hurries = completion.type == OpType::kOk && (!own_workload_ || gives_up());
  Turn& turn = turns_[request.node];
  turn.next = std::min(turn.next, hurries ? now : now + rest);
}

void Recovery::completed(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now,
                         RunOutput& output) {
  const std::string kind = kind_of(invoke);
  const bool served = shows_service(invoke, completion, now);
  if (served && !workload_.follows_clients() && kinds_[kind] != KindState::kDropped)
    kinds_[kind] = stage_ == Stage::kFaultActive ? KindState::kUnserved : KindState::kServed;
  if (stage_ != Stage::kLastRound) {
    take_answer({kind}, invoke.node, completion, served, now, output);
    count_server(invoke, completion, served, now, output);
  } else if (!doubts_.empty() && sent >= doubts_.begin()->second.since) {
    const Goal goal = doubts_.begin()->first;
    if (goal.kind.empty() || goal.kind == kind)
      take_answer(goal, invoke.node, completion, served, now, output);
  }
  remember(invoke, completion, sent, now);
}

void Recovery::remember(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now) {
  const std::string kind = kind_of(invoke);
  const bool succeeded = completion.type == OpType::kOk;
  for (Service* service : {&services_[kind], &services_[""]}) {
    if (succeeded) service->server = completion.node == kNoNode ? invoke.node : completion.node;
    if (is_answer(completion) && sent >= last_fault_) service->latency = now - sent;
  }
  const bool takes_all_keys =
      !is_answer(completion) && std::ranges::any_of(services_[kind].nodes, [](const auto& at) {
        return at.second.refusals == 0 && at.second.successes > kRefusalsMin;
      });
  for (const Value& key : kind == "read" ? std::vector<Value>() : keys_touched(invoke.key, invoke.value)) {
    // A new key counts too, if some node took every key before the first fault.
    if (succeeded || keys_.contains(key) || (nodes_.had_faults() && takes_all_keys))
      keys_[key] = {!is_answer(completion), now};
  }
  // A node that refuses every change can still give a mismatch, and a retry goes to another node.
  for (const NodeId node : std::set{invoke.node, completion.attempt > 1U ? completion.node : invoke.node}) {
    const bool was_retried = completion.attempt > 1U && node != completion.node;
    const bool refused = !is_answer(completion) || was_retried;
    const bool counts = refused || nodes_.had_faults() || (succeeded && node == completion.node);
    if (!counts || std::ranges::count(nodes_.entries(), node) == 0) continue;
    Answers& answers = services_[kind].nodes[node];
    (refused ? answers.last_refused : answers.last_served) = now;
    if (nodes_.had_faults()) continue;
    ++(refused ? answers.refusals : answers.successes);
    answers.refusals_in_a_row = refused ? answers.refusals_in_a_row + 1 : 0;
    answers.is_unsteady = answers.is_unsteady || answers.refusals_in_a_row > kAbortsInARowMax ||
                          (!was_retried && (is_redirect(completion) || completion.type == OpType::kInfo));
  }
}

/// Without those that rule 5 excuses. `kind` empty: the kind that has the most.
std::set<NodeId> Recovery::servers_before_faults(const std::string& kind) const {
  std::set<NodeId> most;
  for (const auto& [name, service] : services_) {
    std::set<NodeId> servers;
    for (const auto& [node, answers] : service.nodes) {
      if (!answers.is_unsteady && answers.successes > answers.refusals * 2 + 1) servers.insert(node);
    }
    // If every first member served, so must those that have joined.
    if (plan_.system.members && servers.size() > 1 && std::ranges::equal(servers, first_members(plan_)))
      servers.insert(nodes_.entries().begin(), nodes_.entries().end());
    std::erase_if(servers, [&](NodeId node) { return nodes_.is_excused(node); });
    if ((kind.empty() || kind == name) && servers.size() > most.size()) most = std::move(servers);
  }
  return most;
}

bool Recovery::serves_as_before() const {
  return own_workload_ || std::ranges::all_of(kinds_, [&](const auto& kind) {
           const auto service = services_.find(kind.first);
           if (kind.second == KindState::kDropped || service == services_.end()) return true;
           const auto has_served = [&](const auto& node) { return node.second.last_served > last_fault_; };
           return std::ranges::count_if(service->second.nodes, has_served) >=
                  std::ssize(servers_before_faults(kind.first));
         });
}

/// A node that refuses every change can still see that a condition does not hold.
bool Recovery::shows_service(const Op& invoke, const Op& completion, MonotonicTime now) {
  const Goal at_node{kind_of(invoke), invoke.node};
  if (!is_answer(completion)) refusing_[at_node] = std::nullopt;
  if (completion.type == OpType::kOk) refusing_.erase(at_node);
  if (completion.type == OpType::kOk || !is_answer(completion)) return completion.type == OpType::kOk;
  for (auto& [goal, doubt] : doubts_) {
    if (goal.kind != at_node.kind) continue;
    if (const std::optional<std::string> why = workload_.refutes_mismatch(invoke)) {
      doubt.distrusts_mismatches = true;
      doubt.error = "mismatch, although " + *why;
    }
    if (doubt.distrusts_mismatches) return false;
  }
  const auto refusing = refusing_.find(at_node);
  if (refusing == refusing_.end()) return true;
  if (!refusing->second) refusing->second = now;
  return now >= *refusing->second + step_ / 2;
}

void Recovery::take_answer(const Goal& goal, NodeId asked, const Op& completion, bool is_served,
                           MonotonicTime now, RunOutput& output) {
  const auto found = doubts_.find(goal);
  if (found == doubts_.end()) return;
  Doubt& doubt = found->second;
  // A node that names a leader is not lost, and the goals that follow show whether somebody serves.
  if (is_served || (is_redirect(completion) && !goal.as_many_as.empty())) {
    doubt.servers.insert(asked);
    if (doubt.servers.size() >= goal.as_many_as.size()) end(goal, OpType::kOk, now, output);
    return;
  }
  if (is_answer(completion)) return;
  ++doubt.refusals;
  doubt.asked_alone = kNoNode;
  doubt.was_redirected = doubt.was_redirected || is_redirect(completion);
  const bool had_served = asked == services_[goal.kind].server || goal.as_many_as.contains(asked);
  doubt.server_refused = doubt.server_refused || (completion.type == OpType::kFail && had_served);
  // What a node says tells more than a timeout.
  if (completion.type == OpType::kFail || doubt.error.empty()) doubt.error = completion.error;
  if (goal.as_many_as.empty()) return;
  std::string& own = doubt.errors[asked];
  if (completion.type == OpType::kFail || own.empty()) own = completion.error;
  doubt.error = doubt.errors[lost_node(goal.as_many_as, doubt.servers)];
}

// --- Time and blame ---------------------------------------------------------------------------------------

void Recovery::follow(const Goal& goal, MonotonicTime now, RunOutput& output) {
  Doubt& doubt = doubts_.at(goal);
  if (now < doubt.since + doubt.step) return;
  doubt.is_asked = true;
  if (!doubt.timed_from && nodes_.starting_until(now)) return;
  if (only_awaits(goal)) {
    if (now > doubt.since + plan_.expect_recovery) end(goal, OpType::kInfo, now, output);
    return;
  }
  const std::optional<VacuousReason> cause = other_cause(goal, doubt);
  // The last round counts the nodes again.
  const auto is_excused = [&](NodeId node) { return nodes_.is_excused(node); };
  if (!goal.as_many_as.empty() && stage_ != Stage::kLastRound &&
      (cause || std::ranges::any_of(goal.as_many_as, is_excused)))
    return end(goal, OpType::kInfo, now, output);
  if (cause && doubt.probe != 0) record(goal, doubt, OpType::kInfo, now, output);
  if (!doubt.timed_from || (!cause && doubt.probe == 0)) doubt.timed_from = now;
  if (!cause && doubt.probe == 0) record(goal, doubt, OpType::kInvoke, now, output);
  const bool is_own_kind = own_workload_ && !goal.kind.empty();
  // While nothing at all is served, the probe of that outage decides.
  if (is_own_kind && !gives_up() && doubts_.contains({}) && doubts_.at({}).probe != 0) doubt.timed_from = now;
  if (now <= *doubt.timed_from + plan_.expect_recovery) return;
  const bool is_overdue = gives_up() && now > stage_began_ + plan_.expect_recovery;
  const bool may_be_chance = is_own_kind && (doubt.refusals < kRefusalsMin || doubts_.contains({}));
  if (!is_overdue && (!cause || may_be_chance)) return;
  if (goal == Goal() && stage_ == Stage::kAfterHeal && is_overdue) recovered_ = false;
  // If the history has the probe, `availability` outranks this, unless a fault never ended.
  const VacuousReason reason = cause.value_or(VacuousReason("probes-failed", describe_outage(goal, doubt)));
  if ((cause || (recovered_ && goal != Goal())) && blamed_.insert(cause ? reason.code : reason.text).second)
    tally_.blame(reason.code, reason.text);
  if (is_own_kind) kinds_[goal.kind] = KindState::kDropped;
  if (!is_overdue && !is_own_kind) return;
  last_round_.clear();
  end(goal, OpType::kFail, now, output);
}

std::optional<VacuousReason> Recovery::other_cause(const Goal& goal, const Doubt& doubt) {
  const auto reason = [&](std::string_view code, std::string_view advice) {
    return VacuousReason(code, fmt::format("{}. {}", describe_outage(goal, doubt), advice));
  };
  if (overloaded_) {
    return VacuousReason(
        "overloaded",
        fmt::format("requests went unserved for more than {}, but the load may be the cause: {} of them "
                    "timed out without a fault, and {} were answered. Raise client.operation_timeout "
                    "above {}, or lower the rate",
                    to_text(plan_.expect_recovery), abandoned_, answered_,
                    to_text(plan_.client.operation_timeout)));
  }
  if (own_workload_ && !goal.kind.empty())
    return reason("probes-failed", uses_commands(plan_)
                                       ? "See the logs of the nodes"
                                       : "If that is a normal result, answer fail with the error mismatch");
  if (!goal.as_many_as.empty() && plan_.expect_every_node == false)
    return reason("probes-failed", "The plan allows that with expect.every_node: false");
  if (std::ranges::any_of(nodes_.all(), [](const auto& each) { return each.second.has_stopped(); }))
    return reason("probes-failed", "A node that stopped with damaged files has not been seen to serve again");
  const bool has_other_nodes = nodes_.entries().size() < nodes_.all().size();
  if (has_other_nodes && goal.node == kNoNode && (doubt.was_redirected || nodes_.leader_may_have_left()))
    return reason("probes-failed", "The leader may be a passive node, or one that client.nodes leaves out");
  if (stage_ == Stage::kLastRound && services_[goal.kind].latency > step_ && !doubt.server_refused)
    return reason("probes-failed", "The system was slow before, so earlier requests may still be queued");
  return std::nullopt;
}

std::string Recovery::describe_outage(const Goal& goal, const Doubt& doubt) const {
  const std::string request = goal.kind.empty() ? "request" : goal.kind;
  const NodeId node = goal.as_many_as.empty() ? goal.node : lost_node(goal.as_many_as, doubt.servers);
  const std::string what = node != kNoNode ? fmt::format("{} served no {}", node_name(node), request)
                           : goal.key.is_nil()
                               ? fmt::format("no {} was served", request)
                               : fmt::format("no {} of {} was served", request, to_text(goal.key));
  return fmt::format("{} for more than {}, though no fault was active. The last error was: {}", what,
                     to_text(plan_.expect_recovery), doubt.error.empty() ? "timeout" : doubt.error);
}

void Recovery::end(const Goal& goal, OpType outcome, MonotonicTime now, RunOutput& output) {
  const auto found = doubts_.find(goal);
  if (found == doubts_.end()) return;
  if (found->second.probe != 0) record(goal, found->second, outcome, now, output);
  doubts_.erase(found);
}

void Recovery::record(const Goal& goal, Doubt& doubt, OpType type, MonotonicTime now, RunOutput& output) {
  ORDEAL_CHECK((type == OpType::kInvoke) == (doubt.probe == 0));
  ORDEAL_CHECK(stage_ != Stage::kFaultActive || type == OpType::kInfo);
  if (type == OpType::kInvoke) doubt.probe = ++probes_;
  Value::Map value{{"probe", doubt.probe}, {kExaminerMark, true}};
  if (!goal.kind.empty()) value["f"] = goal.kind;
  if (!goal.key.is_nil()) value["key"] = goal.key;
  const NodeId node = goal.as_many_as.empty() ? goal.node : lost_node(goal.as_many_as, doubt.servers);
  if (node != kNoNode) value["node"] = node_name(node);
  if (!goal.as_many_as.empty()) value["nodes"] = static_cast<std::int64_t>(goal.as_many_as.size());
  if (type != OpType::kInvoke) value["tries"] = doubt.tries;
  if (type == OpType::kOk && !doubt.error.empty()) value["error"] = doubt.error;
  Op op = make_op(kNemesisProcess, kRecoveryProbe, {}, std::move(value));
  op.type = type;
  if (type == OpType::kFail || type == OpType::kInfo)
    op.error = doubt.error.empty() ? "timeout" : doubt.error;
  recorder_.append(std::move(op), now, output);
  if (type != OpType::kInvoke) doubt.probe = 0;
}

}  // namespace ordeal
