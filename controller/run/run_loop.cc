#include "controller/run/run_loop.h"

#include "checkers/final_reads.h"
#include "checkers/simple/stall_times.h"
#include "common/op_errors.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/round_choice.h"
#include "controller/plan/round_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/parts.h"
#include "controller/run/run_state.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr Duration kFaultsGoneTimeout = seconds(45);  ///< above the time-out of one request
/// With its last command, that is still below the limit above.
constexpr Duration kLastChangeTimeout = seconds(30);
constexpr Duration kLostNodeHealTimeout = seconds(3);
/// So that not every final read meets an election. Who needs longer is asked by them: what is in the history
/// counts.
constexpr Duration kSettleTimeout = seconds(2);
constexpr Duration kHeartbeat = seconds(1);
constexpr Duration kLateMax = seconds(1);  ///< of an open loop, before it is worth a note

Duration start_limit(const Plan& plan) {
  // If the time is spent already, one more operation shows what clients are told.
  if (plan.system.start_timed_out)
    return std::min(plan.system.start_timeout, plan.client.operation_timeout + seconds(2));
  return plan.system.start_timeout;
}

/// The nodes of an external system that `input` may bring back. They do not report their restarts, so the
/// verified heal of the fault that ended them stands in for that.
std::vector<NodeId> nodes_awaiting_restart(const Plan& plan, const FaultRunner& faults,
                                           const RunInput& input) {
  std::vector<NodeId> nodes;
  const auto* result = std::get_if<EnvironmentResult>(&input);
  if (result == nullptr || result->outcome != EnvironmentOutcome::kVerified ||
      !system_kind(plan).has_client_programs)
    return nodes;
  for (std::uint32_t n = 1; n <= plan.nodes; ++n) {
    if (faults.may_have_killed(NodeId(n))) nodes.emplace_back(n);
  }
  return nodes;
}

}  // namespace

// --- Construction -----------------------------------------------------------------------------------------

RunLoop::State::State(Plan the_plan, std::uint64_t seed, std::unique_ptr<Workload> the_workload,
                      ClientFactory make_client, MonotonicTime at, ClientHosting hosting)
    : plan(std::move(the_plan)),
      powers(powers_of(plan)),
      rng(seed),
      workload(std::move(the_workload)),
      now{at, WallTime()},
      phase_start(at),
      recorder(at),
      clients(plan, make_client, rng, hosting),
      readiness(clients, plan, *workload),
      cluster(plan.nodes),
      agreement(plan.nodes, at),
      faults(plan, system_kind(plan).has_client_programs, rng.split("faults"), recorder, clients.faults()),
      standing(plan.standing_faults, faults),
      arrivals(plan.load, at, rng.split("arrivals")),
      answers(plan, *workload),
      examiner(
          plan, hosting, *workload, clients, recorder, tally, faults,
          [this](Op event, bool final) {
            event.type == OpType::kInvoke ? tally.invoked(event, final) : tally.completed(event, final);
            if (event.type != OpType::kInvoke) starved = false;
            record(std::move(event));
          },
          rng),
      rounds(plan, faults, examiner, tally, recorder),
      workload_rng(rng.split("workload")) {
  ORDEAL_CHECK(workload != nullptr);
  ORDEAL_CHECK(check_plan(plan).ok());
  for (std::uint32_t i = 0; i < plan.load.concurrency; ++i) add_client();
  readiness.reset(at);
  if (plan.random_faults && plan.random_faults->in_rounds)
    random_rounds.emplace(plan, faults, examiner, tally, recorder, rng);
  // From the start, because the baseline may write before the load.
  if (auto checker = workload->live_checker(); checker.ok() && !plan.system.promises_other())
    live = *std::move(checker);
  if (const std::vector<NodeId> twins = twins_of(plan); !twins.empty())
    tally.leave_unchecked(
        "twins", fmt::format("the answers and the data of {}, because twins lie", name_nodes(twins)));
}

void RunLoop::State::add_client() {
  const auto number = static_cast<std::int64_t>(load_slots.size());
  const Slot slot = clients.add(ProcessId(number));
  load_slots.push_back(slot);
  last_growth = now.monotonic;
  idle.push_back(slot);
}

// --- What the driver tells --------------------------------------------------------------------------------

void RunLoop::State::on(const NodeObservation& observation) {
  if (observation.reachable) faults.seen_running(observation.node);
  examiner.nodes().observe(observation);
  examiner.round_reads().observe(observation);
  if (powers.merges) agreement.observe(now.monotonic, observation);
  if (auto note = cluster.observe(observation)) output->steps.push_back(std::move(*note));
}

void RunLoop::State::on(const Trouble& trouble) {
  std::string what = fmt::format("{}: {}", node_name(trouble.node), trouble.what);
  tally.blame("environment-failed", what);
  output->notes.push_back(std::move(what));
}

void RunLoop::State::note_stall(Duration length) {
  constexpr Duration kStallMin = milliseconds(100);
  if (length < kStallMin || !load_began || !examiner.is_in_charge()) return;
  length = std::min(length, now.monotonic - std::exchange(last_stall, now.monotonic));
  if (random_rounds) random_rounds->stalled(length, now.monotonic);
  recorder.append(make_op(kNemesisProcess, kStalled, {}, Value::Map{{"ns", length.ns()}}), now.monotonic,
                  *output);
}

/// Once: end the load, heal, read, finish. Again: do not wait for the reads either.
void RunLoop::State::on(const Interrupt&) {
  output->notes.push_back("interrupted");
  if (interrupted && !hurried && phase != RunPhase::kDone)
    tally.blame("interrupted", "interrupted again, before the final reads had ended");
  hurried = hurried || interrupted;
  if (!interrupted) tally.blame("interrupted", fmt::format("interrupted in phase {}", to_text(phase)));
  interrupted = true;
  // Maelstrom's checks count a missing answer against the node, so they must know that nobody waited.
  const bool cuts_a_wait = plan.maelstrom || (in_final_reads() && answers.waits_for_replicas());
  if (hurried && cuts_a_wait && phase != RunPhase::kDone) {
    Op op = make_op(kNemesisProcess, kFinalReadsInterrupted, {});
    recorder.append(std::move(op), now.monotonic, *output);
  }
  if ((phase == RunPhase::kStarting && !standing.began()) || (hurried && in_final_reads())) {
    begin_done();
  } else if (phase == RunPhase::kStarting || phase == RunPhase::kLoad) {
    begin_healing();
  }
}

// --- The phases -------------------------------------------------------------------------------------------

bool RunLoop::State::run_phase() {
  switch (phase) {
    case RunPhase::kStarting:
      return run_starting();
    case RunPhase::kLoad:
      return run_load();
    case RunPhase::kHealing:
      return run_healing();
    case RunPhase::kConverging:
      return run_converging();
    case RunPhase::kFinalReads:
      return run_final_reads();
    case RunPhase::kDone:
      return false;
  }
  return false;
}

void RunLoop::State::enter(RunPhase next) {
  past_phases.push_back({phase, recorder.since_start(phase_start), recorder.since_start(now.monotonic)});
  phase = next;
  phase_start = now.monotonic;
}

bool RunLoop::State::is_ready() {
  if (examiner.is_in_charge())
    return examiner.run_starting(now, may_serve(), phase_start + start_limit(plan), *output);
  readiness.run_due(now, may_serve(), *output);
  return readiness.ready();
}

bool RunLoop::State::run_starting() {
  if (has_lost_node) return begin_done(), true;
  if (is_ready()) {
    if (!examiner.run_baseline(now, *output)) return false;
    if (examiner.has_given_up()) return begin_done(), true;
    if (!run_first_views()) return false;
    if (first_views && first_views->outcome != EnvironmentOutcome::kVerified) return begin_done(), true;
    if (!standing.run_due(now.monotonic, cluster.view(), *output)) return false;
    if (!standing.failure()) return begin_load(), true;
    tally.blame(
        "standing-fault-failed",
        "the load did not begin, because a standing fault did not take effect: " + *standing.failure());
    begin_healing();
    return true;
  }
  if (now.monotonic < phase_start + start_limit(plan)) return false;
  const std::string leads = cluster.leader() == kNoNode
                                ? ""
                                : fmt::format(", although {} is the leader", node_name(cluster.leader()));
  const std::string& refusal = examiner.is_in_charge() ? examiner.refusal() : readiness.refusal();
  tally.blame("not-ready",
              may_serve()
                  ? fmt::format("no operation was answered within {}{}{}", to_text(plan.system.start_timeout),
                                leads, refusal.empty() ? "" : ". The last error was: " + refusal)
                  : fmt::format("no leader within {}", to_text(plan.system.start_timeout)));
  begin_done();
  return true;
}

void RunLoop::State::begin_load() {
  enter(RunPhase::kLoad);
  load_start = now.monotonic;
  load_began = output->load_began = true;
  std::optional<RandomFaults> random = random_rounds ? std::nullopt : plan.random_faults;
  if (const Checkup& seen = examiner.health().learned(); random) {
    random->deck = chosen_deck(plan, seen.running, seen.connections);
    if (random->deck.empty() && has_choice(plan)) random.reset();
  }
  FaultSchedule schedule(std::move(random), plan.fault_events, plan.time_limit, plan.nodes,
                         rng.split("schedule"));
  faults.begin(std::move(schedule), load_start);
  arrivals = Arrivals(plan.load, load_start, rng.split("arrivals"));
  output->notes.push_back("load begins");
  auto checker = workload->live_checker();
  if (plan.system.promises_other() && !uses_commands(plan)) {
    output->steps.push_back("no live checking, because the system only guarantees " + plan.system.level);
  } else if (!checker.ok()) {
    output->steps.push_back("no live checking: " + checker.error().message);
  }
}

bool RunLoop::State::stops_at_crash() const {
  return plan.stop_at_violation && had_crash && examiner.is_in_charge();
}

/// In a round, a trigger skips only that round's time.
MonotonicTime RunLoop::State::load_limit() const {
  return load_start + longest_load(plan) - (rounds.empty() ? faults.skipped() : Duration());
}

Duration RunLoop::State::load_left() const {
  const Duration most = std::max(load_limit() - now.monotonic, Duration());
  const std::optional<Duration> guess =
      random_rounds ? random_rounds->time_left(now.monotonic) : rounds.time_left(now.monotonic);
  return std::min(most, guess.value_or(most));
}

bool RunLoop::State::run_load() {
  if (const RaceRounds* races = examiner.races()) {
    if (!races->is_over() && !stops_at_crash() && !has_lost_node) return false;
    return begin_healing(), true;
  }
  stopped_at_violation = plan.stop_at_violation && violation;
  // A planned change that went on without the load would look harmless.
  const bool is_over = now.monotonic >= load_limit() && !faults.is_changing() &&
                       !(random_rounds && random_rounds->is_overdue());
  const bool ends_control = plan.control && now.monotonic >= load_start + plan.control->length &&
                            tally.total().invoked >= plan.control->operations;
  if (ends_control) recorder.append(make_op(kNemesisProcess, kControlEnded, {}), now.monotonic, *output);
  if (stopped_at_violation || stops_at_crash() || has_lost_node || is_over || ends_control ||
      (random_rounds && !random_rounds->run_due(now, load_start, *output)) ||
      (!rounds.empty() && !rounds.run_due(now.monotonic, load_start, *output))) {
    begin_healing();
    return true;
  }
  faults.run_due(now.monotonic, cluster.view(), *output);
  if (powers.merges) agreement.follow_faults(now.monotonic, faults.quiet());
  if (!hold_load()) dispatch_load();
  return false;
}

void RunLoop::State::begin_healing() {
  enter(RunPhase::kHealing);
  load_end = now.monotonic;
  output->load_ended = load_began;
  examiner.load_ended(now.monotonic, *output);
  if (random_rounds) random_rounds->load_ended();
  if (const Duration late = now.monotonic - arrivals.next();
      load_began && plan.load.open && late > kLateMax) {
    output->notes.push_back(
        fmt::format("the open loop was {} behind its schedule when the load ended", to_text(late)));
  }
  faults.stop(now.monotonic, *output);
  const bool may_be_valid = !interrupted && !violation && !had_crash;
  faults.members().end_by(now.monotonic + (may_be_valid ? kLastChangeTimeout : Duration()));
  if (!stopped_at_violation && !had_crash) rounds.load_ended();
  output->steps.push_back(load_began ? kNoteLoadEnded : "healing");
}

/// First each fault by itself, so that the history says when it was gone; then everything; then until the
/// cluster serves again.
bool RunLoop::State::run_healing() {
  faults.run_due(now.monotonic, cluster.view(), *output);
  // The heal of a lost node never succeeds. Faults that are left end with their leases.
  if (has_lost_node && now.monotonic > phase_start + kLostNodeHealTimeout) return begin_done(), true;
  if (!heal_asked) {
    if (!faults.quiet() && !has_lost_node && now.monotonic < phase_start + kFaultsGoneTimeout) return false;
    heal_asked = true;
    faults.heal_all(now.monotonic, *output);
  }
  if (!faults.heal_verified()) return false;
  if (!recovery_start) {
    recovery_start = now.monotonic;
    readiness.reset(now.monotonic);
    // A symptom may be a known one, and then all the rest must be right.
    const bool may_pass = (!violation && !had_crash) || !plan.system.known.empty();
    const bool may_be_valid = faults.heal_verified() == true && !interrupted && may_pass;
    examiner.begin_recovery(may_be_valid, now.monotonic, *output);
  }
  // The verdict stands, and a cluster without its majority will not recover.
  hurried = hurried || (stops_at_crash() && faults.count_crashed() * 2 >= plan.nodes);
  has_recovered = has_recovered || examiner.run_recovery(now, *output);
  if (!hurried && (!has_recovered || (!examiner.is_in_charge() && !has_settled()))) return false;
  if (!run_last_views()) return false;
  if (!powers.merges) return begin_final_reads(), true;
  enter(RunPhase::kConverging);
  agreement.begin(now.monotonic, *recovery_start, plan.expect_recovery);
  return true;
}

bool RunLoop::State::has_settled() {
  readiness.run_due(now, may_serve(), *output);
  if (!readiness.ready() && now.monotonic < *recovery_start + kSettleTimeout) return false;
  const auto wait = system_kind(plan).wait_before_final_reads;
  // Every client is to make a final read, so each must be free by then.
  return wait == nullptr ||
         (now.monotonic >= *recovery_start + wait(plan) && idle.size() == load_slots.size());
}

bool RunLoop::State::run_converging() {
  if (!hurried && !agreement.is_over(now.monotonic, open_operations() == 0)) return false;
  const bool fair = faults.heal_verified() == true && tally.blames().empty();
  output->notes.push_back(
      agreement.end(now.monotonic, fair ? std::optional(plan.expect_recovery) : std::nullopt));
  return begin_final_reads(), true;
}

std::optional<Duration> RunLoop::State::phase_limit() const {
  // The baseline of commands has limits of its own.
  if (phase == RunPhase::kStarting)
    return standing.began() || uses_commands(plan) ? std::nullopt : std::optional(start_limit(plan));
  if (examiner.is_in_charge() && (in_final_reads() || (recovery_start && !has_recovered))) {
    const std::optional<MonotonicTime> end = examiner.deadline(now.monotonic);
    return end ? std::optional(*end - phase_start) : std::nullopt;
  }
  if (phase == RunPhase::kFinalReads && catch_up_start)
    return *catch_up_start + plan.expect_recovery + kFinalReadsTimeout - phase_start;
  if (phase == RunPhase::kFinalReads) return plan.expect_recovery + kBeyondRecovery;
  if (phase == RunPhase::kConverging) return plan.expect_recovery;
  if (phase != RunPhase::kHealing) return std::nullopt;
  if (recovery_start) return *recovery_start + kSettleTimeout - phase_start;
  return heal_asked ? std::nullopt : std::optional(kFaultsGoneTimeout);
}

void RunLoop::State::begin_final_reads() {
  enter(RunPhase::kFinalReads);
  live.reset();  // They also go to keys that it has forgotten; the checkers judge them a moment later.
}

bool RunLoop::State::run_final_reads() {
  if (hurried) return begin_done(), true;
  if (examiner.is_in_charge()) {
    faults.run_due(now.monotonic, cluster.view(), *output);
    dispatch_closing();
    // A client that rests after a failure may still have its last operation to send, or to repeat.
    const bool may_close = workload->follows_clients() && !resting.empty();
    if (!examiner.run_final_reads(now, may_close || open_operations() > open_final_reads(), *output))
      return false;
    name_stopped_nodes();
    return begin_done(), true;
  }
  const bool in_time = now.monotonic < phase_start + *phase_limit();
  if (in_time && (dispatch_final_reads() || dispatch_repeats() || open_operations() > 0)) return false;
  if (tally.recovered() && system_kind(plan).takes_extra_requests) {
    if (auto reason = answers.unanswered(now.monotonic - plan.expect_recovery))
      tally.blame("keys-unread", *std::move(reason));
  }
  return begin_done(), true;
}

void RunLoop::State::begin_done() {
  enter(RunPhase::kDone);
  abandon_operations();
  examiner.stop(now.monotonic, *output);
}

/// What is still open has no known outcome.
void RunLoop::State::abandon_operations() {
  for (const Slot slot : load_slots) {
    if (!clients.busy(slot)) continue;
    Op op = clients.abandon(slot, *output);
    op.type = OpType::kInfo;
    op.error = kErrorRunEnded;
    tally.completed(op, final_ops.contains(slot));
    record(std::move(op));
  }
}

MonotonicTime RunLoop::State::next_wake() const {
  MonotonicTime soonest = now.monotonic + kHeartbeat;
  const auto consider = [&](std::optional<MonotonicTime> at) {
    if (at) soonest = std::min(soonest, *at);
  };
  consider(clients.next_timer());
  const bool asks_readiness = phase == RunPhase::kStarting || (phase == RunPhase::kHealing && has_recovered);
  if (asks_readiness && !examiner.is_in_charge()) consider(readiness.next_due());
  if (const auto wait = system_kind(plan).wait_before_final_reads; wait != nullptr && recovery_start) {
    if (const MonotonicTime end = *recovery_start + wait(plan); end > now.monotonic) consider(end);
  }
  consider(faults.next_due());
  consider(examiner.next_due(now.monotonic));
  if (phase == RunPhase::kStarting) consider(standing.next_due());
  if (phase == RunPhase::kConverging) consider(agreement.next_due(now.monotonic));
  if (!resting.empty()) consider(resting.front().first);
  if (phase == RunPhase::kLoad && now.monotonic < load_limit()) consider(load_limit());
  if (phase == RunPhase::kLoad && !load_held && !plays_races(plan)) {
    if (const auto* schedule = workload->schedule()) {
      if (next_scheduled < schedule->size()) consider(load_start + (*schedule)[next_scheduled].at);
    } else if (!starved) {
      consider(idle.empty() ? next_growth() : arrivals.next());
    }
  }
  // What is due was done: a time that has passed could only make the driver spin.
  return std::max(soonest, now.monotonic + microseconds(1));
}

// --- The class --------------------------------------------------------------------------------------------

RunLoop::RunLoop(Plan plan, std::uint64_t seed, std::unique_ptr<Workload> workload, ClientFactory make_client,
                 MonotonicTime start, ClientHosting hosting)
    : state_(
          std::make_unique<State>(std::move(plan), seed, std::move(workload), make_client, start, hosting)) {}

RunLoop::~RunLoop() = default;

RunOutput RunLoop::step(Now now, const RunInput& input) {
  RunOutput output;
  State& state = *state_;
  state.output = &output;
  state.now = {std::max(now.monotonic, state.now.monotonic), now.wall};
  if (state.phase != RunPhase::kDone) {
    // The examiner asks for a step every few milliseconds. If that comes late, the nodes may have waited too.
    state.note_stall(state.now.monotonic - state.wake_asked);
    const std::vector<NodeId> awaited = nodes_awaiting_restart(state.plan, state.faults, input);
    std::visit([&](const auto& told) { state.on(told); }, input);
    const auto* trouble = std::get_if<Trouble>(&input);
    state.troubled = trouble != nullptr ? trouble->node : kNoNode;
    for (const NodeId node : awaited) {
      if (state.faults.may_have_killed(node)) continue;
      state.examiner.nodes().restarted(node, state.now.monotonic);
      state.workload->node_restarts();
      state.on(NodeEvent{node, NodeEventKind::kNodeStarted});
    }
    state.fire_due();
    while (state.run_phase()) {
    }
    state.follow_damage();
    state.follow_members();
    if (state.load_began) state.examiner.watch(state.now, state.faults.none_active(), output);
  }
  output.finished = state.phase == RunPhase::kDone;
  output.next_wake = state.wake_asked = state.next_wake();
  state.output = nullptr;
  return output;
}

RunProgress RunLoop::progress() const {
  const State& state = *state_;
  const Tally::Count total = state.tally.total();
  RunProgress progress;
  progress.phase = state.phase;
  progress.in_phase = state.now.monotonic - state.phase_start;
  progress.gives_up = state.phase_limit();
  if (state.load_began) {
    progress.elapsed =
        (state.phase == RunPhase::kLoad ? state.now.monotonic : state.load_end) - state.load_start;
  }
  if (state.phase == RunPhase::kLoad) progress.left = state.load_left();
  progress.invoked = total.invoked;
  progress.ok = total.ok;
  progress.fail = total.fail;
  progress.mismatch = total.mismatch;
  progress.info = total.info;
  progress.open = state.open_operations();
  progress.leader = state.cluster.leader();
  progress.term = state.cluster.term();
  progress.faults_in_force = state.faults.in_force();
  progress.faults_asked = state.faults.counts().asked;
  progress.faults_verified = state.faults.counts().verified;
  progress.faults_healed = state.faults.counts().healed;
  progress.violation = state.violation;
  return progress;
}

RunSummary RunLoop::summary() const {
  const State& state = *state_;
  RunSummary summary;
  summary.progress = progress();
  summary.healed = state.faults.heal_verified() == true;
  if (state.powers.merges) summary.replicas = state.agreement.log();
  summary.stopped_at_violation = state.stopped_at_violation;
  summary.unchecked = state.tally.unchecked();
  summary.rounds = state.rounds.spans();
  summary.application = state_->examiner.health().learned();
  summary.phases = state.past_phases;
  summary.phases.push_back({state.phase, state.recorder.since_start(state.phase_start),
                            state.recorder.since_start(state.now.monotonic)});
  if (state.phase != RunPhase::kDone) {
    summary.vacuous.emplace_back("unfinished", "the run has not ended");
    return summary;
  }
  summary.vacuous = state.tally.all_blames();
  if (!state.load_began) return summary;
  auto counts = std::make_shared<LoadCounts>(state.tally.counts());
  counts->faults = state.faults.counts();
  counts->missed = state.faults.missed();
  counts->heal_problem = state.faults.heal_problem();
  summary.counts = std::move(counts);
  return summary;
}

const Workload& RunLoop::workload() const {
  return *state_->workload;
}

}  // namespace ordeal
