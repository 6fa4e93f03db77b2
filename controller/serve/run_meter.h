#pragma once
// The Prometheus metrics of one run, taken from its directory in the store. The run itself does no work for
// them, and the counts agree with the history because they are read from it. docs/guides/metrics.md lists
// them.

#include "controller/store/store.h"

#include <prometheus/metric_family.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

namespace ordeal::report {

/// A system's own workload may invent names without end. Those after this many are counted as "other".
inline constexpr std::size_t kMeteredFunctionsMax = 32;

class RunMeter {
 public:
  RunMeter(const std::string& id, const RunInfo& info, std::filesystem::path directory);
  RunMeter(const RunMeter&) = delete;
  RunMeter& operator=(const RunMeter&) = delete;
  ~RunMeter();

  /// Reads on in the history, at most `budget` bytes, and subtracts what it has read. `going`: the run's
  /// controller is alive.
  void update(const RunEntry& entry, bool going, std::uint64_t& budget);
  /// Only reads on, so that the next update has less to do.
  void read_ahead(std::uint64_t& budget);
  /// Whether the last update saw the run's end and reached the end of its history.
  [[nodiscard]] bool complete() const;
  [[nodiscard]] std::vector<prometheus::MetricFamily> collect() const;

 private:
  class State;

  std::unique_ptr<State> state_;
};

}  // namespace ordeal::report
