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

}  // namespace ordeal::testing
