#pragma once
// Sends the queries of `expect.metrics` once a second while a run goes on. A range query afterwards would not
// do, because Prometheus fills a time in which it was down with older values.
// The parent of the run sends them, because the run itself may be in a network namespace of its own. The
// samples reach the run through memory that both processes share.

#include "controller/campaign/observer.h"
#include "controller/campaign/prometheus.h"
#include "os/fd.h"

#include <memory>

namespace ordeal::campaign {

class MetricSampler {
 public:
  /// Before the fork. Tries each query, and tells the observer of those that have no data yet. Null: the plan
  /// has no metrics. kInvalidArgument: Prometheus refuses a query or the credentials.
  [[nodiscard]] static Result<std::unique_ptr<MetricSampler>> make(const LimitsPlan& limits,
                                                                   Observer& observer);
  MetricSampler(LimitsPlan limits, Prometheus server, os::Fd log);

  /// In the parent. Sends the queries that are due, and waits for answers until `until` at the latest.
  void run_due(MonotonicTime until);
  /// In the run. The samples since `start`, with their times counted from then.
  [[nodiscard]] std::vector<verdict::MetricSample> samples_since(MonotonicTime start) const;

 private:
  const LimitsPlan limits_;
  const Prometheus server_;
  const os::Fd log_;  ///< a line of JSON for each sample
  /// When each query is sent next. None: it awaits its answer.
  std::vector<std::optional<MonotonicTime>> due_;
  std::optional<env::Transport> transport_;  ///< made after the fork
};

}  // namespace ordeal::campaign
