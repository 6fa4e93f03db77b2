#include "controller/plan/policy_rules.h"

#include "controller/plan/common_rules.h"
#include "controller/plan/lock_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr Duration kPolicyTimeMax = seconds(600);

std::optional<PlanProblem> problem_of_backoff(const BackoffPolicy& backoff, Duration operation_timeout) {
  if (auto problem = check_range("client.backoff.first", backoff.first, milliseconds(1), kPolicyTimeMax))
    return problem;
  if (auto problem = check_range("client.backoff.most", backoff.most, backoff.first, kPolicyTimeMax))
    return problem;
  if (backoff.first < operation_timeout) return std::nullopt;
  return PlanProblem{"client.backoff.first",
                     fmt::format("is {}, which leaves no time for a retry within operation_timeout {}. Lower "
                                 "it, or raise operation_timeout",
                                 print_duration(backoff.first), print_duration(operation_timeout))};
}

std::optional<PlanProblem> problem_of_retries(const ClientPlan& client) {
  const ClientPolicy& policy = client.policy;
  if (!policy.attempts) {
    constexpr const char* kNeedsAttempts = "applies to retries, and the plan has none. Add client.attempts";
    if (policy.backoff) return PlanProblem{"client.backoff", kNeedsAttempts};
    if (policy.budget) return PlanProblem{"client.budget", kNeedsAttempts};
    if (!policy.sessions) return PlanProblem{"client.sessions", kNeedsAttempts};
    return std::nullopt;
  }
  if (auto problem = check_range("client.attempts", *policy.attempts, 1, 100)) return problem;
  if (client.attempt_timeout > client.operation_timeout) {
    return PlanProblem{
        "client.attempt_timeout",
        fmt::format("is {}, longer than operation_timeout {}, which bounds all attempts together. Lower it, "
                    "or raise operation_timeout",
                    print_duration(client.attempt_timeout), print_duration(client.operation_timeout))};
  }
  if (policy.budget && (*policy.budget < 1 || *policy.budget > 100))
    return PlanProblem{"client.budget", fmt::format("is {}%; allowed: 1% to 100%", *policy.budget)};
  return policy.backoff ? problem_of_backoff(*policy.backoff, client.operation_timeout) : std::nullopt;
}

std::optional<PlanProblem> problem_of_limits(const ClientPolicy& policy) {
  if (const auto& breaker = policy.breaker) {
    if (auto problem = check_range("client.breaker.of", breaker->of, 1, 10'000)) return problem;
    if (auto problem = check_range("client.breaker.failures", breaker->failures, 1, breaker->of)) {
      problem->message += ", the value of 'of'";
      return problem;
    }
    if (auto problem = check_range("client.breaker.open", breaker->open, milliseconds(1), kPolicyTimeMax))
      return problem;
    if (breaker->reroute && !breaker->per_node)
      return PlanProblem{"client.breaker.reroute", "needs a breaker for each node. Set per to node"};
  }
  return policy.open_max ? check_range("client.open_max", *policy.open_max, 1, 10'000) : std::nullopt;
}

std::optional<PlanProblem> problem_of_routing(const Plan& plan) {
  const ClientPolicy& policy = plan.client.policy;
  if (policy.balance && !plan.client.sticky)
    return PlanProblem{"client.sticky", "is false, but client.balance chooses the nodes. Remove sticky"};
  for (const NodeId node : policy.nodes) {
    if (node == kNoNode || node.value() > plan.nodes)
      return PlanProblem{"client.nodes",
                         fmt::format("has {}; allowed: n1 to n{}", node_name(node), plan.nodes)};
    if (std::count(policy.nodes.begin(), policy.nodes.end(), node) > 1)
      return PlanProblem{"client.nodes", fmt::format("has {} twice", node_name(node))};
  }
  if (!policy.view) return std::nullopt;
  if (!policy.balance)
    return PlanProblem{"client.view", "describes load balancers, and the plan has none. Add client.balance"};
  if (auto problem = check_range("client.view.groups", policy.view->groups, 1, 1000)) return problem;
  return check_range("client.view.age", policy.view->age, Duration(), kPolicyTimeMax);
}

}  // namespace

std::optional<PlanProblem> find_problem_of_policy(const Plan& plan) {
  if (!plan.client.policy.is_used()) return std::nullopt;
  if (uses_locks(plan)) {
    return PlanProblem{"client",
                       "has client policies, but lock clients choose their own nodes and retries. Remove the "
                       "policies, and see the section 'lock'"};
  }
  if (plan.client.retry) {
    return PlanProblem{"client.retry",
                       "cannot be combined with client policies. Remove it, and set client.attempts instead"};
  }
  if (auto problem = problem_of_retries(plan.client)) return problem;
  if (auto problem = problem_of_limits(plan.client.policy)) return problem;
  return problem_of_routing(plan);
}

}  // namespace ordeal
