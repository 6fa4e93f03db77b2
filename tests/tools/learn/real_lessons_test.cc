// The shipped lessons that run real processes.

#include "tests/tools/learn/lesson_trial.h"

#include <gtest/gtest.h>

namespace ordeal::test {
namespace {

class RealLesson : public ::testing::TestWithParam<std::uint32_t> {};

TEST_P(RealLesson, StartingFilesFail) {
  expect_start_to_fail(GetParam());
}

TEST_P(RealLesson, SolutionPasses) {
  expect_solution_to_pass(GetParam(), {"Ada", "Bo Li", "Zoë"});
}

TEST_P(RealLesson, WrongAnswersGetTheirOwnHints) {
  expect_advice_for_wrong_answers(GetParam());
}

INSTANTIATE_TEST_SUITE_P(Shipped, RealLesson, ::testing::Range(9U, 11U), ::testing::PrintToStringParamName());

}  // namespace
}  // namespace ordeal::test
