// What a team does with an invalid run, against model shops: play a round alone, stop at it, and accept it.

#include "controller/campaign/finish.h"
#include "controller/plan/round_choice.h"
#include "controller/report/round_table.h"
#include "tests/controller/verdict/model_shop.h"
#include "tests/controller/verdict/virtual_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace ordeal::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;

/// It kills each component once.
ShopScenario shop_in_rounds(Trait trait, std::vector<KnownSymptom> known = {}) {
  ShopScenario scenario = draw_shop(Trait::kGivesUp, 1);
  scenario.trait = trait;
  scenario.plan.time_limit = seconds(200);
  scenario.plan.random_faults->outage = Duration();
  scenario.plan.random_faults->overtime = false;
  scenario.plan.system.known = std::move(known);
  return scenario;
}

report::VerdictRecord verdict_of_shop(const ShopScenario& scenario) {
  ModelShop shop(scenario);
  ModelShop fresh(scenario);
  const campaign::RunResult run = run_model(scenario, 1, shop, &fresh);
  // As `ordeal check` does.
  verdict::Evidence stored;
  stored.info = run.info;
  stored.stored = {.record = run.verdict};
  EXPECT_EQ(verdict::decide(&scenario.plan, run.history, stored).without_known, run.verdict.without_known);
  return run.verdict;
}

std::vector<std::string> names_of_rounds(const report::VerdictRecord& record) {
  std::vector<std::string> names;
  names.reserve(record.rounds.size());
  for (const report::RoundResult& round : record.rounds) names.push_back(round.name);
  return names;
}

TEST(RoundChoice, EachRoundCanBePlayedAloneByItsName) {
  ShopScenario whole = draw_shop(Trait::kBacksOff, 1);
  whole.plan.time_limit = seconds(200);
  whole.plan.random_faults->kinds = {"kill", "pause"};
  const std::vector<std::string> names = names_of_rounds(verdict_of_shop(whole));
  EXPECT_EQ(names.size(), 7);
  for (const std::string& name : names) {
    ShopScenario alone = whole;
    ASSERT_TRUE(choose_rounds({name}, {}, alone.plan).ok()) << name;
    const report::VerdictRecord record = verdict_of_shop(alone);
    EXPECT_THAT(names_of_rounds(record), ElementsAre(name));
    EXPECT_EQ(record.exit_code, 0) << name;
  }
}

TEST(RoundChoice, AConnectionThatTheRunDoesNotSeeMakesItVacuous) {
  ShopScenario scenario = draw_shop(Trait::kBacksOff, 1);
  ASSERT_TRUE(choose_rounds({"kill db", "long kill web"}, {}, scenario.plan).ok());
  const report::VerdictRecord record = verdict_of_shop(scenario);
  ASSERT_EQ(record.verdict, report::RunVerdict::kVacuous);
  EXPECT_THAT(record.vacuous.front().text, HasSubstr("'long kill web' matches no round"));
}

TEST(RoundChoice, APassSaysHowOftenTheRoundWasTried) {
  ShopScenario scenario = shop_in_rounds(Trait::kPlain);
  ASSERT_TRUE(choose_rounds({"kill db"}, {}, scenario.plan).ok());
  const auto says = [](const char* words) { return Contains(Field(&Unchecked::text, HasSubstr(words))); };
  EXPECT_THAT(verdict_of_shop(scenario).unchecked, says("kill db was tried only once"));
  scenario.plan.rounds_repeat = 5;
  const report::VerdictRecord record = verdict_of_shop(scenario);
  EXPECT_EQ(record.exit_code, 0);
  EXPECT_EQ(names_of_rounds(record), std::vector<std::string>(5, "kill db"));
  EXPECT_THAT(record.unchecked, says("fewer than 46% of tries. kill db was tried 5 times"));
}

TEST(RoundChoice, TriesEndWithTheFirstFailure) {
  ShopScenario scenario = shop_in_rounds(Trait::kLosesJobs);
  ASSERT_TRUE(choose_rounds({"kill db"}, {}, scenario.plan).ok());
  scenario.plan.rounds_repeat = 5;
  const report::VerdictRecord record = verdict_of_shop(scenario);
  EXPECT_EQ(record.exit_code, 1);
  EXPECT_THAT(names_of_rounds(record), ElementsAre("kill db"));
}

TEST(RoundChoice, ATimeLimitDropsShortRoundsBeforeALongOutage) {
  ShopScenario scenario = draw_shop(Trait::kGivesUp, 1);
  scenario.plan.random_faults->kinds = {"kill", "pause"};
  scenario.plan.random_faults->overtime = false;
  scenario.plan.time_limit = seconds(85);
  const report::VerdictRecord record = verdict_of_shop(scenario);
  EXPECT_THAT(names_of_rounds(record), Contains("long kill db"));
  EXPECT_THAT(record.unchecked, Contains(Field(&Unchecked::text, HasSubstr("because the load ended first"))));
  scenario.plan.time_limit = seconds(55);
  EXPECT_THAT(names_of_rounds(verdict_of_shop(scenario)), ::testing::Not(Contains("long kill db")));
}

TEST(RoundChoice, NoShortRoundFollowsALongOutage) {
  ShopScenario scenario = draw_shop(Trait::kBacksOff, 1);
  scenario.trait = Trait::kPlain;
  scenario.plan.random_faults->kinds = {"kill", "pause", "shutdown"};
  scenario.plan.random_faults->overtime = false;
  for (std::int64_t limit = 80; limit < 100; limit += 2) {
    scenario.plan.time_limit = seconds(limit);
    EXPECT_THAT(names_of_rounds(verdict_of_shop(scenario)).back(), HasSubstr("long ")) << limit;
  }
}

TEST(Inspection, TheLoadEndsWithTheFirstRoundThatLosesAWrite) {
  ShopScenario scenario = shop_in_rounds(Trait::kLosesJobs);
  scenario.plan.random_faults->outage = seconds(40);
  EXPECT_EQ(verdict_of_shop(scenario).rounds.size(), 4);
  scenario.plan.is_inspected = scenario.plan.stop_at_violation = true;
  const report::VerdictRecord record = verdict_of_shop(scenario);
  EXPECT_EQ(record.rounds.back().name, "kill db");
  EXPECT_EQ(record.rounds.back().outcome, report::RoundOutcome::kFailed);
  scenario.trait = Trait::kPlain;
  EXPECT_EQ(verdict_of_shop(scenario).rounds.size(), 4);
}

TEST(Inspection, SlowCountsDoNotLetAFailedRoundPass) {
  ShopScenario scenario = shop_in_rounds(Trait::kLosesJobs);
  scenario.plan.random_faults->outage = seconds(40);
  scenario.plan.is_inspected = scenario.plan.stop_at_violation = true;
  scenario.count_time = seconds(25);
  EXPECT_EQ(verdict_of_shop(scenario).rounds.back().name, "kill db");
}

TEST(Known, AnAcceptedSymptomStaysInvalidAndSetsNoExitCode) {
  for (const auto& [trait, symptom] : {std::pair(Trait::kLosesJobs, "half-done write"),
                                       std::pair(Trait::kLoginsStayDown, "partial recovery"),
                                       std::pair(Trait::kWorkerStops, "stalled work")}) {
    const report::VerdictRecord record =
        verdict_of_shop(shop_in_rounds(trait, {{"kill d*", symptom, "later"}}));
    EXPECT_EQ(record.verdict, report::RunVerdict::kInvalid) << symptom;
    EXPECT_EQ(record.exit_code, 0) << symptom << ": " << record.headline.text;
    for (const report::RoundResult& round : record.rounds)
      EXPECT_EQ(report::round_cell(round, "result"), round.name == "kill db" ? "known" : "passed") << symptom;
  }
}

TEST(Known, ASymptomOfSeveralRoundsMustBeAcceptedInEach) {
  EXPECT_EQ(
      verdict_of_shop(shop_in_rounds(Trait::kReplaysAll, {{"kill db", "duplicate", "later"}})).exit_code, 2);
  EXPECT_EQ(verdict_of_shop(shop_in_rounds(Trait::kReplaysAll, {{"kill *", "duplicate", "later"}})).exit_code,
            0);
}

TEST(Known, AnotherRoundOrSymptomIsNotAccepted) {
  for (const KnownSymptom& known :
       {KnownSymptom{"kill web", "half-done write", "later"}, KnownSymptom{"kill db", "duplicate", "later"}})
    EXPECT_EQ(verdict_of_shop(shop_in_rounds(Trait::kLosesJobs, {known})).exit_code, 1) << known.round;
}

TEST(Known, ASymptomInATableIsAcceptedOnlyThere) {
  const auto exit_code = [](Trait trait, const std::vector<std::string>& symptoms) {
    ShopScenario scenario = trait == Trait::kLosesJobs ? shop_in_rounds(trait) : draw_shop(trait, 1);
    for (const std::string& symptom : symptoms) scenario.plan.system.known.push_back({"*", symptom, "later"});
    return verdict_of_shop(scenario).exit_code;
  };
  EXPECT_EQ(exit_code(Trait::kLosesJobs, {"half-done write in read"}), 0);
  EXPECT_EQ(exit_code(Trait::kLosesJobs, {"half-done write in orders"}), 1);
  EXPECT_EQ(exit_code(Trait::kBreaksPromise, {"lost write in read"}), 1);
  EXPECT_EQ(exit_code(Trait::kBreaksPromise, {"lost write in read", "lost write in ord*"}), 0);
}

TEST(Headline, NamesOnlyWhatIsWrongAndCountsTheAcknowledgedWrites) {
  const std::string text = verdict_of_shop(draw_shop(Trait::kOnlyLogsFullDisk, 1)).headline.text;
  EXPECT_THAT(text, HasSubstr("was acknowledged, and has 1 row missing in `orders`. It went wrong"));
  EXPECT_THAT(text, HasSubstr(" acknowledged writes, "));
}

TEST(Known, TheHeadlineTellsTheNewSymptomBesideAKnownOne) {
  ShopScenario scenario = shop_in_rounds(Trait::kLosesJobs, {{"kill db", "half-done write", "later"}});
  scenario.plan.random_faults->outage = seconds(40);
  const report::VerdictRecord record = verdict_of_shop(scenario);
  EXPECT_EQ(record.exit_code, 1);
  EXPECT_THAT(record.headline.text, HasSubstr("round 4 (long kill db)"));
  EXPECT_EQ(report::first_failures(record.rounds).size(), 1);
}

TEST(Known, TheRestOfTheRunMustBeValid) {
  ShopScenario scenario = shop_in_rounds(Trait::kLosesJobs, {{"*", "half-done write", "later"}});
  scenario.plan.expect_operations = 1'000'000;
  const report::VerdictRecord record = verdict_of_shop(scenario);
  EXPECT_EQ(record.verdict, report::RunVerdict::kInvalid);
  EXPECT_EQ(record.exit_code, 2);
  EXPECT_EQ(record.vacuous.at(0).code, VacuousReason::kTooFewOperations);
}

TEST(Known, ALoadThatStopsAtAKnownSymptomProvesNothingAboutTheRest) {
  ShopScenario scenario = shop_in_rounds(Trait::kLosesJobs, {{"kill db", "half-done write", "later"}});
  scenario.plan.stop_at_violation = true;
  EXPECT_EQ(verdict_of_shop(scenario).exit_code, 2);
}

TEST(Known, AnOutageThatEndsTheLoadLeavesTheOtherRoundsUnproven) {
  ShopScenario scenario = shop_in_rounds(Trait::kLoginsStayDown, {{"kill db", "partial recovery", "later"}});
  scenario.plan.system.is_attached = true;
  EXPECT_EQ(verdict_of_shop(scenario).exit_code, 2);
}

}  // namespace
}  // namespace ordeal::testing
