#pragma once
// The numbers that an experiment can take from one run. docs/formats/experiment.md defines each of them.

#include "checkers/history_table.h"
#include "common/result.h"
#include "controller/plan/plan.h"
#include "controller/run/samples.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::experiments {

enum class Unit : std::uint8_t {
  kShare,  ///< 0 to 1
  kTime,   ///< seconds
  kRate,   ///< per second
  kNumber,
  kFlag,  ///< 1 or 0
  kRatio,
};

/// What a measure is taken from. This decides which filters it has and where it can be taken.
enum class Source : std::uint8_t { kOperations, kVerdict, kLeaders, kHealth, kCounts, kSamples };

class RunMeter;
struct Measure;

struct MeasureKind {
  std::string_view name;
  std::string_view noun;  ///< for reports, when the check has no label
  Unit unit;
  Source source;
  Result<double> (*take)(const RunMeter& run, const Measure& measure);
};
[[nodiscard]] std::span<const MeasureKind> measure_kinds();

/// A kind of measure with its filters. An empty filter lets everything pass.
struct Measure {
  const MeasureKind* kind = nullptr;
  Duration from = {};  ///< since the start of the load
  std::optional<Duration> to = {};
  std::vector<std::string> f = {};
  std::vector<NodeId> nodes = {};
  std::string checker = {};
  std::string counter = {};    ///< or the name of the nodes' own measure
  double percentile = 0;       ///< of percentile_measure, or of such a measure
  std::string statistic = {};  ///< of such a measure, unless that is a percentile

  /// "p50 f=write from=1s": its name in a run's file.
  [[nodiscard]] std::string key() const;
};

[[nodiscard]] bool is_percentile_name(std::string_view name);
/// The latency at a percentile such as "p95" or "p99.9".
[[nodiscard]] Result<Measure> percentile_measure(std::string_view name);
/// For a measure of the nodes' own. `name` is such as "max" or "p95". Empty stands for the mean.
[[nodiscard]] Result<Measure> with_statistic(Measure measure, const std::string& name);

/// Why no run of this plan can give the measure. Empty: it can. Requires: check_plan accepts the plan.
[[nodiscard]] std::string why_unmeasurable(const Measure& measure, const Plan& plan, bool simulated);

/// Takes measures from a finished run. It refers to its arguments.
class RunMeter {
 public:
  /// An operation of the load. Times count from the start of the load.
  struct Request {
    Duration due;
    Duration ended;
    std::string_view f;
    NodeId node;
    bool served = false;
    std::optional<std::uint64_t> attempts;  ///< none: it never started
    std::int64_t client = 0;
  };

  RunMeter(const Plan& plan, const report::RunInfo& info, const report::VerdictRecord& verdict,
           const HistoryTable& history, std::span<const NodeSample> samples = {});

  /// The error says why this run has no such value.
  [[nodiscard]] Result<double> take(const Measure& measure) const;
  /// Served operations per second, in equal parts of the plan's time limit.
  [[nodiscard]] std::vector<double> goodput_over_time(std::size_t parts) const;

  [[nodiscard]] const Plan& plan() const { return plan_; }
  [[nodiscard]] const report::RunInfo& info() const { return info_; }
  [[nodiscard]] const report::VerdictRecord& verdict() const { return verdict_; }
  [[nodiscard]] const std::vector<Request>& requests() const { return requests_; }
  [[nodiscard]] std::span<const NodeSample> samples() const { return samples_; }
  /// On the history's clock.
  [[nodiscard]] Duration load_start() const { return start_; }
  /// The end of the measure's window. A load that was cut short ends it early.
  [[nodiscard]] Duration window_end(const Measure& measure) const;

 private:
  void add_unstarted_arrivals();

  const Plan& plan_;
  const report::RunInfo& info_;
  const report::VerdictRecord& verdict_;
  std::span<const NodeSample> samples_;
  Duration start_;
  Duration length_;
  std::vector<Request> requests_;
  std::string problem_;  ///< why nothing can be measured; empty: none
};

}  // namespace ordeal::experiments
