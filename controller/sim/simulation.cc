#include "controller/sim/simulation.h"

#include "common/check.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/promise.h"
#include "controller/run/parts.h"
#include "controller/run/replica_log.h"
#include "controller/sim/settings.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal::sim {
namespace {

// What makes a run count: enough to have seen something.
constexpr Duration kLengthMin = seconds(60);
constexpr std::uint64_t kCompletedMin = 500;
constexpr std::uint64_t kFaultsMin = 3;

constexpr std::uint32_t kClientLossMax = 50;  ///< of 1,000; with more, who is not served says little

constexpr Duration kBesideTheLoad = seconds(300);  ///< start, heal and final reads end long before

void judge_history(const std::vector<std::unique_ptr<Checker>>& checkers, const SimOptions& options,
                   SimResult& result) {
  Budget budget;
  budget.steps_max = options.checker_steps_max;
  const HistoryTable table(result.history);
  for (const auto& checker : checkers) {
    Finding finding = checker->check(table, budget);
    const bool invalid = finding.verdict == Verdict::kInvalid;
    const bool first = result.outcome == Outcome::kGood || (invalid && !result.bad());
    if (finding.verdict != Verdict::kValid && first) {
      const bool dead = finding.checker == "availability";
      result.outcome = !invalid ? Outcome::kUnknown : dead ? Outcome::kLiveness : Outcome::kHistory;
      result.kind = dead ? kLivenessKind : finding.checker;
      result.why = finding.why;
    }
    result.findings.push_back(std::move(finding));
  }
}

/// What the history shows up to then stands. Nothing is known of the rest.
void note_overrun(const std::string& why, SimResult& result) {
  Finding finding;
  finding.checker = "event-limit";
  finding.why = why;
  if (!result.bad()) {
    result.outcome = Outcome::kUnknown;
    result.kind = finding.checker;
    result.why = why;
  }
  result.findings.push_back(std::move(finding));
}

void note_unchecked(const Plan& plan, const Settings& settings, const SimOptions& options,
                    SimResult& result) {
  std::vector<Unchecked>& unchecked = result.summary.unchecked;
  if (!options.invariants)
    unchecked.push_back(
        {"invariants", "the simulator's invariants, because the run is judged as a real one"});
  if (!settings.can_be_live()) {
    unchecked.push_back({"liveness",
                         "liveness and the time to recover, because the simulated network or disk is slower "
                         "than the timeouts allow"});
  } else if (!judges_recovery(plan, settings)) {
    const bool contends = settings.endurance().aborts_conflicts;
    unchecked.push_back(
        {"recovery-time",
         fmt::format("the time to recover from a fault, because {}the simulated network or disk is too "
                     "slow or loses too much",
                     contends ? "transactions at this rate may keep aborting each other, or " : "")});
  }
}

void take_marks(const Marks& marks, const ProtocolRow& protocol, SimResult& result) {
  for (std::size_t i = 0; i < kMarkCount; ++i) {
    const auto mark = static_cast<Mark>(i);
    if (marks.reached(mark)) result.marks.push_back(mark);
    if (!can_reach(mark, protocol.powers)) result.beside_the_point.push_back(mark);
  }
  for (std::size_t i = 0; i < protocol.coverage.size(); ++i)
    result.own_marks.emplace_back(protocol.coverage[i].text, marks.own_reached()[i]);
}

/// Wherever the failure is told of, it is told that the plan asked for it.
void excuse(const Plan& plan, SimResult& result) {
  if (result.outcome == Outcome::kHistory && !result.beyond_promise)
    result.beyond_promise = why_beyond_promise(plan, result.findings);
  if (!result.bad() || !result.beyond_promise) return;
  const std::string note = note_beyond_promise(*result.beyond_promise, result.findings);
  result.why += note;
  if (!result.broken_text.empty()) result.broken_text += note;
}

}  // namespace

std::string_view to_text(Outcome outcome) {
  constexpr std::array kNames = {"good", "invariant", "history", "liveness", "node", "unknown"};
  static_assert(kNames.size() == static_cast<std::size_t>(Outcome::kUnknown) + 1);
  return kNames.at(static_cast<std::size_t>(outcome));
}

bool judges_recovery(const Plan& plan, const Settings& settings) {
  // A client that gives up before its request can be done is not served by any system.
  const Weather& weather = settings.weather();
  const Duration message = weather.delay_max + (weather.slow > 0 ? weather.slow_max : Duration());
  const Duration request = settings.request_length(message);
  const Duration patience = plan.client.retry ? plan.client.attempt_timeout : plan.client.operation_timeout;
  // One client alone may lose all its messages for a while.
  const std::uint32_t loss_max = plan.load.concurrency > 1 ? kClientLossMax : 0;
  // On a link that keeps order a slow message holds up all behind it, so that many slow ones make every
  // message slow. No election is sure to end when one message outlasts its timeout.
  constexpr std::uint32_t kManySlow = 200;  // of a thousand
  const bool jammed = settings.protocol().powers.leader && !weather.overtaking && weather.slow >= kManySlow &&
                      message > settings.election_timeout();
  // Where conflicts abort, the next request must usually come after this one has released its locks.
  const bool contended = settings.endurance().aborts_conflicts &&
                         (request > settings.election_timeout() || request * plan.load.rate > seconds(1));
  return settings.can_be_live() && !jammed && !contended && plan.sim.client_loss <= loss_max &&
         request < patience;
}

std::optional<Finding> own_finding(const SimResult& result) {
  if (!result.bad() || result.outcome == Outcome::kHistory) return std::nullopt;
  Finding finding;
  finding.checker = result.kind;
  finding.verdict = Verdict::kInvalid;
  finding.why = result.why;
  finding.summary = result.broken_text;
  finding.anomaly = result.kind;
  // Invariants are looked at after every event, and the run ends with the one that broke them.
  if (result.outcome == Outcome::kInvariant) finding.details = Value::Map{{"time_ns", result.length.ns()}};
  return finding;
}

bool SimResult::counts() const {
  return length >= kLengthMin && completed() >= kCompletedMin &&
         summary.progress.faults_verified >= kFaultsMin;
}

Result<SimResult> simulate(const Plan& given, std::uint64_t seed, const SimOptions& options) {
  if (Status status = check_plan(given); !status.ok()) return status.error();
  const Plan plan = with_simulated_shapes(given);
  auto settings = Settings::read(plan);
  if (!settings.ok()) return settings.error();
  auto workload = make_workload(plan);
  if (!workload.ok()) return workload.error();

  SimResult result;
  result.seed = seed;
  const CheckContext context(fmt::format("seed {} of plan {}", seed, plan.name));
  World world(
      plan, *settings, seed,
      {options.invariants, options.sound_messages, options.spectator, options.before_start,
       options.liveness && settings->endurance().nodes_needed > 0 && judges_recovery(plan, *settings)});
  RunLoop loop(plan, seed, std::move(*workload), &make_client, MonotonicTime());
  world.run(loop, plan.time_limit + plan.expect_recovery + kBesideTheLoad);
  if (world.seen_enough()) return result;
  result.summary = loop.summary();
  verdict::judge_expectations(plan, result.summary);
  result.counts_of_load = world.counts();
  result.length = world.now() - MonotonicTime();
  Marks marks = world.marks();  // What comes after, the liveness phase has made to happen.
  std::optional<std::string> stuck;
  if (!world.broken() && result.summary.progress.phase != RunPhase::kDone) stuck = "the run did not finish";
  if (!world.broken() && !stuck && options.liveness && settings->can_be_live()) {
    stuck = world.check_liveness();
    result.liveness_checked = true;
  }
  if (world.overrun()) stuck.reset();
  result.beyond_promise = world.beyond_promise();
  result.notes = world.notes();
  if (world.broken()) {
    result.outcome = world.broken()->refused_by ? Outcome::kNode : Outcome::kInvariant;
    result.kind = world.broken()->violation.invariant;
    if (result.kind == kLivenessKind) result.outcome = Outcome::kLiveness;
    result.broken_text = world.broken()->violation.text;
    result.why = fmt::format("after event {}, at {}: {}", world.broken()->event,
                             to_text(world.broken()->at - MonotonicTime()), result.broken_text);
    result.broken_at = world.broken()->at;
    result.broken_entry = world.broken()->violation.entry;
  }
  result.history = world.take_history();
  std::vector<std::unique_ptr<Checker>> checkers = make_checkers(loop.workload(), plan);
  verdict::add_replica_checker(result.summary.replicas, checkers);
  if (judges_recovery(plan, *settings)) checkers.push_back(verdict::make_recovery_checker(plan));
  judge_history(checkers, options, result);
  if (stuck && !result.bad()) {
    result.outcome = Outcome::kLiveness;
    result.kind = kLivenessKind;
    result.why = std::move(*stuck);
    result.broken_at = world.now();
  }
  if (world.overrun()) note_overrun(*world.overrun(), result);
  excuse(plan, result);
  note_unchecked(plan, *settings, options, result);
  if (world.needed_all_nodes())
    result.summary.unchecked.push_back(
        {"majority-liveness",
         "whether a majority alone serves, because some nodes still knew of fewer voters"});
  result.events = world.events();
  result.trace_hash = world.trace_hash();
  if (plan.workload.name == "register" && plan.workload.unique_values) marks.recorded(result.history);
  take_marks(marks, settings->protocol(), result);
  return result;
}

}  // namespace ordeal::sim
