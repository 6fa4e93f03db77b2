#pragma once
// What a run has to show before it counts, where neither plan nor flag says so: no more than its load and its
// faults leave room for.

#include "controller/plan/plan.h"

#include <cstdint>
#include <functional>
#include <string_view>

namespace ordeal {

/// Operations that succeed in any case when nothing is wrong, at most `most`.
[[nodiscard]] std::uint64_t operations_expected(const Plan& plan, std::uint64_t most);
/// Every fault that the plan lists, and one of those that it draws.
[[nodiscard]] std::uint64_t faults_expected(const Plan& plan);
/// Drawn faults for which the load is long enough in any case, at least one and at most `most`.
[[nodiscard]] std::uint64_t random_faults_expected(const Plan& plan, std::uint64_t most);
/// Until somebody is served again after a fault: enough for a busy machine, and for slow elections.
[[nodiscard]] Duration recovery_expected(const Plan& plan);

/// For the requests beside the load. A plan that expects no operations may set a timeout that the system
/// never meets, and its load must still begin and end.
[[nodiscard]] inline Duration probe_timeout_min(const Plan& plan) {
  return seconds(plan.expect_operations == 0 ? 1 : 0);
}

/// Shortens the gaps and durations of random faults if they exceed the time limit, unless the plan says them.
void fit_random_faults(Plan& plan, const std::function<bool(std::string_view path)>& written);

}  // namespace ordeal
