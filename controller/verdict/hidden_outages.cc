// A plan without rounds keeps its schedule, so a fault may begin before the recovery from the last one was
// seen.

#include "checkers/simple/probe_times.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {

void blame_hidden_outages(const RoundFacts& facts, Decision& decision) {
  // Shorter ones are left by any restart.
  constexpr Duration kOutageMin = seconds(1);
  if (facts.plan.system.node_names.empty() || facts.plan.random_faults) return;
  const HistoryTable& history = facts.history;
  for (const RecoveryProbe& probe : recovery_probes(history)) {
    if (!probe.row.completed() || history.type(probe.row.complete) != OpType::kInfo) continue;
    const Duration began = history.time(probe.row.invoke);
    const Duration ended = history.time(probe.row.complete);
    const auto cure = std::ranges::find_if(facts.faults, [&](const FaultRecord& fault) {
      return fault.began && fault.shape_traits().may_restart_node() && began <= fault.asked &&
             fault.asked <= ended;
    });
    if (cure == facts.faults.end() || cure == facts.faults.begin() || ended < began + kOutageMin) continue;
    decision.vacuous.emplace_back(
        "recovery-unseen",
        fmt::format(
            "the application had not recovered from the {} at {:.1f} s when the {} at {:.1f} s began, "
            "which may have cured it. Leave expect.recovery ({}) between them",
            std::prev(cure)->kind, std::prev(cure)->asked.seconds(), cure->kind, cure->asked.seconds(),
            to_text(facts.plan.expect_recovery)));
    return;
  }
}

}  // namespace ordeal::verdict
