#pragma once
// `ordeal claims`: lists, runs and reports the experiments of claims/.

#include "controller/cli/experiment_run.h"

#include <string>
#include <vector>

namespace ordeal::cli {

struct ClaimsOptions {
  std::string folder;  ///< empty: the claims that come with Ordeal
  std::vector<std::string> names;
  std::string episode;
  bool all = false;
  bool other_builds = false;
  std::string markdown;  ///< empty: none is written
};

[[nodiscard]] int list_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options);
[[nodiscard]] int run_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options);
/// Also writes the page of each measured claim again, so that it has the file's present texts.
[[nodiscard]] int report_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options);

}  // namespace ordeal::cli
