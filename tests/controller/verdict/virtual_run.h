#pragma once
// A whole run against a model store in virtual time, with the run loop, the checkers and the verdict of a
// real one.

#include "controller/campaign/result.h"
#include "tests/controller/verdict/model_store.h"

namespace ordeal::testing {

struct VirtualRun {
  Truth truth = Truth::kCorrect;
  campaign::RunResult result;
};

[[nodiscard]] VirtualRun run_virtually(const Scenario& scenario, std::uint64_t seed);
/// `fresh` plays the control, if the run needs one. Null: none can be played.
[[nodiscard]] campaign::RunResult run_model(const Scenario& scenario, std::uint64_t seed, ModelSystem& system,
                                            ModelSystem* fresh);

/// The first and the last, by ORDEAL_SEEDS.
[[nodiscard]] std::pair<std::uint64_t, std::uint64_t> seeds_to_try();
void print_run(const Plan& plan, const campaign::RunResult& run);

}  // namespace ordeal::testing
