#include "nemesis/faults/repetition.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

FaultEvent shutdown_of(std::string target, std::optional<Duration> every, std::optional<Duration> rolling) {
  return {seconds(2), seconds(1), {"shutdown", "", std::move(target)}, std::nullopt, every, rolling};
}

TEST(Repetition, ComesAgainWhileItFitsIntoTheLoad) {
  FaultSchedule schedule({}, {shutdown_of("one", seconds(5), {})}, seconds(17), 3, Rng(1));
  std::vector<Duration> times;
  while (const auto at = schedule.next()) times.insert(times.end(), schedule.take(*at).size(), *at);
  EXPECT_THAT(times, testing::ElementsAre(seconds(2), seconds(7), seconds(12)));
}

TEST(Repetition, RollsOnOnlyWhenTheLastNodeIsBack) {
  FaultSchedule schedule({}, {shutdown_of("n3,n1", {}, seconds(4))}, seconds(60), 3, Rng(1));
  const DueFault first = schedule.take(seconds(2)).at(0);
  EXPECT_EQ(first.request.target, "n3");
  EXPECT_EQ(schedule.next(), std::nullopt);
  schedule.follow(first.then.value(), seconds(20));
  EXPECT_EQ(schedule.next(), seconds(24));
  const DueFault last = schedule.take(seconds(24)).at(0);
  EXPECT_EQ(last.request.target, "n1");
  EXPECT_FALSE(last.then.has_value());
}

TEST(Repetition, RefusesWhatCannotBe) {
  const auto refusal = [](const FaultEvent& event) {
    const Status status = check_repetition(event, seconds(10), 3);
    return status.ok() ? "" : status.error().message;
  };
  using testing::HasSubstr;
  EXPECT_EQ(refusal(shutdown_of("all", {}, seconds(2))), "");
  EXPECT_THAT(refusal(shutdown_of("all", {}, seconds(3))), HasSubstr("3 steps last until at least 11s"));
  EXPECT_THAT(refusal(shutdown_of("leader", {}, seconds(1))), HasSubstr("needs the target all"));
  EXPECT_THAT(refusal(shutdown_of("one", Duration(), {})), HasSubstr("longer than the fault"));
  EXPECT_THAT(refusal(shutdown_of("all", seconds(5), seconds(1))), HasSubstr("only one of"));
}

}  // namespace
}  // namespace ordeal
