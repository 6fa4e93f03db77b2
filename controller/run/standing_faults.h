#pragma once
// Injects a plan's standing faults before the load. They go one at a time and in the plan's order, so that no
// probe disturbs another, and a target such as `leader` sees the effect of an earlier transfer.

#include "controller/run/fault_runner.h"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

class StandingFaults {
 public:
  /// Both must outlive this.
  StandingFaults(const std::vector<FaultRequest>& requests, FaultRunner& runner)
      : requests_(requests), runner_(runner) {}

  /// True when all are active, or one has failed.
  [[nodiscard]] bool run_due(MonotonicTime now, const ClusterView& cluster, RunOutput& output);

  /// Whether there may be something to heal.
  [[nodiscard]] bool began() const { return next_ > 0; }
  /// Why the load must not begin. None as long as nothing has failed.
  [[nodiscard]] const std::optional<std::string>& failure() const { return failure_; }
  [[nodiscard]] std::optional<MonotonicTime> next_due() const { return leader_deadline_; }

 private:
  [[nodiscard]] bool awaits_leader(MonotonicTime now, NodeId leader);

  const std::vector<FaultRequest>& requests_;
  FaultRunner& runner_;
  std::size_t next_ = 0;
  std::optional<MonotonicTime> leader_deadline_;
  std::optional<std::string> failure_;
};

}  // namespace ordeal
