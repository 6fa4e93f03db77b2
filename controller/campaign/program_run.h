#pragma once
// Runs a plan for Maelstrom nodes in virtual time, for experiments and `ordeal sim --plan`.

#include "controller/campaign/campaign.h"
#include "controller/run/samples.h"

namespace ordeal::campaign {

/// Checks the plan for virtual time. Makes its `bin` absolute, which is looked up beside the file `beside`
/// first, and calls the nodes n1, n2 and so on unless it names them. Runs nothing.
[[nodiscard]] Status fit_program_plan(Plan& plan, const std::string& beside);

// These require: fit_program_plan.

/// Builds the program, and checks that it speaks virtual time. Returns a text that changes with its files,
/// other than stores and `besides`.
[[nodiscard]] Result<std::string> prepare_program(const Plan& plan, const std::string& besides);

struct ProgramResult {
  RunResult run;
  std::vector<NodeSample> samples;
  std::string broken;  ///< what cut the run short, so that it measures nothing; empty: nothing did
};
/// It may be called from several threads at once. The seed 1 runs twice, to check that it repeats.
[[nodiscard]] Result<ProgramResult> run_program(const CampaignOptions& options);

}  // namespace ordeal::campaign
