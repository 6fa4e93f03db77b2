// Rule 6 of the verdict: missing evidence is never valid.

#include "checkers/detail_members.h"
#include "controller/run/parts.h"
#include "controller/run/tally.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::verdict {

void blame_failed_clients(const LoadCounts& counts, std::vector<VacuousReason>& reasons) {
  if (counts.client_failures > 0) {
    reasons.emplace_back(
        "clients-failed",
        fmt::format("the outcome of {} operations is unknown, because the client program died or printed "
                    "something that is not an answer. A wrong answer of the system may be the cause. The "
                    "first was a {}. The logs are in nodes/clients",
                    counts.client_failures, counts.first_client_failure));
  }
}

/// `availability` does not hold such an outage against the system, and the run has then not tested it.
void blame_hung_clients(const Plan& plan, const std::vector<Finding>& findings,
                        std::vector<VacuousReason>& vacuous) {
  std::set<std::int64_t> clients;
  for (const Finding& finding : findings) {
    for (const Value& process : detail_list(finding.details, "hung-clients"))
      clients.insert(*process.as_int() % clients_max(plan) + 1);
  }
  if (clients.empty()) return;
  std::string reason = fmt::format(
      "requests went unserved for longer than expect.recovery because the client programs client-{} gave no "
      "usable answer. Their logs are in nodes/clients. A client program must answer info when timeout_ms has "
      "passed",
      fmt::join(clients, ", client-"));
  // A stored run that is checked again has the reason already, though perhaps without its code.
  if (std::ranges::find(vacuous, reason, &VacuousReason::text) == vacuous.end())
    vacuous.emplace(vacuous.begin(), "clients-hung", std::move(reason));
}

void require_records(const RealEvidence& real, std::vector<VacuousReason>& vacuous) {
  if (real.unsent_final) vacuous.emplace(vacuous.begin(), "final-operations-unsent", *real.unsent_final);
  for (const std::string& reason : real.missing_logs) vacuous.emplace_back("logs-missing", reason);
}

}  // namespace ordeal::verdict
