#include "controller/plan/round_choice.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

Plan plan_with_events(const std::string& events) {
  return parse_plan("version: 1\ntime_limit: 60s\nfaults:\n  events:\n" + events, "plan.yaml").value();
}

std::vector<std::string> events_left(Plan plan, const std::vector<std::string>& only,
                                     const std::vector<std::string>& skip = {}) {
  const Status chosen = choose_rounds(only, skip, plan);
  if (!chosen.ok()) return {chosen.error().message};
  EXPECT_TRUE(check_plan(plan).ok());
  std::vector<std::string> left;
  left.reserve(plan.fault_events.size());
  for (const FaultEvent& event : plan.fault_events)
    left.push_back(std::to_string(event.round) + " " + name_of_round({event}, {}));
  return left;
}

TEST(RoundChoice, KeepsTheChosenEvents) {
  const Plan plan = plan_with_events(
      "    - {at: 1s, for: 3s, fault: kill, target: leader}\n"
      "    - {at: 2s, for: 1s, fault: pause, target: n2}\n"
      "    - {at: 9s, for: 1s, fault: shutdown, target: all, rolling: 1s}\n");
  EXPECT_THAT(events_left(plan, {"kill *"}), ElementsAre("0 kill leader"));
  EXPECT_THAT(events_left(plan, {"kill leader + pause n2"}), ElementsAre("0 kill leader", "0 pause n2"));
  EXPECT_THAT(events_left(plan, {"shutdown n3"}), ElementsAre("0 shutdown all"));
  EXPECT_THAT(events_left(plan, {}, {"kill leader", "shutdown *"}), ElementsAre("0 pause n2"));
}

TEST(RoundChoice, KeepsAWrittenRoundWhole) {
  const Plan plan = plan_with_events(
      "    - {round: 1, at: 0s, for: 1s, fault: kill, target: n1}\n"
      "    - {round: 2, at: 0s, for: 1s, fault: kill, target: n1}\n"
      "    - {round: 2, at: 0s, for: 1s, fault: pause, target: n2}\n");
  EXPECT_THAT(events_left(plan, {"kill n1 + pause n2"}), ElementsAre("1 kill n1", "1 pause n2"));
  EXPECT_THAT(events_left(plan, {}, {"pause n2"}), ElementsAre("1 kill n1"));
}

TEST(RoundChoice, RefusesANameThatMatchesNothing) {
  const auto refusal = [](const std::vector<std::string>& only, const std::vector<std::string>& skip = {}) {
    return events_left(default_plan(), only, skip).at(0);
  };
  EXPECT_EQ(refusal({"kill laeder"}), "--only 'kill laeder' matches no round. Did you mean 'kill leader'?");
  EXPECT_EQ(refusal({}, {"partition"}), "--skip 'partition' matches no round. Did you mean '*partition*'?");
  EXPECT_THAT(refusal({"reboot"}), HasSubstr("The plan has kill one, "));
  EXPECT_THAT(refusal({"kill *"}, {"*"}), HasSubstr("leave no round"));
}

TEST(RoundChoice, RandomFaultsAreDealtFromTheChosenOnesAlsoInAStoredPlan) {
  Plan plan = default_plan();
  EXPECT_TRUE(chosen_deck(plan, {}, {}).empty());
  ASSERT_TRUE(choose_rounds({"* leader"}, {"partition *"}, plan).ok());
  std::set<std::string> names;
  for (const FaultRequest& card : chosen_deck(parse_plan(print_plan(plan), "stored").value(), {}, {}))
    names.insert(name_of_fault(card, "", {}));
  EXPECT_THAT(names, ElementsAre("kill leader", "pause leader"));
}

}  // namespace
}  // namespace ordeal
