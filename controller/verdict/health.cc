// Rule 2 of the verdict, for the components of an application: each must stop exiting, and pass its own
// health check again. The examiner records its waits for that as health probes (health_watch.h).

#include "checkers/detail_members.h"
#include "common/user_text.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

Witness unhealthy_witness(const Plan& plan, const Op& probe, std::size_t position) {
  Witness witness;
  witness.anomaly = "unhealthy";
  witness.why = witness.summary = fmt::format(
      "{} did not recover: {} more than {} after the heal{}. The limit is expect.recovery",
      detail_text(probe.value, "node"),
      probe.value.find("looping") != nullptr ? "it ran steadily before the load, but still kept exiting"
                                             : "its health check passed before the load, but still failed",
      print_duration(plan.expect_recovery),
      probe.value.find("looping") != nullptr ? ". See its log"
                                             : fmt::format(" ({})", terminal_text(probe.error)));
  witness.stuck = {
      {position, std::nullopt, fmt::format("the last look was at {:.3f} s", probe.time.seconds())}};
  return witness;
}

}  // namespace

void judge_health(const Plan& plan, const HistoryTable& history, const std::vector<FaultRecord>& faults,
                  Decision& decision) {
  if (!history.find_name(kHealthProbe)) return;
  const auto lasting =
      std::ranges::find_if(faults, [&](const FaultRecord& fault) { return !describe_damage(fault).empty(); });
  Finding finding{"health", Verdict::kValid, "", {}, {}};
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) != kNemesisProcess || history.f_text(i) != kHealthProbe) continue;
    const Op probe = history.op(i);
    const std::int64_t checked = detail_number(probe.value, "checked");
    finding.why =
        checked == 0 ? "" : plural(checked, "node") + " passed the application's own health check in the end";
    if (probe.type != OpType::kFail) continue;
    if (probe.value.find("permanent") == nullptr &&
        (lasting == faults.end() || lasting->asked > probe.time)) {
      finding.witnesses.push_back(unhealthy_witness(plan, probe, i));
      continue;
    }
    decision.unchecked.push_back({"health",
                                  "the application's health checks, because a node with damaged files "
                                  "or a permanent fault may fail them"});
  }
  if (!finding.witnesses.empty()) {
    finding.verdict = Verdict::kInvalid;
    finding.why = finding.witnesses.front().why;
  }
  if (!finding.why.empty()) decision.findings.push_back(std::move(finding));
}

}  // namespace ordeal::verdict
