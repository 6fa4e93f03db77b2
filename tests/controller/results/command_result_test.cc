#include "controller/results/command_result.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using ::testing::HasSubstr;

std::string junit_of(std::vector<RoundResult> rounds) {
  const CommandResult run{.name = "shop", .exit_code = 1, .verdict = "invalid", .rounds = std::move(rounds)};
  return results_junit("run", 1, {{{run, Duration()}}});
}

RoundResult round_called(std::uint32_t number, std::string fault, std::string name, RoundOutcome outcome) {
  RoundResult round;
  round.number = number;
  round.fault = std::move(fault);
  round.name = std::move(name);
  round.outcome = outcome;
  return round;
}

TEST(Junit, NamesARoundAlikeWithEverySeed) {
  const std::string xml = junit_of({round_called(1, "kill db-1", "kill db", RoundOutcome::kPassed),
                                    round_called(2, "kill db-2", "kill db", RoundOutcome::kFailed)});
  EXPECT_THAT(xml, HasSubstr(R"(tests="2" failures="2")"));
  EXPECT_THAT(xml, HasSubstr("name=\"shop: kill db\" time=\"0.000\">\n      <failure"));
}

TEST(Junit, KeepsStoredRoundsWithoutANameApart) {
  const std::string xml = junit_of({round_called(1, "kill n1", "", RoundOutcome::kPassed),
                                    round_called(2, "pause n2", "", RoundOutcome::kFailed)});
  EXPECT_THAT(xml, HasSubstr(R"(name="shop: kill n1")"));
  EXPECT_THAT(xml, HasSubstr(R"(name="shop: pause n2")"));
}

}  // namespace
}  // namespace ordeal::report
