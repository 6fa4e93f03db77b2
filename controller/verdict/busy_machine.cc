// An outage accuses nobody if the system did not work in the baseline either, or if Ordeal itself was
// stalled. A wrong answer or a crash still does.

#include "checkers/shown_at.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

namespace ordeal::verdict {

namespace {

void blame_once(std::string_view code, std::string text, Decision& decision) {
  if (std::ranges::count(decision.vacuous, code, &VacuousReason::code) == 0)
    decision.vacuous.emplace(decision.vacuous.begin(), code, std::move(text));
}

}  // namespace

void blame_stall(const std::string& what, Decision& decision) {
  blame_once(kStalled,
             "Ordeal itself was stalled, which may be why " + what +
                 ". Repeat the run on a machine that is less busy",
             decision);
}

void excuse_outages(const RoundFacts& facts, Decision& decision) {
  const HistoryTable& history = facts.history;
  const std::vector<std::size_t> no_baseline = nemesis_lines(history, kNoBaseline);
  for (const std::size_t line : no_baseline) {
    const Op event = history.op(line);
    blame_once(kNoBaseline,
               fmt::format("before the first fault, the system served only {} of {} requests. Its usual "
                           "answer was: {}. Fix that first. "
                           "If it is only slow, lower the rate or raise client.operation_timeout",
                           detail_number(event.value, "served"), detail_number(event.value, "requests"),
                           terminal_text(event.error, 300)),
               decision);
  }
  const StallTimes stalls(history);
  const auto is_excused = [&](const Witness& witness) {
    if ((!is_outage(witness.anomaly) && witness.anomaly != "too-few-served") ||
        shown_at(witness) >= history.size())
      return false;
    if (!no_baseline.empty()) return true;
    // The examiner's verdicts on health and shares stand at the end of their time, and the others at its
    // start.
    const Duration limit = facts.plan.expect_recovery;
    const bool looks_back = witness.anomaly == "unhealthy" || witness.anomaly == "share-not-recovered" ||
                            witness.anomaly == "test-not-recovered" ||
                            witness.anomaly == "work-not-recovered";
    const Duration from = history.time(shown_at(witness)) - (looks_back ? limit : Duration());
    if (!stalls.disturb(from, from + limit)) return false;
    blame_stall(witness.summary, decision);
    return true;
  };
  for (auto finding = decision.findings.begin(); finding != decision.findings.end();) {
    const bool has_changed = std::erase_if(finding->witnesses, is_excused) > 0;
    if (has_changed && !finding->witnesses.empty()) finding->why = finding->witnesses.front().why;
    finding = has_changed && finding->witnesses.empty() ? decision.findings.erase(finding) : finding + 1;
  }
}

}  // namespace ordeal::verdict
