// The verdict on the command `check`.

#include "checkers/detail_members.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

namespace ordeal::verdict {
namespace {

constexpr const char* kBrokenInvariant = "broken-invariant";

struct InvariantBreak {
  std::size_t line = 0;
  Duration held;  ///< for the last time before
  Duration seen;  ///< when the wait began in which it never held
};

/// An invariant that stays broken has one break.
std::vector<InvariantBreak> invariant_breaks(const HistoryTable& history) {
  std::vector<InvariantBreak> breaks;
  std::optional<Duration> held;
  for (const std::size_t position : nemesis_lines(history, kCheckRun)) {
    const Op line = history.op(position);
    if (!line.error.empty()) continue;
    if (line.value.find("output") == nullptr) {
      held = line.time;
    } else if (held) {
      breaks.push_back({position, *held, Duration(detail_number(line.value, "since"))});
      held.reset();
    }
  }
  return breaks;
}

std::string break_text(const RoundFacts& facts, const InvariantBreak& broken) {
  const Op line = facts.history.op(broken.line);
  const auto later = std::ranges::upper_bound(facts.faults, broken.seen, {}, &FaultRecord::asked);
  std::string when = later == facts.faults.begin()
                         ? "after the load"
                         : "after the heal of " + fault_words(facts, *std::prev(later));
  for (const report::RoundResult& round : race_rounds(facts.history)) {
    if (round.began < broken.seen) when = fmt::format("after the round `{}`", round.name);
  }
  return fmt::format(
      "`check` held at {:.1f} s, but not {}. The load rested for {}, and `check` still printed: {}",
      broken.held.seconds(), when, report::length_words(line.time - broken.seen),
      terminal_text(detail_text(line.value, "output"), 300));
}

/// A round has passed only if the invariant held after it.
void doubt_unheld_rounds(const RoundFacts& facts, const std::vector<InvariantBreak>& breaks,
                         Decision& decision) {
  const std::vector<std::size_t> lines = nemesis_lines(facts.history, kCheckRun);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const Op line = facts.history.op(lines[i]);
    const Duration since(detail_number(line.value, "since"));
    const auto next = std::ranges::upper_bound(facts.faults, since, {}, &FaultRecord::asked);
    if (next == facts.faults.begin()) continue;
    const bool is_repeated = i + 1 < lines.size() &&
                             (next == facts.faults.end() || facts.history.time(lines[i + 1]) < next->asked);
    const Duration round = std::prev(next)->asked;
    if (!line.error.empty() && !is_repeated)
      decision.doubts.push_back({round, "`check` could not be made: it " + terminal_text(line.error, 300)});
    if (line.value.find("output") != nullptr &&
        std::ranges::count(breaks, lines[i], &InvariantBreak::line) == 0)
      decision.doubts.push_back({round, "the invariant was broken already"});
  }
}

}  // namespace

std::vector<TimedAnomaly> time_broken_invariant(const HistoryTable& history) {
  std::vector<TimedAnomaly> all;
  for (const InvariantBreak& broken : invariant_breaks(history))
    all.push_back({kBrokenInvariant, broken.held, broken.seen, true, true, "`check` did not hold"});
  return all;
}

void judge_invariant(const RoundFacts& facts, Decision& decision) {
  const std::vector<std::size_t> lines = nemesis_lines(facts.history, kCheckRun);
  if (lines.empty()) return;
  FindingBuilder builder(kCheckCommand);
  const std::vector<InvariantBreak> breaks = invariant_breaks(facts.history);
  const std::vector<report::TimeBounds> restarts = restart_times(facts);
  for (const InvariantBreak& broken : breaks) {
    const auto restart = std::ranges::find_if(
        restarts, [&](const auto& each) { return may_come_from(each, broken.held, broken.seen); });
    if (restart != restarts.end()) {
      decision.doubts.push_back({restart->earliest, "`check` first broke after Ordeal's own restart"});
      continue;
    }
    accuse(builder, kBrokenInvariant, {{broken.line, std::nullopt, "its last run"}},
           break_text(facts, broken));
  }
  doubt_unheld_rounds(facts, breaks, decision);
  const Op last = facts.history.op(lines.back());
  const bool is_shown = lines.size() > 1 && last.error.empty() && last.value.find("output") == nullptr &&
                        (facts.faults.empty() || last.time > facts.faults.back().asked);
  if (is_shown || builder.figure(kBrokenInvariant) > 0)
    return decision.findings.push_back(
        std::move(builder).finish("`check` held in the baseline and in the end"));
  decision.vacuous.emplace_back(
      "commands-failed", last.error.empty()
                             ? "`check` was not seen to hold after the last fault"
                             : "`check` could not be made in the end: it " + terminal_text(last.error, 500));
}

}  // namespace ordeal::verdict
