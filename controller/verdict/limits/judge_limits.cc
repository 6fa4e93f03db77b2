#include "checkers/detail_members.h"
#include "checkers/simple/judging.h"
#include "common/user_text.h"
#include "controller/timeline/events.h"
#include "controller/verdict/limits/limits.h"

#include <fmt/format.h>

namespace ordeal::verdict {
namespace {

/// Judges the limits of one checker.
class LimitJudge {
 public:
  LimitJudge(const RoundFacts& facts, std::string_view checker, Decision& decision)
      : facts_(facts), checker_(checker), decision_(decision), builder_(checker) {}

  void judge(const MeasuredLimit& limit) {
    ++limits_;
    for (const LimitCheck& check : limit.checks) take(limit, check);
    if (std::ranges::any_of(limit.checks,
                            [](const auto& check) { return check.outcome != LimitOutcome::kUnchecked; }))
      return;
    blame("limit-unchecked", limit.checks.empty()
                                 ? limit.name + " was not checked, because no fault took effect"
                                 : sentence(limit, limit.checks.front()));
  }

  /// A valid finding beside missing data would read as a pass, so only the reason for a vacuous run stays.
  void finish() && {
    if (limits_ == 0 || (breaches_.empty() && !is_decided_)) return;
    if (!breaches_.empty()) builder_.note("breaches", std::move(breaches_));
    decision_.findings.push_back(std::move(builder_).finish(
        fmt::format("{} held in {}", plural(limits_, "limit"), plural(held_.size(), "round"))));
  }

 private:
  static std::string sentence(const MeasuredLimit& limit, const LimitCheck& check) {
    return fmt::format("{} round {} ({}), {} {} (expect.{})", period_word(limit), check.round.number,
                       check.round.fault, limit.name, check.why, limit.checker);
  }

  void take(const MeasuredLimit& limit, const LimitCheck& check) {
    const std::string of_round =
        fmt::format("{} the fault, {} {}", period_word(limit), limit.name, check.why);
    if (check.outcome != LimitOutcome::kHeld && check.outcome != LimitOutcome::kBroken)
      decision_.doubts.push_back({check.round.began, of_round});
    switch (check.outcome) {
      case LimitOutcome::kHeld:
        held_.insert(check.round.number);
        break;
      case LimitOutcome::kBroken:
        accuse_round(check, sentence(limit, check), of_round);
        break;
      case LimitOutcome::kUnchecked:
        leave_unchecked(limit, check);
        break;
      case LimitOutcome::kUndecided:
        blame("limit-undecided", sentence(limit, check));
        break;
      case LimitOutcome::kStalled:
        is_decided_ = false;
        blame_stall(sentence(limit, check), decision_);
        break;
    }
  }

  void accuse_round(const LimitCheck& check, const std::string& why, const std::string& of_round) {
    const char* code = checker_ == kLatencyChecker ? "latency-too-high" : "metric-out-of-range";
    // The witness is the nemesis's latest line, because no single request is to blame.
    const HistoryTable& history = facts_.history;
    std::size_t line = report::first_event_from(history, check.cause.latest + nanoseconds(1)) - 1;
    while (line > 0 && history.process(line) != kNemesisProcess) --line;
    accuse(builder_, code, {{line, std::nullopt, fmt::format("see event {} of the history", line)}}, why);
    breaches_.emplace_back(Value::Map{{"code", code},
                                      {"from_ns", check.cause.earliest.ns()},
                                      {"to_ns", check.cause.latest.ns()},
                                      {"why", of_round}});
  }

  /// One line for each limit, which names the first such round.
  void leave_unchecked(const MeasuredLimit& limit, const LimitCheck& check) {
    if (std::exchange(last_unchecked_, &limit) == &limit) return;
    builder_.leave_unchecked(
        "limit-unchecked",
        fmt::format(
            "a limit in {}. For example, {}",
            plural(std::ranges::count(limit.checks, LimitOutcome::kUnchecked, &LimitCheck::outcome), "round"),
            sentence(limit, check)));
  }

  /// The table of rounds has the reasons after the first.
  void blame(std::string_view code, std::string why) {
    if (std::exchange(is_decided_, false)) decision_.vacuous.emplace_back(code, std::move(why));
  }

  const RoundFacts& facts_;
  const std::string_view checker_;
  Decision& decision_;
  FindingBuilder builder_;
  Value::List breaches_;
  std::set<std::uint32_t> held_;
  const MeasuredLimit* last_unchecked_ = nullptr;
  std::size_t limits_ = 0;
  bool is_decided_ = true;
};

}  // namespace

void judge_limits(const RoundFacts& facts, Decision& decision) {
  const std::vector<MeasuredLimit> limits = measure_limits(facts);
  for (const std::string_view checker : {kLatencyChecker, kMetricsChecker}) {
    LimitJudge judge(facts, checker, decision);
    for (const MeasuredLimit& limit : limits) {
      if (limit.checker == checker) judge.judge(limit);
    }
    std::move(judge).finish();
  }
}

std::vector<TimedAnomaly> time_broken_limits(const Finding& finding) {
  std::vector<TimedAnomaly> all;
  for (const Value& breach : detail_list(finding.details, "breaches"))
    all.push_back({detail_text(breach, "code"), Duration(detail_number(breach, "from_ns")),
                   Duration(detail_number(breach, "to_ns")), false, true, detail_text(breach, "why")});
  return all;
}

}  // namespace ordeal::verdict
