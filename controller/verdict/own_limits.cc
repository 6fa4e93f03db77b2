// Rule 4 of the verdict: Ordeal's own limits accuse nobody.

#include "checkers/detail_members.h"
#include "checkers/shown_at.h"
#include "controller/timeline/effects.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {

void excuse_forced_stops(const HistoryTable& history, Decision& decision) {
  std::vector<Finding>& findings = decision.findings;
  std::vector<VacuousReason>& vacuous = decision.vacuous;
  if (std::ranges::count(findings, Verdict::kInvalid, &Finding::verdict) == 0) return;
  const std::vector<FaultRecord> faults = report::faults_of(history, /*with_restarts=*/true);
  const auto forced = std::ranges::find_if(
      faults, [](const FaultRecord& fault) { return was_forced_to_stop(fault) && !fault.declares_grace; });
  if (forced == faults.end()) return;
  const auto is_earlier = [&](const Witness& witness) {
    // A loss shows in a read, which such a witness does not name.
    if (witness.anomaly == "lost" && witness.stuck.size() < 2) return false;
    return shown_at(witness) < history.size() && history.time(shown_at(witness)) < forced->asked;
  };
  // A stored run has these reasons already.
  std::erase_if(vacuous, [](const VacuousReason& reason) { return reason.code == "killed-after-grace"; });
  std::erase_if(findings, [&](const Finding& finding) {
    // A finding without a witness may have a time of its own.
    const bool came_first = finding.details.find("time_ns") != nullptr &&
                            Duration(detail_number(finding.details, "time_ns")) < forced->asked;
    if (finding.verdict != Verdict::kInvalid || came_first ||
        std::ranges::any_of(finding.witnesses, is_earlier))
      return false;
    mark_excused(anomaly_of(finding), finding.why, "Ordeal had killed a node that did not stop in time",
                 decision);
    vacuous.emplace_back(
        "killed-after-grace",
        fmt::format(
            "a node did not stop within {} at {}, so Ordeal killed it. That may be the cause of this "
            "violation: {}. Set node.stop_timeout in system.yaml to the time that a clean stop may take",
            to_text(KillFault::kDefaultGrace), report::moment_words(forced->asked), finding.why));
    return true;
  });
}

}  // namespace ordeal::verdict
