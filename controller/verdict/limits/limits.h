#pragma once
// Checks `expect.latency` and `expect.metrics` round by round. measure_limits.cc finds out what each round
// shows of each limit. judge_limits.cc turns that into findings, and the report plots it.

#include "controller/verdict/rounds.h"

namespace ordeal::verdict {

inline constexpr std::string_view kLatencyChecker = "latency";
inline constexpr std::string_view kMetricsChecker = "metrics";

enum class LimitOutcome : std::uint8_t {
  kHeld,
  kBroken,
  kUnchecked,  ///< the round left no time, or had no request
  kUndecided,  ///< data is missing, or the limit was broken before the fault
  kStalled,    ///< it was broken only by requests that Ordeal itself held up
};

/// What one round shows of one limit.
struct LimitCheck {
  report::RoundResult round;
  Duration from;  ///< the time that was checked
  Duration to;
  LimitOutcome outcome = LimitOutcome::kHeld;
  std::string why = {};           ///< completes the limit's name, as in "was 7, above the limit of 5"
  report::TimeBounds cause = {};  ///< of a breach, which showed at the later time
};

struct LimitPoint {
  Duration time;
  double low = 0;
  double high = 0;
};

struct MeasuredLimit {
  std::string_view checker;
  std::string name;  ///< "p99 latency", or "the metric 'errors'"
  bool is_after = false;
  std::optional<double> min;  ///< latencies are in milliseconds
  std::optional<double> max;
  std::vector<LimitCheck> checks = {};  ///< one for each round whose fault took effect
  std::vector<LimitPoint> points = {};  ///< over the whole run
  Duration gap_max = {};                ///< points that are further apart have no data between them
};

[[nodiscard]] std::vector<MeasuredLimit> measure_limits(const RoundFacts& facts);
/// The same for a report, which has only the text of the plan. Empty if that cannot be read.
[[nodiscard]] std::vector<MeasuredLimit> measure_limits(const std::string& plan_text,
                                                        const HistoryTable& history,
                                                        const report::RunInfo& info);
/// "during" or "after".
[[nodiscard]] inline const char* period_word(const MeasuredLimit& limit) {
  return limit.is_after ? "after" : "during";
}

/// A limit that no round has shown to hold, or whose data is missing, makes the run vacuous.
void judge_limits(const RoundFacts& facts, Decision& decision);
/// Requires: the finding is one of judge_limits.
[[nodiscard]] std::vector<TimedAnomaly> time_broken_limits(const Finding& finding);

}  // namespace ordeal::verdict
