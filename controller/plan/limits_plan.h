#pragma once
// The limits that a plan sets on latency and on the results of Prometheus queries: `expect.latency`,
// `expect.metrics` and `expect.settle` (docs/formats/plan.md). Each applies during every fault, or after
// every heal.

#include "common/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

struct LatencyLimit {
  std::uint32_t share = 0;  ///< of 1,000 requests, this many must be answered within `max`
  Duration max;
  bool is_after = false;

  friend bool operator==(const LatencyLimit&, const LatencyLimit&) = default;
};

struct MetricLimit {
  std::string name;  ///< empty: the query names it
  std::string query;
  std::optional<double> min = {};
  std::optional<double> max = {};
  bool is_after = false;

  friend bool operator==(const MetricLimit&, const MetricLimit&) = default;
};

/// In both lists, the limits during a fault come first.
struct LimitsPlan {
  std::vector<LatencyLimit> latency;
  std::vector<MetricLimit> metrics;
  std::string url;  ///< of Prometheus
  /// The result of a query describes at most this much of the past.
  Duration lag;
  /// From a heal until the limits after it apply. None: `expect.recovery`.
  std::optional<Duration> settle;

  friend bool operator==(const LimitsPlan&, const LimitsPlan&) = default;
};

}  // namespace ordeal
