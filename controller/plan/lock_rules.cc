#include "controller/plan/lock_rules.h"

#include "controller/clients/lock/options.h"
#include "controller/plan/common_rules.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/client.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>

#include <map>

namespace ordeal {
namespace {

/// What a plan's faults do to the things that a lock relies on.
struct LockHazards {
  bool restart = false;
  bool server_clock_jumps = false;
  std::int64_t server_gain_ppm = 0;  ///< if all such faults met on one server
  bool client_clock_drifts = false;
};

LockHazards hazards_of(const std::vector<FaultRequest>& faults) {
  LockHazards hazards;
  for (const FaultRequest& request : faults) {
    const FaultTraits& fault = fault_traits(request.fault);
    hazards.restart |= fault.shape(request.shape).may_restart_node();
    if (fault.kind != FaultKind::kClock) continue;
    const bool is_fast = request.is(FaultShape::kClockFast);
    const bool drifts = is_fast || request.is(FaultShape::kClockSlow) || request.is(FaultShape::kClockFreeze);
    if (targets_clients(request.target)) {
      hazards.client_clock_drifts |= drifts;
      continue;
    }
    // A clock that was set back, slowed or frozen jumps forward when the fault ends.
    hazards.server_clock_jumps |= !is_fast;
    // The usual rate of a fast clock is beyond the allowance by itself.
    if (is_fast) hazards.server_gain_ppm += figure_or(request.figures, "ppm", lock::kDriftPpm + 1);
  }
  return hazards;
}

std::optional<std::string> why_two_may_hold(const Plan& plan, const LockHazards& hazards) {
  if (hazards.client_clock_drifts)
    return "a client's clock runs at the wrong rate, and clients use it to time their leases";
  if (!has_lock_servers(plan)) return std::nullopt;
  const Endurance servers = system_kind(plan).lock_server_endurance(plan);
  if (hazards.server_clock_jumps && servers.wall_clock)
    return "a server's wall clock jumps, but Redlock assumes that a lock lasts for its ttl on every server";
  if (hazards.server_gain_ppm > lock::kDriftPpm)
    return "a server's clock drifts by more than the 1 % that clients allow for";
  if (hazards.restart && !servers.keeps_locks && servers.restart_delay < plan.lock.ttl)
    return "a server restarts, which Redlock survives only if it syncs every lock or waits one ttl before it "
           "grants locks again";
  return std::nullopt;
}

std::optional<std::string> why_tokens_may_go_back(const Plan& plan, const LockHazards& hazards) {
  if (!has_lock_servers(plan)) return std::nullopt;
  if (plan.lock.fencing == Fencing::kNaive)
    return "naive tokens come from counters that different majorities do not share";
  if (hazards.restart && !system_kind(plan).lock_server_endurance(plan).keeps_locks)
    return "a server restarts, and the counters behind the tokens may not be synced";
  return why_two_may_hold(plan, hazards);
}

std::optional<std::string> why_not_promised(const Plan& plan, std::string_view checker,
                                            const std::vector<FaultRequest>& faults) {
  const LockHazards hazards = hazards_of(faults);
  if (checker == "lock-overlap") return why_two_may_hold(plan, hazards);
  if (checker == "lock-fencing") return why_tokens_may_go_back(plan, hazards);
  if (checker == "availability" || plan.lock.fencing != Fencing::kNone) return std::nullopt;
  return why_two_may_hold(plan, hazards)
      .value_or("the resource checks no fencing token, and an expiring lock alone cannot stop a late write");
}

std::optional<PlanProblem> problem_without_locks(const Plan& plan) {
  constexpr std::string_view kCure = "no client takes a lock. Use the workload lock or the protocol redlock";
  if (plan.lock != LockPlan()) return PlanProblem{"lock", fmt::format("is set, but {}", kCure)};
  for (const FaultRequest& request : possible_faults(plan)) {
    if (targets_clients(request.target))
      return PlanProblem{"faults", fmt::format("has the target {}, but {}", request.target, kCure)};
  }
  return std::nullopt;
}

}  // namespace

bool uses_locks(const Plan& plan) {
  return plan.workload.name == "lock" || powers_of(plan).locks;
}

bool has_lock_servers(const Plan& plan) {
  return system_kind(plan).has_lock_servers(plan);
}

std::optional<PlanProblem> find_problem_of_locks(const Plan& plan) {
  if (!uses_locks(plan)) return problem_without_locks(plan);
  if (plan.expect_every_node == true)
    return PlanProblem{"expect.every_node", "is true, but a lock client chooses its nodes itself. Remove it"};
  const std::string& workload = plan.workload.name;
  if (workload != "lock" && workload != "register" && workload != "script")
    return PlanProblem{"workload.name", fmt::format("is '{}'; allowed with {}: lock, register, script",
                                                    workload, plan.protocol)};
  if (!has_lock_servers(plan) && !powers_of(plan).log)
    return PlanProblem{"workload.name", fmt::format("is lock, which needs lock servers or a replicated log, "
                                                    "and {} has neither. See `ordeal list protocols`",
                                                    plan.protocol)};
  return first_problem(
      {check_range("lock.ttl", plan.lock.ttl, milliseconds(10), seconds(3600)),
       check_range("lock.work", plan.lock.work, Duration(), plan.lock.ttl),
       check_range("lock.server_timeout", plan.lock.server_timeout, milliseconds(1), seconds(60)),
       check_range("lock.retry_delay", plan.lock.retry_delay, milliseconds(1), seconds(60))});
}

bool lock_plan_asks_for(const Plan& plan, std::string_view checker) {
  return plan.lock.fencing != Fencing::kNone || checker != "lock-fencing";
}

std::optional<LockExcuses> lock_excuses(const Plan& plan, std::string_view checker) {
  if (checker != "lock-overlap" && checker != "lock-fencing") return std::nullopt;
  const std::vector<FaultRequest> faults = possible_faults(plan);
  if (why_not_promised(plan, checker, {}) || !why_not_promised(plan, checker, faults)) return std::nullopt;
  std::map<std::string, std::vector<FaultRequest>> kinds;
  for (const FaultRequest& request : faults) kinds[request.fault].push_back(request);
  LockExcuses excuses{{}, plan.lock.ttl, plan.lock.fencing == Fencing::kMajority};
  for (const auto& [kind, requests] : kinds) {
    if (!why_not_promised(plan, checker, requests)) excuses.harmless_faults.push_back(kind);
  }
  return excuses;
}

std::optional<std::string> beyond_lock_promise(const Plan& plan, const std::vector<Finding>& findings) {
  if (!uses_locks(plan)) return std::nullopt;
  std::optional<std::string> reason;
  for (const Finding& finding : findings) {
    if (finding.verdict != Verdict::kInvalid) continue;
    auto why = why_not_promised(plan, finding.checker, possible_faults(plan));
    if (!why || finding.details.find("unexplained") != nullptr) return std::nullopt;
    if (!reason) reason = std::move(why);
  }
  return reason;
}

std::string note_beyond_promise(std::string_view reason, std::vector<Finding>& findings) {
  std::string note = fmt::format("; but the plan exceeds the system's guarantees: {}", reason);
  for (Finding& finding : findings) {
    if (finding.verdict == Verdict::kInvalid && !finding.why.ends_with(note)) finding.why += note;
  }
  return note;
}

}  // namespace ordeal
