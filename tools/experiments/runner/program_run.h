#pragma once
// Runs a plan for Maelstrom nodes in virtual time, for experiments and `ordeal sim --plan`.

#include "controller/campaign/campaign.h"
#include "controller/run/samples.h"

namespace ordeal::experiments {

/// Checks the plan for virtual time. Makes its `bin` absolute, which is looked up beside the file `beside`
/// first, and calls the nodes n1, n2 and so on unless it names them. Runs nothing.
[[nodiscard]] Status fit_program_plan(Plan& plan, const std::string& beside);

// These require: fit_program_plan.

/// A text that changes with the program's files, other than stores and `besides`. It builds the program if
/// that needs a build, whose output is among those files.
[[nodiscard]] Result<std::string> program_identity(const Plan& plan, const std::string& besides);
/// Builds the program, and checks that it speaks virtual time.
[[nodiscard]] Status prepare_program(const Plan& plan);

struct ProgramResult {
  campaign::RunResult run;
  std::vector<NodeSample> samples;
  std::string broken;  ///< what cut the run short, so that it measures nothing; empty: nothing did
};
/// It may be called from several threads at once. With `checks_determinism`, the nodes run twice.
/// Requires: the plan has a seed.
[[nodiscard]] Result<ProgramResult> run_program(const campaign::CampaignOptions& options,
                                                bool checks_determinism);

}  // namespace ordeal::experiments
