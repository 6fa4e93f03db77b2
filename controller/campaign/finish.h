#pragma once
// The last step of every run, whether it was real, simulated, or read from a file: the verdict is stored.

#include "common/result.h"
#include "controller/campaign/play_run.h"
#include "controller/campaign/result.h"
#include "controller/plan/plan.h"
#include "controller/report/report.h"
#include "controller/store/store.h"

namespace ordeal::campaign {

struct FinishOptions {
  const Plan* plan = nullptr;  ///< for describe_system
  /// Gets run.json, verdict.json and report.html. Null: nothing is written, and finishing cannot fail.
  const report::RunDirectory* directory = nullptr;
  PlayerSource player = {};   ///< for player.html in that directory
  bool reports = true;        ///< false: no verdict gets report.html
  bool reports_valid = true;  ///< false: only another verdict gets report.html
  /// For a copy that shares its rounds: makes the verdict to store of its own. That is stored under the name
  /// kHeldVerdict.
  std::function<report::VerdictRecord(report::VerdictRecord)> join = {};
};

/// Tells the report which options and planted bugs the plan gives the system.
void describe_system(const Plan& plan, report::ReportInput& input);

/// Completes `input.info` with the run loop's times, and asks for the verdict.
[[nodiscard]] verdict::Decision decide_run(const Plan* plan, report::ReportInput& input);

[[nodiscard]] Result<RunResult> finish_run(report::ReportInput input, verdict::Decision decision,
                                           const FinishOptions& options);

}  // namespace ordeal::campaign
