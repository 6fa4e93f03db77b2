#pragma once
// An invalid run, as its folder has it.

#include "controller/campaign/result.h"
#include "controller/plan/plan.h"
#include "controller/timeline/faults.h"

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace ordeal::reproduce {

struct FailedRun : campaign::RunResult {
  Plan plan;                                ///< as executed, without what system.yaml adds
  std::vector<report::FaultRecord> faults;  ///< those that took effect
  std::map<std::string, Value> requests;    ///< by the id of a fault: the value of its invocation

  [[nodiscard]] bool is_attached() const;
  /// The code of the anomaly that the headline tells. Empty: an earlier release has not stored it.
  [[nodiscard]] std::string anomaly() const;
  /// Whether the headline is of a write that was answered rightly, and went wrong later.
  [[nodiscard]] bool is_told_by_write() const;
  /// When the violation showed, or else the end of the history.
  [[nodiscard]] Duration shown_at() const;
  /// The node that led at that time. kNoNode: none did.
  [[nodiscard]] NodeId leader_at(Duration time) const;
};

/// `path` is the run's folder, or a file in it. kInvalidArgument: it is not a run, or not an invalid one.
[[nodiscard]] Result<FailedRun> read_failed_run(std::filesystem::path path);

}  // namespace ordeal::reproduce
