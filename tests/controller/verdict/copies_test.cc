// Model shops that share the rounds of one plan, and the one verdict that they get.

#include "controller/verdict/copies.h"

#include "checkers/detail_members.h"
#include "controller/campaign/copy_board.h"
#include "controller/campaign/copy_runs.h"
#include "controller/report/round_table.h"
#include "controller/store/run_json.h"
#include "controller/verdict/commands/control.h"
#include "tests/controller/verdict/model_shop.h"
#include "tests/controller/verdict/virtual_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ranges>

namespace ordeal::testing {
namespace {

using report::RunVerdict;
using report::VerdictRecord;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::UnorderedElementsAreArray;

/// The groups are dealt beforehand, so that the copies can play one after the other.
class DealtClaims final : public RoundClaims {
 public:
  explicit DealtClaims(std::uint32_t copy) {
    shares_ = {copy, 3, false, {{"web", 1}, {"db", 2}, {"worker", 3}, {"long kill db", 3}}};
  }
  void claim(const std::vector<std::string>& /*groups*/, const Dependencies& /*connections*/) override {}
  const RoundShares& shares() override { return shares_; }

 private:
  RoundShares shares_;
};

ShopScenario shop_with_all_rounds(Trait trait) {
  ShopScenario scenario = draw_shop(Trait::kGivesUp, 1);
  scenario.trait = trait;
  scenario.plan.time_limit = seconds(200);
  scenario.plan.random_faults->kinds = {"kill", "pause"};
  return scenario;
}

VerdictRecord verdict_of_one_copy(ShopScenario scenario, RoundClaims* claims) {
  scenario.plan.claims = claims;
  ModelShop shop(scenario);
  ModelShop fresh(scenario);
  return run_model(scenario, 1, shop, &fresh).verdict;
}

verdict::CopyRecords records_of_three_copies(const ShopScenario& scenario) {
  verdict::CopyRecords records;
  for (const std::uint32_t copy : {1U, 2U, 3U}) {
    DealtClaims claims(copy);
    records.emplace(copy, verdict_of_one_copy(scenario, &claims));
  }
  return records;
}

VerdictRecord verdict_for_all(const verdict::CopyRecords& records) {
  return verdict::verdict_of_copy(verdict::leading_copy(records), records, {});
}

std::vector<std::pair<std::string, report::RoundOutcome>> outcomes_of(const VerdictRecord& record) {
  std::vector<std::pair<std::string, report::RoundOutcome>> outcomes;
  for (const report::RoundResult& round : report::all_rounds(record))
    outcomes.emplace_back(round.name, round.outcome);
  return outcomes;
}

auto has_code(std::string_view code) {
  return Contains(Field(&Unchecked::code, std::string(code)));
}

TEST(Copies, HaveTheRoundsAndTheVerdictOfOneCopy) {
  for (const Trait trait : {Trait::kPlain, Trait::kBacksOff, Trait::kGivesUp}) {
    const ShopScenario scenario = shop_with_all_rounds(trait);
    const VerdictRecord alone = verdict_of_one_copy(scenario, nullptr);
    const VerdictRecord shared = verdict_for_all(records_of_three_copies(scenario));
    EXPECT_EQ(shared.exit_code, trait == Trait::kGivesUp ? 1 : 0);
    EXPECT_EQ(shared.headline.kind, alone.headline.kind);
    EXPECT_THAT(outcomes_of(shared), UnorderedElementsAreArray(outcomes_of(alone)));
    EXPECT_THAT(shared.unchecked, Not(has_code("parts-spared")));
    EXPECT_THAT(shared.unchecked, Not(has_code("longer-faults")));
    EXPECT_THAT(shared.unchecked, Not(has_code("rounds-unplayed")));
  }
}

TEST(Copies, AStoredVerdictHasAllRoundsAndKnowsWhoseTheyAre) {
  const VerdictRecord shared =
      verdict_for_all(records_of_three_copies(shop_with_all_rounds(Trait::kGivesUp)));
  ASSERT_EQ(shared.copy, 3);
  const std::string text = report::print_verdict(shared);
  EXPECT_THAT(text, HasSubstr("pause web"));
  const Result<VerdictRecord> read = report::parse_verdict(text);
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(read->rounds.size(), 3);
  EXPECT_EQ(report::round_label(read->rounds.back()), "3.3");
  EXPECT_EQ(report::print_verdict(*read), text);
}

TEST(Copies, OneThatProvesNothingKeepsTheRunFromPassing) {
  const verdict::CopyRecords valid = records_of_three_copies(shop_with_all_rounds(Trait::kPlain));
  verdict::CopyRecords records = valid;
  records.at(2) = Error{ErrorCode::kInternal, "signal 9"};
  EXPECT_EQ(verdict_for_all(records).exit_code, 2);
  EXPECT_THAT(verdict_for_all(records).vacuous,
              ElementsAre(Field(&VacuousReason::text, HasSubstr("signal 9"))));

  const auto make_vacuous = [&](std::uint32_t copy, std::string_view code) {
    records.at(copy)->verdict = RunVerdict::kVacuous;
    records.at(copy)->vacuous.emplace_back(code, "why");
  };
  records = valid;
  make_vacuous(2, "marks-uncounted");
  EXPECT_EQ(verdict_for_all(records).verdict, RunVerdict::kVacuous);
  records = valid;
  make_vacuous(1, VacuousReason::kTooFewOperations);
  EXPECT_EQ(verdict_for_all(records).verdict, RunVerdict::kValid);
  for (auto& [number, record] : records) record->operations.ok = 20;
  EXPECT_EQ(verdict_for_all(records).verdict, RunVerdict::kVacuous);
  records = valid;
  make_vacuous(2, "no-round-passed");
  EXPECT_EQ(verdict_for_all(records).verdict, RunVerdict::kValid);
  make_vacuous(1, "no-round-passed");
  make_vacuous(3, "no-round-passed");
  EXPECT_EQ(verdict_for_all(records).verdict, RunVerdict::kVacuous);
  EXPECT_THAT(verdict::verdict_of_copy(3, valid, {}).unchecked, has_code("other-copies"));
}

TEST(Copies, AKnownSymptomOfOneHidesNothingOfAnother) {
  ShopScenario scenario = shop_with_all_rounds(Trait::kGivesUp);
  scenario.plan.system.known = {{"long *", "stalled work", "a restart cures it"}};
  verdict::CopyRecords records = records_of_three_copies(scenario);
  ASSERT_EQ(verdict_for_all(records).verdict, RunVerdict::kInvalid);
  EXPECT_EQ(verdict_for_all(records).exit_code, records.at(3)->exit_code);
  EXPECT_NE(verdict_for_all(records).exit_code, 1);
  records.at(2) = records_of_three_copies(shop_with_all_rounds(Trait::kLosesJobs)).at(2);
  EXPECT_EQ(verdict_for_all(records).copy, 2);
  EXPECT_EQ(verdict_for_all(records).exit_code, 1);
}

TEST(CopyBoard, AFirstCopyWithoutCompanyPlaysEverything) {
  campaign::CopyBoard board;
  board.claim({"db", "web"}, {{"web", "db"}});
  EXPECT_TRUE(board.shares().is_own("web"));
  EXPECT_THAT(board.shares().unclaimed(), IsEmpty());
  EXPECT_EQ(board.begin_copy(), std::nullopt);
}

TEST(CopyBoard, OnlyACopyThatHasClaimedRoundsCounts) {
  campaign::CopyBoard board;
  ASSERT_EQ(board.begin_copy(), 2);
  board.claim({"db", "web"}, {{"web", "db"}});
  EXPECT_THAT(board.shares().unclaimed(), ElementsAre("web"));
  EXPECT_FALSE(board.dismiss(2));
  ASSERT_EQ(board.begin_copy(), 3);
  EXPECT_FALSE(board.shares().answers_for("db", "web"));
  EXPECT_TRUE(board.shares().answers_for("db", "cron"));
  EXPECT_TRUE(board.dismiss(3));
  board.claim({"db", "web"}, {{"web", "db"}});
  EXPECT_THAT(board.shares().unclaimed(), ElementsAre("web"));
  board.lose(3, "stopped");
  board.lose(2, "killed");
  EXPECT_FALSE(board.is_complete());
  board.lose(1, "killed");
  EXPECT_TRUE(board.is_complete());
  EXPECT_THAT(board.records() | std::views::keys | std::ranges::to<std::vector>(), ElementsAre(1, 2));
  EXPECT_EQ(board.begin_copy(), std::nullopt);
}

TEST(Copies, NeedRoomOnTheProcessorsAndInMemory) {
  constexpr std::uint64_t kGiB = std::uint64_t{1} << 30U;
  EXPECT_TRUE(campaign::has_room_for_copy({0.15, kGiB}, 3, 2, 8 * kGiB));
  EXPECT_FALSE(campaign::has_room_for_copy({0.15, kGiB}, 4, 2, 8 * kGiB));
  EXPECT_FALSE(campaign::has_room_for_copy({0.5, kGiB}, 1, 16, 8 * kGiB));
  EXPECT_FALSE(campaign::has_room_for_copy({0.1, 6 * kGiB}, 1, 16, 8 * kGiB));
}

TEST(Control, NeedNotLastAsLongAsTheRunIfRestartsHaveCuredItsStalls) {
  ShopScenario scenario = shop_with_all_rounds(Trait::kWorkerStops);
  scenario.plan.random_faults->only = {"kill db", "long kill db"};
  scenario.plan.random_faults->gap_min = scenario.plan.random_faults->gap_max = seconds(60);
  ModelShop shop(scenario);
  ModelShop fresh(scenario);
  const campaign::RunResult run = run_model(scenario, 1, shop, &fresh);
  const std::vector<report::RoundResult> failed = report::first_failures(run.verdict.rounds);
  ASSERT_GE(failed.size(), 2);
  const Duration last_failure = std::ranges::max(failed, {}, &report::RoundResult::began).began;
  const Duration length(detail_number(verdict::control_of(run.history).value().value, "length_ns"));
  EXPECT_LT(length, last_failure);
  EXPECT_EQ(run.verdict.exit_code, 1);
}

TEST(FinalWait, ALongOutageGivesNoMoreTimeToWritesThatWereLostLongBefore) {
  ShopScenario scenario = shop_with_all_rounds(Trait::kLosesJobs);
  scenario.loses_once = true;
  scenario.plan.expect_recovery = seconds(2);
  scenario.plan.random_faults->gap_min = scenario.plan.random_faults->gap_max = seconds(6);
  const VerdictRecord record = verdict_of_one_copy(scenario, nullptr);
  ASSERT_EQ(record.exit_code, 1);
  ASSERT_EQ(record.rounds.back().name, "long kill db");
  EXPECT_LT(record.length - record.rounds.back().healed, scenario.plan.random_faults->outage * 2);
}

}  // namespace
}  // namespace ordeal::testing
