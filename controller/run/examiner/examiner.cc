#include "controller/run/examiner/examiner.h"

#include "common/check.h"
#include "controller/plan/limit_rules.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"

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
                   Recorder& recorder, Tally& tally, FaultRunner& faults, ExaminerClients::Record record,
                   const Rng& rng)
    : plan_(plan),
      in_charge_(hosting != ClientHosting::kSimulated && system_kind(plan).takes_extra_requests),
      workload_(workload),
      tally_(tally),
      faults_(faults),
      recorder_(recorder),
      clients_(pool, record),
      nodes_(plan),
      part_(plan, workload, clients_, nodes_, tally),
      visits_(part_, rng.split("visits")),
      recovery_(part_, recorder, rng.split("probes")),
      read_back_(part_, rng.split("read-back")),
      damage_reads_(part_),
      health_(plan, in_charge_, recorder, tally),
      baseline_(part_, recorder, rng.split("baseline")),
      share_(part_, baseline_, recorder, rng.split("shares")),
      disk_restarts_(part_, faults, recorder),
      cold_(part_, pool, faults, recorder),
      quiescence_(part_),
      backlog_(plan, recorder),
      round_reads_(part_, rng.split("round-reads")),
      invariant_(part_, pool, recorder) {
  if (plays_races(plan)) {
    auto races = std::make_unique<RaceRounds>(
        part_, RaceRounds::Parts{pool, recorder, faults, health_, invariant_, std::move(record)});
    races_ = races.get();
    commands_ = std::move(races);
  } else if (uses_commands(plan)) {
    commands_ = counts_marks(plan)
                    ? make_mark_counts(part_, pool, recorder, faults, health_.learned().connections)
                    : make_test_runs(part_, pool, recorder);
  }
}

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
  if (completion.type == OpType::kInfo && reads_cold()) warm_.doubt(invoke);
  recovery_.load_completed(invoke, completion, sent, now, output);
  count(invoke, completion, sent, now, /*of_load=*/true);
}

void Examiner::count(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now,
                     bool of_load) {
  if (!system_kind(plan_).has_client_programs || std::ranges::count(nodes_.entries(), invoke.node) == 0)
    return;
  // A retry hides a refusal, which the examiner's own requests would meet.
  Op first_attempt = completion;
  if (completion.attempt > 1U) first_attempt.type = OpType::kInfo;
  baseline_.completed(invoke, first_attempt, of_load && !(completion.attempt > 1U && is_answer(completion)));
  share_.completed(invoke, first_attempt, sent, now);
}

void Examiner::recorded(const Op& event) {
  if (!in_charge_) return;
  read_back_.recorded(event);
  damage_reads_.recorded(event);
  disk_restarts_.recorded(event);
  backlog_.recorded(event);
  round_reads_.recorded(event);
  if (commands_) commands_->recorded(event);
}

void Examiner::ended(ClientPool::Ended ended, MonotonicTime now, RunOutput& output) {
  if (invariant_.owns(ended.slot)) return invariant_.ended(std::move(ended));
  if (cold_.owns(ended.slot)) return cold_.ended(std::move(ended));
  if (!clients_.owns(ended.slot)) return commands_->ended(std::move(ended));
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
    // The history no longer gets these requests.
    if (commands_ && stage_ >= Stage::kLastRound) commands_->follow_denials(completion);
    if (request.purpose == Purpose::kDrawn) workload_.completed(request.op, completion);
    if (request.purpose == Purpose::kDamage) damage_reads_.replied(reply, now);
    if (stage_ >= Stage::kFinalReads && stage_ <= Stage::kSecondReads) {
      read_back_.replied(reply, now);
      disk_restarts_.replied(reply, now);
    }
    if (reads_cold()) keep_for_cold_reads(reply);
    quiescence_.replied(reply);
    round_reads_.replied(reply);
    // The probe's key may be served while those of the load are not.
    const bool is_like_load = request.purpose == Purpose::kProbe
                                  ? has_own_workload(plan_) || nodes_.stands_apart(request.node)
                                  : request.purpose == Purpose::kDrawn;
    if (is_like_load) count(request.op, completion, request.sent, now, /*of_load=*/false);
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

bool Examiner::run_baseline(Now now, RunOutput& output) {
  if (!in_charge_) return true;
  const bool is_known = health_.run_starting(now.monotonic, output) &&
                        (!commands_ || commands_->run_starting(now, output)) &&
                        quiescence_.run_starting(now, output) && baseline_.run_starting(now, output) &&
                        (has_given_up() || invariant_.run_starting(now, output));
  take_replies(now.monotonic, output);
  return is_known;
}

void Examiner::watch(Now now, bool no_fault, RunOutput& output) {
  if (stage_ >= Stage::kColdReads) return;
  if (first_start_ == Duration()) first_start_ = recorder_.since_start(now.monotonic);
  health_.run_due(now.monotonic, no_fault, output);
  if (!in_charge_) return;
  if (!std::exchange(fault_active_, !no_fault) && !no_fault) nodes_.fault_began();
  if (commands_ && stage_ <= Stage::kRecovery) commands_->watch(now, no_fault, output);
  if (commands_ && (stage_ == Stage::kLastRound || stage_ == Stage::kShares))
    commands_->keep_login(now, output);
  if (races_ != nullptr && stage_ == Stage::kLoad) return;  // Any other request would disturb a play.
  if (plan_.system.has_check && stage_ <= Stage::kRecovery) watch_invariant(now, no_fault, output);
  if (stage_ == Stage::kLoad ? !no_fault : faults_.is_restarting()) {
    baseline_.conclude(now.monotonic, output);
    nodes_.fault_active();
    share_.fault_active(now.monotonic);
  }
  if (stage_ != Stage::kLoad && faults_.is_restarting()) recovery_.restart_doubts(now.monotonic, output);
  if (stage_ != Stage::kLoad) return;
  recovery_.follow_faults(!no_fault, now.monotonic, output);
  recovery_.run_due(now, output);
  if (!invariant_.holds_load()) visits_.send_due(now, output);
  round_reads_.send_due(now, output);
  for (const NodeId node : nodes_.entries()) {
    // Its excuse ends with its first answer, for which the load may never ask.
    if (!no_fault || !nodes_.at(node).has_stopped() || now.monotonic < ask_again_[node]) continue;
    ask_again_[node] = now.monotonic + kServesSoon / 4;
    clients_.send({workload_.probe(), node, ExaminerClients::Purpose::kProbe, kServesSoon / 2}, now, output);
  }
  take_replies(now.monotonic, output);
}

void Examiner::watch_invariant(Now now, bool no_fault, RunOutput& output) {
  const bool in_rounds = plan_.random_faults && plan_.random_faults->in_rounds;
  if (!in_rounds && no_fault && stage_ == Stage::kLoad && invariant_.is_due() && serves_as_before() &&
      (!commands_ || commands_->progress() != CommandWatch::Progress::kOpen))
    invariant_.run_after_heal(now.monotonic);
  const bool is_idle = load_sent_.empty() && clients_.is_idle() && (!commands_ || commands_->is_idle());
  invariant_.watch(now, no_fault, is_idle, output);
  if (commands_) commands_->set_resting(invariant_.holds_load());
}

bool Examiner::nodes_are_back() const {
  const auto is_back = [&](const auto& each) {
    const auto& [node, shown] = each;
    return !shown.was_alive || !nodes_.must_be_alive(node) || nodes_.is_excused(node) ||
           nodes_.is_alive(node);
  };
  return std::ranges::all_of(nodes_.all(), is_back);
}

bool Examiner::serves_as_before() const {
  return !in_charge_ || (nodes_are_back() && recovery_.serves_as_before());
}

CommandWatch::Progress Examiner::judge_round() const {
  using Progress = CommandWatch::Progress;
  if (invariant_.is_due()) return Progress::kOpen;
  if (commands_)
    return counts_marks(plan_) && judges_written_rounds(plan_) ? commands_->progress() : Progress::kSettled;
  if (!round_reads_.is_over()) return Progress::kOpen;
  return round_reads_.saw_wrong_set() ? Progress::kFailed : Progress::kSettled;
}

void Examiner::ask_absent_nodes(Now now, RunOutput& output) {
  for (const NodeId node : nodes_.entries()) {
    if (nodes_.is_alive(node) || !nodes_.must_be_alive(node) || now.monotonic < ask_again_[node] ||
        clients_.count_open(node) > 0)
      continue;
    ask_again_[node] = now.monotonic + kAskAgainAfter;
    clients_.send({workload_.probe(), node, ExaminerClients::Purpose::kProbe, examiner_timeout(plan_)}, now,
                  output);
  }
}

/// Otherwise a loss in them could come from any later round.
void Examiner::read_unread_sets(Now now, RunOutput& output) {
  for (const Value& key : std::set(backlog_.unread())) {
    const auto node = std::ranges::find_if(nodes_.entries(), [&](NodeId each) {
      return nodes_.at(each).has_load && nodes_.at(each).served &&
             clients_.count_open(each) < ExaminerClients::kPerNodeMax;
    });
    if (node == nodes_.entries().end()) return;
    clients_.send(
        {make_op({}, "read", key), *node, ExaminerClients::Purpose::kUnread, examiner_timeout(plan_)}, now,
        output);
  }
}

void Examiner::probe_health(MonotonicTime now, RunOutput& output) {
  const auto is_excused = [&](const auto& each) { return nodes_.is_excused(each.first); };
  health_.begin_probe(std::ranges::any_of(nodes_.all(), is_excused), now, output);
}

void Examiner::begin_round_recovery(MonotonicTime now) {
  ORDEAL_CHECK(stage_ == Stage::kLoad);
  last_well_ = now;
  first_well_.reset();
  backlog_.healed(now);
  asked_twice_ = health_asked_ = false;
}

void Examiner::look_again(MonotonicTime now) {
  last_well_ = now;
  if (commands_ && commands_->progress() == CommandWatch::Progress::kFailed) commands_->begin_recovery(now);
  if (share_.has_failed()) share_.fault_active(now);
  if (health_.last_probe_failed() && !health_.is_probing()) health_asked_ = false;
}

void Examiner::postpone_limits(MonotonicTime outage_began, MonotonicTime until) {
  nodes_.postpone_limits(outage_began, until);
  health_.postpone_limits(until);
}

bool Examiner::has_crash() const {
  return std::ranges::any_of(nodes_.all(), [&](const auto& each) {
    return faults_.has_crashed(each.first) && !nodes_.is_excused(each.first);
  });
}

Examiner::RoundRecovery Examiner::run_round_recovery(Now now, MonotonicTime not_before, RunOutput& output) {
  const MonotonicTime at = now.monotonic;
  // Probes that began within a step of each other all get beyond the limit, so the verdict can name the
  // widest outage.
  if (recovery_.longest_probe(at) > plan_.expect_recovery + seconds(1) || has_crash())
    return RoundRecovery::kFailed;
  ask_absent_nodes(now, output);
  const bool serves = backlog_.is_cleared(at, output) && recovery_.is_settled() && nodes_are_back();
  if (serves || nodes_.starting_until(at)) last_well_ = at;
  if (!serves && !share_.is_running()) {
    const bool is_overdue = at > last_well_ + plan_.expect_recovery + kServesSoon;
    return is_overdue && recovery_.longest_probe(at) == Duration() ? RoundRecovery::kUnproven
                                                                   : RoundRecovery::kOpen;
  }
  using Progress = CommandWatch::Progress;
  if (commands_ && commands_->progress() != Progress::kSettled)
    return commands_->progress() == Progress::kOpen ? RoundRecovery::kOpen : RoundRecovery::kFailed;
  // A heal may cause an outage of its own a moment later, as when a node that rejoins forces an election.
  constexpr Duration kSecondLookAfter = seconds(1);
  first_well_ = first_well_.value_or(at);
  // The next fault must not be blamed for what the metrics show of this recovery.
  if (at < std::max(not_before, *first_well_ + std::max(kSecondLookAfter, metrics_delay(plan_))))
    return RoundRecovery::kOpen;
  if (!std::exchange(asked_twice_, true)) {
    recovery_.doubt_all(at);
    read_unread_sets(now, output);
    return RoundRecovery::kOpen;
  }
  if (!health_asked_ && !share_.run_due(now, output)) return RoundRecovery::kOpen;
  if (share_.is_doubtful()) return share_.has_failed() ? RoundRecovery::kFailed : RoundRecovery::kUnproven;
  if (!std::exchange(health_asked_, true)) probe_health(at, output);
  if (health_.is_probing() || !serves) return RoundRecovery::kOpen;
  if (health_.last_probe_failed()) return RoundRecovery::kFailed;
  if (health_.awaits_exit(at)) return RoundRecovery::kOpen;
  return invariant_.run_after_heal(at) ? RoundRecovery::kRecovered : RoundRecovery::kOpen;
}

void Examiner::load_ended(MonotonicTime now, RunOutput& output) {
  if (races_ != nullptr) races_->load_ended();
  health_.stop(now, output);
  share_.stop();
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
  if (stage_ < Stage::kHealth) {
    const bool is_over = run_last_requests(now, changes_open, output);
    take_replies(now.monotonic, output);
    if (!is_over || faults_.is_restarting()) return false;
    enter(Stage::kHealth);
    if (thorough_ && tally_.blames().empty()) probe_health(now.monotonic, output);
  }
  if (health_.is_probing()) return false;
  if (stage_ == Stage::kHealth) begin_cold_reads(now.monotonic);
  return cold_.run_due(now, output);
}

bool Examiner::reads_cold() const {
  const bool drains_its_data = plan_.workload.name == "queue";
  return system_kind(plan_).has_client_programs && !drains_its_data && !uses_locks(plan_) &&
         !has_own_workload(plan_) && !workload_.follows_clients();
}

void Examiner::keep_for_cold_reads(const ExaminerClients::Reply& reply) {
  const auto& [request, completion] = reply;
  if (request.purpose == ExaminerClients::Purpose::kFinal && completion.type == OpType::kOk)
    warm_.read(request.op, request.node, completion.value);
  if (completion.type == OpType::kInfo || (stage_ >= Stage::kLastRound && completion.type == OpType::kOk))
    warm_.doubt(request.op);
}

/// They come last, because a restart would cure what the other checks look for.
void Examiner::begin_cold_reads(MonotonicTime now) {
  enter(Stage::kColdReads);
  if (!thorough_ || !tally_.blames().empty() || health_.last_probe_failed() || share_.is_doubtful() ||
      disk_restarts_.has_lost_old_writes() || nodes_.has_loss_apart_from_start(now) ||
      faults_.count_crashed() > 0)
    return;
  for (const Op& open : clients_.open_requests()) warm_.doubt(open);
  std::vector<NodeId> nodes = cold_.suspects();
  std::erase_if(nodes, [&](NodeId node) { return health_.has_finished(node); });
  // A workload without final reads has said so, and commands choose their own sample.
  const bool has_read_data =
      system_kind(plan_).has_client_programs && !commands_ && tally_.recovered() && !plan_.control;
  const auto is_excused = [&](const auto& each) { return nodes_.is_excused(each.first); };
  if (has_read_data && std::ranges::any_of(nodes_.all(), is_excused)) {
    tally_.leave_unchecked("cold-reads",
                           "whether a node's memory hides a loss, because no node is restarted after "
                           "damaged files or a permanent fault");
  }
  if (nodes.empty()) return;
  if (has_read_data && !reads_cold()) {
    tally_.leave_unchecked("cold-reads",
                           fmt::format("whether the memory of {} hides a loss, because Ordeal cannot repeat "
                                       "this workload's final reads",
                                       name_nodes(nodes)));
  }
  cold_.begin(commands_ ? commands_->cold_sample() : warm_.sample(), std::move(nodes), now);
}

bool Examiner::run_reads(Now now, bool changes_open, RunOutput& output) {
  const std::uint64_t reads_before = tally_.final_reads().invoked;
  const bool is_read = read_back_.run_due(now, changes_open, output);
  if (tally_.final_reads().invoked > reads_before) recovery_.requested(workload_.probe(), now.monotonic);
  if (!is_read) recovery_.run_due(now, output);
  take_replies(now.monotonic, output);
  if (is_read) read_back_.conclude();
  return is_read;
}

bool Examiner::run_last_requests(Now now, bool changes_open, RunOutput& output) {
  if (stage_ == Stage::kRecovery) {
    if (recovery_.recovered() && !quiescence_.run_due(now, output)) return false;
    if (recovery_.recovered() && commands_ && !commands_->run_final(now.monotonic)) return false;
    if (recovery_.recovered() && !invariant_.run_final(now.monotonic)) return false;
    enter(Stage::kFinalReads);
    thorough_ = thorough_ && recovery_.recovered() && tally_.blames().empty();
    recovery_.begin_final_reads(now.monotonic, output);
    read_back_.begin(now.monotonic, recovery_.recovered(), thorough_);
    // On a busy machine, only this wait shows that an upgrade is to blame.
    if (faults_.upgrades() > 0 && !recovery_.recovered())
      read_back_.wait_until(now.monotonic + plan_.expect_recovery * 2 + first_start_ * 3);
  }
  if (stage_ == Stage::kFinalReads) {
    if (!run_reads(now, changes_open, output)) return false;
    enter(Stage::kDiskRestarts);
  }
  if (!thorough_ || !examiner_watches_load(plan_)) return true;
  if (stage_ == Stage::kDiskRestarts) {
    if (tally_.blames().empty() && !disk_restarts_.run_due(now, nodes_are_back(), output)) {
      if (faults_.quiet()) ask_absent_nodes(now, output);
      return false;
    }
    enter(Stage::kSecondReads);
    if (disk_restarts_.needs_final_reads()) read_back_.repeat(now.monotonic);
  }
  if (stage_ == Stage::kSecondReads) {
    // A node that did not start again has its verdict.
    if (disk_restarts_.needs_final_reads() && faults_.count_crashed() > 0) return true;
    if (disk_restarts_.needs_final_reads() && !run_reads(now, changes_open, output)) return false;
    disk_restarts_.conclude(now.monotonic, output);
    enter(Stage::kLastRound);
    clients_.stop_recording();
    recovery_.begin_last_round(now.monotonic, output);
  }
  if (stage_ == Stage::kLastRound) {
    if (!run_recovery(now, output)) return false;
    if (nodes_.had_faults() && tally_.blames().empty()) recovery_.name_refusing_nodes();
    enter(Stage::kShares);
  }
  return !tally_.blames().empty() || share_.run_due(now, output);
}

void Examiner::stop(MonotonicTime now, RunOutput& output) {
  enter(Stage::kDone);
  clients_.abandon(output);
  if (commands_) commands_->stop(output);
  invariant_.stop(output);
  cold_.stop(output);
  recovery_.stop(now, output);
  health_.stop(now, output);
}

std::optional<MonotonicTime> Examiner::next_due(MonotonicTime now) const {
  return in_charge_ || recovery_.has_doubts() ? std::optional(now + kTick) : std::nullopt;
}

std::optional<MonotonicTime> Examiner::deadline(MonotonicTime now) const {
  if (stage_ == Stage::kFinalReads || stage_ == Stage::kSecondReads) return read_back_.deadline();
  if (stage_ != Stage::kRecovery) return std::nullopt;
  return std::max(now, nodes_.starting_until(now).value_or(recovery_.stage_began()) + plan_.expect_recovery);
}

}  // namespace ordeal
