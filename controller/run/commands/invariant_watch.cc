#include "controller/run/commands/invariant_watch.h"

#include "checkers/detail_members.h"
#include "common/user_text.h"
#include "controller/clients/program_client.h"
#include "controller/run/commands/command_terms.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr Duration kCheckRest = milliseconds(500);
/// A short expect.recovery must not cut off a command that is only slow to start.
constexpr Duration kCheckTimeoutMin = seconds(10);
/// A streak ends with its number of runs or with its time, so that a slow command does not prolong each
/// round.
struct StreakLimit {
  int runs;
  Duration time;
};
constexpr StreakLimit kStreakOfRound{4, milliseconds(500)};
constexpr StreakLimit kLongStreak{16, seconds(2)};

}  // namespace

InvariantWatch::InvariantWatch(const ExaminerPart& part, ClientPool& pool, Recorder& recorder)
    : ExaminerPart(part),
      is_active_(plan_.system.has_check && !plan_.control),
      recorder_(recorder),
      own_(pool, nullptr) {}

bool InvariantWatch::run_starting(Now now, RunOutput& output) {
  run_after_heal(now.monotonic);
  run_due(now, /*is_idle=*/true, output);
  return !is_due_;
}

void InvariantWatch::watch(Now now, bool no_fault, bool is_idle, RunOutput& output) {
  if (!no_fault) {
    is_due_ = is_active_;
    wait_.reset();
  }
  run_due(now, is_idle, output);
}

bool InvariantWatch::run_after_heal(MonotonicTime now) {
  if (is_due_ && !wait_) wait_ = Wait{now};
  return !is_due_;
}

bool InvariantWatch::run_final(MonotonicTime now) {
  if (!std::exchange(is_final_, true)) is_due_ = is_active_;
  return run_after_heal(now);
}

void InvariantWatch::run_due(Now now, bool is_idle, RunOutput& output) {
  if (wait_ && !is_idle) wait_->disturbed = now.monotonic;
  if (wait_ && nodes_.starting_until(now.monotonic)) wait_->timed_from = now.monotonic;
  for (const ExaminerClients::Reply& reply : own_.take_replies()) take(reply, now.monotonic, output);
  if (!wait_ || is_asking_ || now.monotonic < rest_until_) return;
  // The check waits for the open requests, but one that hangs must not put it off for ever.
  if (!is_idle && now.monotonic < wait_->began + plan_.expect_recovery) return;
  is_asking_ = true;
  const std::vector<NodeId> entries = nodes_.entries();
  own_.send({make_op({}, kRunCheck, {}), entries[turn_ % entries.size()], Purpose::kProbe,
             std::max(plan_.expect_recovery, kCheckTimeoutMin)},
            now, output);
}

bool InvariantWatch::is_streak_long(MonotonicTime now) const {
  const Wait& wait = wait_.value();
  // After a relapse, a short streak may be luck.
  if (wait.relapses > 0) return wait.streak >= (wait.relapses == 1 ? kLongStreak.runs / 2 : kLongStreak.runs);
  const StreakLimit limit = has_baseline_ && !is_final_ ? kStreakOfRound : kLongStreak;
  return is_unsteady_ || wait.streak >= limit.runs || now >= wait.holds_since.value() + limit.time;
}

bool InvariantWatch::follow_streak(bool is_broken, MonotonicTime now) {
  Wait& wait = wait_.value();
  if (!is_broken) {
    ++wait.streak;
    if (is_streak_long(now)) return true;
    ++turn_;
    return false;
  }
  if (!has_baseline_) {
    is_unsteady_ = true;
    --turn_;
    tally_.leave_unchecked(
        "check-unsteady",
        "whether `check` holds in every run and at every entry, because it did not before any fault");
    return true;
  }
  wait.holds_since.reset();
  wait.streak = 0;
  ++wait.relapses;
  return false;
}

void InvariantWatch::take(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) {
  is_asking_ = false;
  const MonotonicTime sent = reply.request.sent;
  if (!wait_ || sent < wait_->began) return;
  Value result = reply.completion.value;
  if (reply.completion.type != OpType::kOk)
    result = Value::Map{{"name", "`check`"}, {"error", reply.completion.error}};
  std::string witness = detail_text(result, "output");
  std::string error = detail_text(result, "error");
  // A run that could not be made says nothing against those that held.
  bool holds = witness.empty() && (error.empty() || wait_->holds_since);
  if (holds || wait_->holds_since) {
    if (holds && !wait_->holds_since) wait_->holds_since = sent;
    const bool is_enough = follow_streak(!holds, now);
    if (holds && !is_enough) return;
    holds = is_enough;
  } else if (witness.empty()) {
    ++turn_;  // Another node may answer.
  }
  if (holds) witness = error = "";
  const bool was_disturbed = wait_->disturbed > sent;
  const bool is_late = sent >= wait_->timed_from + plan_.expect_recovery * (was_disturbed ? 3 : 1);
  // An earlier round has waited for this invariant in vain, so another wait would only cost time.
  const bool is_known = is_broken_ && !witness.empty() && !was_disturbed;
  const bool is_hopeless = !has_baseline_ && result.find("advice") != nullptr;
  if (!holds && !is_late && !is_known && !is_hopeless) {
    rest_until_ = now + kCheckRest;
    return;
  }
  // An open write may explain the output, so it must not count as a witness.
  if (!holds && was_disturbed) {
    witness.clear();
    error = "did not hold, but other requests were still open";
  }
  Value::Map value{{"since", recorder_.since_start(wait_->began).ns()}};
  if (!witness.empty()) value["output"] = witness;
  Op line = make_op(kNemesisProcess, kCheckRun, {}, std::move(value));
  line.error = witness.empty() ? error : "";
  if (holds || has_baseline_) recorder_.append(std::move(line), now, output);
  if (!has_baseline_ && !holds) refuse_baseline(result);
  has_baseline_ = true;
  is_broken_ = !holds && (is_broken_ || !witness.empty());
  is_due_ = false;
  wait_.reset();
}

void InvariantWatch::refuse_baseline(const Value& result) {
  const std::string error = detail_text(result, "error");
  const std::string advice = detail_text(result, "advice");
  tally_.blame(
      "commands-failed",
      fmt::format(
          "before any fault, {} {}. {}", detail_text(result, "name"),
          error.empty() ? "printed: " + terminal_text(detail_text(result, "output"), 300) : error,
          advice.empty() ? "It must end with 0 and print nothing while the invariant holds" : advice));
  has_given_up_ = true;
}

}  // namespace ordeal
