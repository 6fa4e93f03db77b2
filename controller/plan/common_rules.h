#pragma once
// The rules that the settings of every section of a plan share, so that all are refused in the same words.

#include "common/duration.h"
#include "common/user_text.h"
#include "controller/plan/plan_rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {

using Problem = std::optional<PlanProblem>;

[[nodiscard]] inline Problem unless(bool fine, std::string_view path, std::string_view message) {
  return fine ? Problem() : PlanProblem{std::string(path), std::string(message)};
}

[[nodiscard]] inline Problem check_name_known(std::string_view path, std::string_view name,
                                              const std::vector<std::string_view>& known) {
  if (std::ranges::count(known, name) > 0) return std::nullopt;
  return PlanProblem{std::string(path), fmt::format("is '{}'; allowed: {}{}", terminal_text(name),
                                                    fmt::join(known, ", "), did_you_mean(name, known))};
}

[[nodiscard]] inline Problem check_range(std::string_view path, std::uint64_t value, std::uint64_t low,
                                         std::uint64_t high) {
  if (low <= value && value <= high) return std::nullopt;
  return PlanProblem{std::string(path), fmt::format("is {}; allowed: {} to {}", value, low, high)};
}

[[nodiscard]] inline Problem check_range(std::string_view path, Duration value, Duration low, Duration high) {
  if (low <= value && value <= high) return std::nullopt;
  return PlanProblem{std::string(path), fmt::format("is {}; allowed: {} to {}", print_duration(value),
                                                    print_duration(low), print_duration(high))};
}

/// For checks that do not rely on each other, because all of them have run.
[[nodiscard]] inline Problem first_problem(std::initializer_list<Problem> problems) {
  const auto* found = std::ranges::find_if(problems, [](const Problem& each) { return each.has_value(); });
  return found == problems.end() ? std::nullopt : *found;
}

}  // namespace ordeal
