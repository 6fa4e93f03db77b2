// The shipped lessons that need only the simulator and the checkers.

#include "tests/tools/learn/lesson_trial.h"

#include <gtest/gtest.h>

namespace ordeal::test {
namespace {

class SimulatedLesson : public ::testing::TestWithParam<std::uint32_t> {};

TEST_P(SimulatedLesson, StartingFilesFail) {
  expect_start_to_fail(GetParam());
}

TEST_P(SimulatedLesson, SolutionPasses) {
  expect_solution_to_pass(GetParam(), {"Ada", "Bo Li", "Zoë"});
}

TEST_P(SimulatedLesson, WrongAnswersGetTheirOwnHints) {
  expect_advice_for_wrong_answers(GetParam());
}

INSTANTIATE_TEST_SUITE_P(Shipped, SimulatedLesson, ::testing::Range(1U, 9U),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace ordeal::test
