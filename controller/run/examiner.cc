#include "controller/run/examiner.h"

#include "common/check.h"
#include "controller/plan/system_kind.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// Its parts look at the time this often, and whenever the run has a step. Far below the shortest step of a
/// probe.
constexpr Duration kTick = milliseconds(10);
constexpr Duration kAskAgainAfter = milliseconds(100);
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
      nodes_(plan),
      part_(plan, workload, clients_, nodes_, tally),
      visits_(part_, rng.split("visits")),
      recovery_(part_, recorder, rng.split("probes")),
      read_back_(part_, rng.split("read-back")),
      damage_reads_(part_),
      health_(plan, in_charge_, recorder, tally) {}

void Examiner::enter(Stage next) {
  ORDEAL_CHECK(next > stage_);
  stage_ = next;
}

void Examiner::load_invoked(const Op& invoke, MonotonicTime now) {
  if (!in_charge_) return;
  load_sent_[invoke.process] = {invoke.node, now};
  recovery_.requested(invoke, now);
}

void Examiner::load_completed(Op invoke, const Op& completion, MonotonicTime now, RunOutput& output) {
  const auto [node, sent] = load_sent_.at(invoke.process);
  load_sent_.erase(invoke.process);
  invoke.node = node;
  nodes_.completed(completion, kNoNode);
  recovery_.load_completed(invoke, completion, sent, now, output);
}

void Examiner::recorded(const Op& event) {
  if (!in_charge_) return;
  read_back_.recorded(event);
  damage_reads_.recorded(event);
}

void Examiner::ended(ClientPool::Ended ended, MonotonicTime now, RunOutput& output) {
  clients_.ended(std::move(ended));
  take_replies(now, output);
}

void Examiner::take_replies(MonotonicTime now, RunOutput& output) {
  using Purpose = ExaminerClients::Purpose;
  for (const ExaminerClients::Reply& reply : clients_.take_replies()) {
    const auto& [request, completion] = reply;
    nodes_.completed(completion, request.node);
    if (stage_ == Stage::kStarting) {
      ask_again_[request.node] = now + kAskAgainAfter;
      if (completion.type != OpType::kOk) refusal_ = completion.error;
      if (completion.type == OpType::kOk && !first_served_) first_served_ = now;
      continue;
    }
    if (request.purpose == Purpose::kDrawn) workload_.completed(request.op, completion);
    if (request.purpose == Purpose::kDamage) damage_reads_.replied(reply, now);
    if (stage_ == Stage::kFinalReads) read_back_.replied(reply, now);
    recovery_.replied(reply, now, output);
  }
}

/// Requires: somebody has served.
bool Examiner::is_ready(NodeId node, MonotonicTime now) const {
  const EntryNodes::Node& shown = nodes_.at(node);
  if (shown.answers || nodes_.is_passive(node)) return true;
  const bool had_time = now >= *first_served_ + kServesSoon;
  if (!nodes_.must_be_alive(node)) return had_time || shown.stand_in == kNoNode;
  const bool will_not_serve = !shown.is_entry || shown.stand_in != kNoNode || !nodes_.can_ask_one_node();
  return shown.reports_role && (will_not_serve || had_time);
}

std::string Examiner::waiting_note(const std::vector<NodeId>& awaited) const {
  std::string note = fmt::format("waiting for {} to serve or report a role, for at most {}",
                                 name_nodes(awaited), to_text(plan_.system.start_timeout));
  if (!system_kind(plan_).has_folder) return note;
  return fmt::format("{}. A node that never does makes the run vacuous. If that is normal, {}", note,
                     passive_advice(awaited));
}

bool Examiner::run_starting(Now now, bool may_serve, MonotonicTime limit, RunOutput& output) {
  if (stage_ != Stage::kStarting) return true;
  std::vector<NodeId> awaited;
  for (const auto& [node, shown] : nodes_.all()) {
    if (!first_served_ || !is_ready(node, now.monotonic)) awaited.push_back(node);
  }
  if (first_served_ && (awaited.empty() || now.monotonic >= limit)) {
    if (!awaited.empty()) {
      tally_.leave_unchecked(
          "late-nodes", fmt::format("the whole cluster from the start, because the load began without {}",
                                    name_nodes(awaited)));
    }
    enter(Stage::kLoad);
    return true;
  }
  if (first_served_ && now.monotonic > *first_served_ + kServesSoon && !std::exchange(told_wait_, true))
    output.notes.push_back(waiting_note(awaited));
  for (const NodeId node : awaited) {
    if (!may_serve || !nodes_.at(node).is_entry || clients_.count_open(node) > 0) continue;
    if (now.monotonic < ask_again_[node]) continue;
    clients_.send({workload_.probe(), node, ExaminerClients::Purpose::kProbe, examiner_timeout(plan_)}, now,
                  output);
  }
  take_replies(now.monotonic, output);
  return false;
}

void Examiner::watch(Now now, bool no_fault, RunOutput& output) {
  if (stage_ != Stage::kDone) health_.run_due(now.monotonic, no_fault, output);
  if (!in_charge_ || stage_ != Stage::kLoad) return;
  if (!no_fault) nodes_.fault_active();
  recovery_.follow_faults(!no_fault, now.monotonic, output);
  recovery_.run_due(now, output);
  visits_.send_due(now, output);
  for (const NodeId node : nodes_.entries()) {
    // Its excuse ends with its first answer, for which the load may never ask.
    if (!no_fault || !nodes_.at(node).has_stopped() || now.monotonic < ask_again_[node]) continue;
    ask_again_[node] = now.monotonic + kServesSoon / 4;
    clients_.send({workload_.probe(), node, ExaminerClients::Purpose::kProbe, kServesSoon / 2}, now, output);
  }
  take_replies(now.monotonic, output);
}

bool Examiner::serves_as_before() const {
  const auto is_back = [&](const auto& each) {
    const auto& [node, shown] = each;
    return !shown.was_alive || !nodes_.must_be_alive(node) || nodes_.is_excused(node) ||
           nodes_.is_alive(node);
  };
  return !in_charge_ || (std::ranges::all_of(nodes_.all(), is_back) && recovery_.serves_as_before());
}

void Examiner::load_ended() {
  if (in_charge_ && stage_ == Stage::kLoad) visits_.stop();
}

std::vector<NodeId> Examiner::read_damage(const std::vector<NodeId>& flipped, Now now, bool hurried,
                                          RunOutput& output) {
  std::vector<NodeId> over;
  for (const NodeId node : flipped)
    nodes_.all().contains(node) ? damage_reads_.begin(node, now.monotonic) : over.push_back(node);
  for (const NodeId node : damage_reads_.run_due(now, hurried || stage_ > Stage::kLoad, output))
    over.push_back(node);
  take_replies(now.monotonic, output);
  return over;
}

void Examiner::begin_recovery(bool thorough, MonotonicTime now, RunOutput& output) {
  enter(Stage::kRecovery);
  thorough_ = thorough;
  nodes_.healed();
  recovery_.begin_after_heal(in_charge_, thorough, now, output);
}

bool Examiner::run_recovery(Now now, RunOutput& output) {
  ORDEAL_CHECK(stage_ == Stage::kRecovery || stage_ == Stage::kLastRound);
  const bool is_over = recovery_.run_due(now, output);
  take_replies(now.monotonic, output);
  return is_over;
}

bool Examiner::run_final_reads(Now now, bool changes_open, RunOutput& output) {
  if (stage_ != Stage::kHealth) {
    if (!run_last_requests(now, changes_open, output)) return false;
    enter(Stage::kHealth);
    const auto is_excused = [&](const auto& each) { return nodes_.is_excused(each.first); };
    if (thorough_ && tally_.blames().empty())
      health_.begin_probe(std::ranges::any_of(nodes_.all(), is_excused), now.monotonic, output);
  }
  return !health_.is_probing();
}

bool Examiner::run_last_requests(Now now, bool changes_open, RunOutput& output) {
  if (stage_ == Stage::kRecovery) {
    enter(Stage::kFinalReads);
    thorough_ = thorough_ && recovery_.recovered() && tally_.blames().empty();
    recovery_.begin_final_reads(now.monotonic, output);
    read_back_.begin(now.monotonic, recovery_.recovered(), thorough_);
  }
  if (stage_ == Stage::kFinalReads) {
    const std::uint64_t reads_before = tally_.final_reads().invoked;
    const bool is_read = read_back_.run_due(now, changes_open, output);
    if (tally_.final_reads().invoked > reads_before) recovery_.requested(workload_.probe(), now.monotonic);
    if (!is_read) recovery_.run_due(now, output);
    take_replies(now.monotonic, output);
    if (!is_read) return false;
    read_back_.conclude();
    if (!thorough_ || !examiner_watches_load(plan_)) return true;
    enter(Stage::kLastRound);
    clients_.stop_recording();
    recovery_.begin_last_round(now.monotonic, output);
  }
  if (!run_recovery(now, output)) return false;
  if (nodes_.had_faults() && tally_.blames().empty()) recovery_.name_refusing_nodes();
  return true;
}

void Examiner::stop(MonotonicTime now, RunOutput& output) {
  enter(Stage::kDone);
  clients_.abandon(output);
  recovery_.stop(now, output);
  health_.stop(now, output);
}

std::optional<MonotonicTime> Examiner::next_due(MonotonicTime now) const {
  return in_charge_ || recovery_.has_doubts() ? std::optional(now + kTick) : std::nullopt;
}

std::optional<MonotonicTime> Examiner::deadline(MonotonicTime now) const {
  if (stage_ == Stage::kFinalReads) return read_back_.deadline();
  if (stage_ != Stage::kRecovery) return std::nullopt;
  return std::max(now, nodes_.starting_until(now).value_or(recovery_.stage_began()) + plan_.expect_recovery);
}

}  // namespace ordeal
