#include "controller/run/examiner.h"

#include "controller/plan/system_kind.h"
#include "controller/run/parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr Duration kAskAgainAfter = milliseconds(100);
constexpr Duration kLostAfter = milliseconds(500);
/// A node may report a role a moment before it serves.
constexpr Duration kServesSoon = seconds(2);

}  // namespace

Examiner::Examiner(const Plan& plan, ClientHosting hosting, Workload& workload, ClientPool& pool,
                   Recorder& recorder, Tally& tally, ExaminerClients::Record record, const Rng& rng)
    : plan_(plan),
      in_charge_(hosting != ClientHosting::kSimulated && system_kind(plan).takes_extra_requests),
      workload_(workload),
      tally_(tally),
      clients_(pool, std::move(record)),
      roll_(plan),
      visits_(plan, workload, clients_, roll_, rng.split("visits")),
      probes_(plan, workload, clients_, roll_, recorder, tally, rng.split("probes")),
      read_back_(plan, workload, clients_, roll_, tally, rng.split("read-back")),
      damage_reads_(plan, workload, clients_, roll_, tally) {}

void Examiner::load_invoked(const Op& invoke, MonotonicTime now) {
  if (in_charge_) probes_.load_invoked(invoke, now);
}

void Examiner::load_completed(const Op& invoke, const Op& completion, MonotonicTime now, RunOutput& output) {
  if (!in_charge_) return;
  roll_.completed(completion, kNoNode);
  probes_.load_completed(invoke, completion, now, output);
}

void Examiner::recorded(const Op& event) {
  if (!in_charge_) return;
  probes_.recorded(event);
  read_back_.recorded(event);
  damage_reads_.recorded(event);
}

void Examiner::ended(ClientPool::Ended ended, MonotonicTime now, RunOutput& output) {
  clients_.ended(std::move(ended));
  take_replies(now, output);
  answered_at_once_ = false;
}

void Examiner::take_replies(MonotonicTime now, RunOutput& output) {
  answered_at_once_ = false;
  for (const ExaminerClients::Reply& reply : clients_.take_replies()) {
    const auto& [request, completion] = reply;
    answered_at_once_ = true;
    roll_.completed(completion, request.node);
    if (request.purpose == ExaminerClients::Purpose::kDrawn) workload_.completed(request.op, completion);
    if (request.purpose == ExaminerClients::Purpose::kFinal) {
      read_back_.replied(reply, now);
    } else if (request.purpose == ExaminerClients::Purpose::kDamage) {
      damage_reads_.replied(reply, now);
    } else if (stage_ == Stage::kFinalReads && request.purpose == ExaminerClients::Purpose::kProbe) {
      read_back_.probed(reply, now);
    } else if (stage_ == Stage::kRollCall) {
      ask_again_[request.node] = now + kAskAgainAfter;
    } else if (stage_ != Stage::kStarting) {
      probes_.replied(reply, now, output);
    } else {
      ask_again_[request.node] = now + kAskAgainAfter;
      if (completion.type != OpType::kOk) refusal_ = completion.error;
      if (completion.type == OpType::kOk && !first_served_) first_served_ = now;
    }
  }
}

/// Requires: somebody has served.
bool Examiner::is_ready(NodeId node, MonotonicTime now) const {
  const RollCall::Node& shown = roll_.at(node);
  if (shown.answers || roll_.is_passive(node)) return true;
  // The client asks the shard of the probe's key, so only the load can reach the others.
  if (plan_.system.independent_nodes && shown.stand_in != kNoNode && now >= *first_served_ + kServesSoon)
    return true;
  const bool will_not_serve = shown.stand_in != kNoNode || !roll_.can_ask_one_node();
  return shown.reports_role && (will_not_serve || now >= *first_served_ + kServesSoon);
}

bool Examiner::run_starting(Now now, bool may_serve, MonotonicTime limit, RunOutput& output) {
  if (stage_ != Stage::kStarting) return true;
  std::vector<NodeId> awaited;
  for (const auto& [node, shown] : roll_.nodes()) {
    if (!first_served_ || !is_ready(node, now.monotonic)) awaited.push_back(node);
  }
  if (first_served_ && (awaited.empty() || now.monotonic >= limit)) {
    if (!awaited.empty()) {
      tally_.leave_unchecked(
          "late-nodes", fmt::format("the whole cluster from the start, because the load began without {}",
                                    name_nodes(awaited)));
    }
    stage_ = Stage::kWatching;
    return true;
  }
  if (first_served_ && now.monotonic > *first_served_ + kServesSoon && !std::exchange(told_wait_, true)) {
    output.notes.push_back(fmt::format("waiting for {} to serve or report a role, for at most {}",
                                       name_nodes(awaited), to_text(plan_.system.start_timeout)));
  }
  if (may_serve) ask(awaited, now, output);
  return false;
}

void Examiner::ask(const std::vector<NodeId>& nodes, Now now, RunOutput& output) {
  for (const NodeId node : nodes) {
    const std::uint32_t open = clients_.count_open(node);
    // A request that a returning node has lost must not use up its time.
    if (open > (stage_ == Stage::kRollCall ? 1 : 0) || now.monotonic < ask_again_[node]) continue;
    ask_again_[node] = now.monotonic + kLostAfter;
    const Duration timeout = open == 0 ? examiner_timeout(plan_) : kLostAfter;
    clients_.send({workload_.probe(), node, ExaminerClients::Purpose::kProbe, timeout}, now, output);
  }
  take_replies(now.monotonic, output);
}

void Examiner::watch(Now now, bool no_fault, RunOutput& output) {
  if (!in_charge_ || stage_ != Stage::kWatching) return;
  if (!no_fault) roll_.struck();
  probes_.watch(now, no_fault, output);
  visits_.send_due(now, output);
  take_replies(now.monotonic, output);
}

void Examiner::load_ended() {
  if (in_charge_ && stage_ == Stage::kWatching) visits_.stop(tally_);
}

std::vector<NodeId> Examiner::read_damage(const std::vector<NodeId>& flipped, Now now, bool hurried,
                                          RunOutput& output) {
  std::vector<NodeId> over;
  for (const NodeId node : flipped)
    roll_.nodes().contains(node) ? damage_reads_.begin(node, now.monotonic) : over.push_back(node);
  if (!damage_reads_.next_due(now.monotonic)) return over;
  for (const NodeId node : damage_reads_.run_due(now, hurried || stage_ > Stage::kWatching, output))
    over.push_back(node);
  const bool was_due = answered_at_once_;
  take_replies(now.monotonic, output);
  answered_at_once_ = answered_at_once_ || was_due;
  return over;
}

void Examiner::begin_recovery(bool thorough, MonotonicTime now, RunOutput& output) {
  stage_ = Stage::kRecovery;
  thorough_ = thorough;
  must_confirm_ = in_charge_ && thorough && examiner_watches_load(plan_);
  if (must_confirm_ && roll_.misses_nodes()) roll_call_until_ = now + plan_.expect_recovery;
  roll_.healed();
  probes_.begin_last(
      {.anything = in_charge_, .kinds = in_charge_ && thorough, .nodes = plan_.expect_every_node && thorough},
      now, output);
}

bool Examiner::run_recovery(Now now, RunOutput& output) {
  if (stage_ == Stage::kRollCall && !run_roll_call(now, output)) return false;
  const bool is_over = probes_.run_last(now, output);
  take_replies(now.monotonic, output);
  if (!is_over || !must_confirm_ || !tally_.blames().empty() || !probes_.recovered()) return is_over;
  if (roll_call_until_) {
    stage_ = Stage::kRollCall;
    return run_recovery(now, output);
  }
  const bool is_confirmed = probes_.confirm(now, output);
  take_replies(now.monotonic, output);
  return is_confirmed;
}

/// A node may cause an outage when it rejoins, so what was served before that proves nothing.
bool Examiner::run_roll_call(Now now, RunOutput& output) {
  std::vector<NodeId> awaited;
  for (const auto& [node, shown] : roll_.nodes()) {
    if (shown.was_alive && !roll_.is_alive(node) && !roll_.is_passive(node)) awaited.push_back(node);
  }
  if (!awaited.empty() && now.monotonic < roll_call_until_) {
    ask(awaited, now, output);
    return false;
  }
  roll_call_until_.reset();
  stage_ = Stage::kRecovery;
  probes_.begin_last({.kinds = true, .anew = true}, now.monotonic, output);
  return true;
}

bool Examiner::run_final_reads(Now now, bool changes_open, RunOutput& output) {
  if (std::exchange(stage_, Stage::kFinalReads) != Stage::kFinalReads)
    read_back_.begin(now.monotonic, probes_.recovered(),
                     thorough_ && probes_.recovered() && tally_.blames().empty());
  const bool is_over = read_back_.run_due(now, changes_open, output);
  take_replies(now.monotonic, output);
  if (is_over) read_back_.conclude();
  return is_over;
}

void Examiner::stop(MonotonicTime now, RunOutput& output) {
  stage_ = Stage::kDone;
  clients_.abandon(output);
  probes_.stop(now, output);
}

std::optional<MonotonicTime> Examiner::next_due(MonotonicTime now) const {
  if (answered_at_once_) return now + milliseconds(1);
  if (stage_ == Stage::kStarting || stage_ == Stage::kRollCall)
    return in_charge_ ? std::optional(now + kAskAgainAfter) : std::nullopt;
  if (stage_ == Stage::kFinalReads) return read_back_.next_due(now);
  std::optional<MonotonicTime> next;
  for (const auto& due : {probes_.next_due(now), visits_.next_due(now), damage_reads_.next_due(now)}) {
    if (due && (!next || due < next)) next = due;
  }
  return next;
}

std::optional<MonotonicTime> Examiner::deadline() const {
  if (stage_ == Stage::kFinalReads) return read_back_.deadline();
  if (stage_ == Stage::kRollCall) return roll_call_until_;
  return stage_ == Stage::kRecovery ? probes_.deadline() : std::nullopt;
}

}  // namespace ordeal
