// Rule 2 of the verdict: how long the outages in a history may be.

#include "checkers/simple/availability.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/parts.h"
#include "controller/verdict/rules.h"

namespace ordeal::verdict {
namespace {

constexpr double kLongerThanAnyRunSeconds = 1e7;

/// Where followers send clients to the leader, and these keep to their nodes, those of the leader alone are
/// served; there must be some, whoever leads.
bool leader_has_clients(const Plan& plan) {
  if (system_kind(plan).has_client_programs && !uses_locks(plan))
    return !plan.client.sticky || plan.load.concurrency >= plan.nodes;
  const auto flag = plan.node_flags.find("on-follower");
  const bool redirects = flag != plan.node_flags.end() && flag->second == "redirect";
  if (!redirects || plan.client.retry || !plan.client.sticky) return true;
  // Where each key has its own node, a client may never ask for a key of the node that it keeps to.
  const ProtocolPowers powers = powers_of(plan);
  return (powers.leader || powers.merges || powers.locks) && plan.load.concurrency >= plan.nodes;
}

}  // namespace

std::unique_ptr<Checker> make_recovery_checker(const Plan& plan) {
  AvailabilityLimits limits;
  limits.nothing_is_valid = true;
  // With a limit that no outage reaches, the checker still reports crashes.
  limits.recovery_seconds = may_overload(plan) ? kLongerThanAnyRunSeconds : plan.expect_recovery.seconds();
  limits.examiner_decides = examiner_watches_load(plan);
  const bool has_long_outages = plan.random_faults && plan.random_faults->outage > Duration();
  // Only the examiner knows whether a restarted node is still starting.
  limits.load_proves_outages = leader_has_clients(plan) && !policy_may_starve_clients(plan) &&
                               !plan.system.declares_start_timeout && !has_long_outages;
  // Clients that miss a node may miss the only one that takes writes. Locks and scripts make some kinds wait.
  const bool reach_all = !plan.client.sticky || plan.load.concurrency >= plan.nodes;
  // An operation of a system's own workload may be refused for good, as a booking is when all is sold.
  limits.each_kind =
      reach_all && !has_own_workload(plan) && !uses_locks(plan) && plan.workload.name != "script";
  return make_availability_checker(limits);
}

}  // namespace ordeal::verdict
