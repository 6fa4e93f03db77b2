#pragma once
// The results of the queries of `expect.metrics`, and their form in a history (../details.md).

#include "checkers/history_table.h"
#include "controller/plan/limits_plan.h"

#include <limits>
#include <span>

namespace ordeal::verdict {

/// The `f` of the nemesis's lines whose value is a list of samples.
inline constexpr std::string_view kMetricSamples = "metric-samples";
/// JSON has no infinity, so this stands in for it.
inline constexpr double kMetricInfinity = std::numeric_limits<double>::max();

/// One answer to one query.
struct MetricSample {
  std::size_t limit = 0;  ///< its place in LimitsPlan::metrics
  Duration time;          ///< when the query was sent
  /// Over all series. None: no series had a number.
  std::optional<double> low = {};
  std::optional<double> high = {};
  std::string series = {};   ///< the labels of a series that breaks the limit
  std::string problem = {};  ///< why the sample cannot show that the limit held. Empty: it can
  Duration took = {};  ///< until the answer. Prometheus has evaluated the query at some moment of that time
};

/// The value that breaks the limit, if any.
[[nodiscard]] std::optional<double> breach_of(const MetricLimit& limit, const MetricSample& sample);

[[nodiscard]] Value encode_sample(const MetricSample& sample);
[[nodiscard]] MetricSample decode_sample(const Value& value);
/// Lines for the end of a history that has `events` lines, the last of them at `end`.
[[nodiscard]] std::vector<Op> sample_lines(std::span<const MetricSample> samples, std::size_t events,
                                           Duration end);
/// The samples of each of `limits` queries, in order of time.
[[nodiscard]] std::vector<std::vector<MetricSample>> samples_of(const HistoryTable& history,
                                                                std::size_t limits);

}  // namespace ordeal::verdict
