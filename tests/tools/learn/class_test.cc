// Each student has other seeds. No name may make a simulated lesson impossible.

#include "tests/tools/learn/lesson_trial.h"

#include <gtest/gtest.h>

namespace ordeal::test {
namespace {

class WholeClass : public ::testing::TestWithParam<std::uint32_t> {};

TEST_P(WholeClass, SolutionPassesForFiftyNames) {
  for (int i = 0; i < 50; i += 2)
    expect_solution_to_pass(GetParam(), {"student " + std::to_string(i), "student " + std::to_string(i + 1)});
}

INSTANTIATE_TEST_SUITE_P(Shipped, WholeClass, ::testing::Range(1U, 9U), ::testing::PrintToStringParamName());

}  // namespace
}  // namespace ordeal::test
