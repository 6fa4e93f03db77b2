#include "controller/plan/round_rules.h"

#include "controller/plan/common_rules.h"
#include "controller/plan/system_kind.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr std::uint32_t kRoundsMax = 10'000;

std::optional<PlanProblem> check_round_event(const FaultEvent& event, const std::string& path) {
  if (event.round == 0)
    return PlanProblem{path, "lacks 'round'. If one event has a round, all must have one"};
  if (Problem problem = check_range(path + ".round", event.round, 1, kRoundsMax)) return problem;
  if (event.every || event.rolling)
    return PlanProblem{path + ".round", "cannot be combined with every or rolling. Use faults.repeat"};
  if (event.trigger && !event.trigger->within)
    return PlanProblem{path, "lacks 'within', so its round might never end. Add it"};
  return std::nullopt;
}

std::optional<PlanProblem> check_long_outages(const RandomFaults& random) {
  constexpr Duration kOutageMax = seconds(3600);
  if (random.outage > kOutageMax)
    return PlanProblem{"faults.random.outage", "is too long; allowed: at most 1h"};
  if (random.outage > Duration() && !random.follows_dependencies)
    return PlanProblem{"faults.random.outage", "needs `dependencies: true`. Add that, or remove it"};
  if (random.overtime && random.outage == Duration())
    return PlanProblem{"faults.random.overtime", "applies only to long outages. Add `outage`, or remove it"};
  return std::nullopt;
}

}  // namespace

std::uint32_t count_rounds(const Plan& plan) {
  return plan.fault_events.empty() ? 0 : std::ranges::max(plan.fault_events, {}, &FaultEvent::round).round;
}

bool can_play_random_rounds(const Plan& plan) {
  return system_kind(plan).has_folder && plan.random_faults && plan.random_faults->overlap == 1 &&
         plan.fault_events.empty() && plan.standing_faults.empty();
}

Duration longest_load(const Plan& plan) {
  if (!plan.random_faults || !plan.random_faults->overtime) return plan.time_limit;
  // A busy machine triples the wait for a recovery, and a restart may follow.
  const Duration each = plan.random_faults->outage * 3 + plan.expect_recovery * 4 + plan.system.start_timeout;
  return plan.time_limit + each * std::ssize(plan.system.roles);
}

bool deals_rounds(const Plan& plan) {
  return plan.random_faults && plan.random_faults->in_rounds && plan.random_faults->follows_dependencies;
}

bool ends_at_failed_round(const Plan& plan) {
  return plan.is_inspected || (deals_rounds(plan) && plan.rounds_repeat > 1);
}

std::optional<PlanProblem> find_problem_of_rounds(const Plan& plan) {
  if (auto problem = plan.random_faults ? check_long_outages(*plan.random_faults) : std::nullopt)
    return problem;
  if (plan.random_faults && plan.random_faults->in_rounds && !can_play_random_rounds(plan))
    return PlanProblem{"faults.random.rounds",
                       "needs an external system, and cannot be combined with overlap, events or standing "
                       "faults. Remove it"};
  const bool has_rounds = count_rounds(plan) > 0;
  for (std::size_t i = 0; i < plan.fault_events.size(); ++i) {
    if (!has_rounds && !plan.fault_events[i].races) continue;
    const std::string path = fmt::format("faults.events[{}]", i);
    if (!has_rounds) return PlanProblem{path + ".race", "applies only within a round. Add 'round'"};
    if (auto problem = check_round_event(plan.fault_events[i], path)) return problem;
  }
  if (Problem problem = check_range("faults.repeat", plan.rounds_repeat, 1, kRoundsMax)) return problem;
  if (!has_rounds && !deals_rounds(plan) && plan.rounds_repeat != 1 &&
      (!plan.fault_events.empty() || plan.random_faults))
    return PlanProblem{"faults.repeat", "repeats rounds, but no event has 'round'. Add it, or use 'every'"};
  if (has_rounds && (plan.random_faults || !plan.standing_faults.empty()))
    return PlanProblem{plan.random_faults ? "faults.random" : "faults.standing",
                       "cannot be combined with rounds, because a round ends only when no fault is active"};
  return std::nullopt;
}

}  // namespace ordeal
