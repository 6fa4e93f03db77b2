#pragma once
// The outcome of a run, as data.

#include "checkers/history_table.h"
#include "common/result.h"
#include "controller/env/driver/driver.h"
#include "controller/sim/simulation.h"
#include "controller/store/run_info.h"

#include <filesystem>
#include <optional>

namespace ordeal::campaign {

struct RunResult {
  report::VerdictRecord verdict;  ///< with the headline, the counts, and the findings, worst first
  report::RunInfo info;           ///< with the phases, the counts of the load, and who led when
  HistoryTable history;
  std::filesystem::path directory;  ///< in the store; empty: the run was not stored
  bool beyond_promise = false;      ///< the plan exceeds what the system guarantees to survive
  /// An error if the load saw a violation that every checker denies. That is a bug in Ordeal.
  Status agreement;
  std::optional<env::RunReport> driver;      ///< of a real run: how late the controller itself was
  std::optional<sim::SimResult> simulation;  ///< of a simulated run: trace hash, invariants, coverage
};

}  // namespace ordeal::campaign
