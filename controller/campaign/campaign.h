#pragma once
// One run from plan to report, on a cluster of any place. Everything it learns is in the store at every
// moment.

#include "controller/env/places.h"
#include "controller/plan/plan.h"
#include "controller/store/run_info.h"
#include "controller/store/store.h"
#include "controller/systems/external/foreign.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

struct CampaignOptions {
  Plan plan;               ///< as it is run, seed included
  std::string plan_given;  ///< text of the plan file; empty: none
  std::uint64_t seed = 0;
  const env::Place* place = &env::places().front();  ///< where
  std::string attach;                                ///< what runs there already; empty: nothing
  std::string store = "store";
  std::optional<SystemDescription> system;  ///< of the plan's folder; none: our own nodes
  std::string programs;                     ///< folder of ordeal-node and ordeal-agent
  double check_seconds = 120;               ///< for the checkers together
  std::vector<std::string> argv;            ///< as typed
  /// Told the verdict and the path of the report, once, when both are in the store.
  std::function<void(const report::VerdictRecord&, const std::string& report)> on_verdict = nullptr;
};

/// Runs, checks, reports, and prints what a person wants to know. Returns the exit code. Requires: this
/// process is where the place wants it (env::Place::enter) and has no other thread.
[[nodiscard]] int run_campaign(const CampaignOptions& options);

}  // namespace ordeal::cli
