#pragma once
// Reads, prints and checks the limits of limits_plan.h, and says how much time they need around a fault.

#include "common/yaml/fields.h"
#include "controller/plan/plan_rules.h"

namespace ordeal {

/// How often each query is sent.
inline constexpr Duration kMetricSampleEvery = seconds(1);
/// A limit after a heal is watched for at least this long.
inline constexpr Duration kLimitWatchMin = seconds(2);

void read_latency_limits(const YamlNode& node, const std::string& path, LimitsPlan& limits);
void read_metric_limits(const YamlNode& node, const std::string& path, LimitsPlan& limits);
/// The keys of `expect` for a map on one line, each after a comma.
[[nodiscard]] std::string print_limits(const LimitsPlan& limits);
[[nodiscard]] std::optional<PlanProblem> find_problem_of_limits(const Plan& plan);

/// "p99", "p99.9" or "max".
[[nodiscard]] std::string percentile_name(const LatencyLimit& limit);
/// By this time after an event, a sample has shown it. Zero without metrics.
[[nodiscard]] Duration metrics_delay(const Plan& plan);
[[nodiscard]] Duration settle_time(const Plan& plan);
/// How long the load must go on after a heal, without a fault, so that every limit can be checked.
[[nodiscard]] Duration rest_for_limits(const Plan& plan);

}  // namespace ordeal
