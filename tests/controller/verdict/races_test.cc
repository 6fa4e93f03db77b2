// From the plays of a history to the findings that a user reads.

#include "checkers/detail_members.h"
#include "controller/results/summary.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/races/race_evidence.h"
#include "controller/verdict/rounds.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::verdict {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// A request that adds a coupon and a line of the audit, unless the coupon exists.
class CouponRaces : public ::testing::Test {
 protected:
  void add(RacePlay play, int rows, std::vector<std::string> errors = {"", ""}) {
    play.request = "write";
    play.errors = std::move(errors);
    play.held = play.call ? seconds(1) : Duration();
    for (const char* table : {"audit", "coupons"})
      play.reading.change[table] = {rows, 0, {{"text", std::vector<std::string>(rows, kFirstMark)}}, {}, {}};
    Op line = make_op(kNemesisProcess, kRacePlay, {}, JsonFields::write(play));
    line.index = std::ssize(history_);
    ASSERT_TRUE(history_.add(line).ok());
  }

  void SetUp() override {
    for (int i = 0; i < RaceEvidence::kSamples; ++i) {
      add({"in turn", "", Senders::kOne, Timing::kInTurn, true}, 1, {""});
      add({"in turn", "", Senders::kSameMark, Timing::kInTurn, true}, 1);
      for (const Timing order : {Timing::kInTurn, Timing::kReversed})
        add({"in turn", "", Senders::kTwoMarks, order, true}, 2);
    }
  }

  void double_at(const DatabaseCall& call) {
    for (int i = 0; i < RaceEvidence::kShowings; ++i)
      add({call.text, "", Senders::kSameMark, Timing::kHeld, false, call}, 2);
    for (int i = 0; i < RaceEvidence::kControls; ++i)
      add({call.text, "", Senders::kSameMark, Timing::kInTurn, true}, 1);
  }

  [[nodiscard]] Finding finding() const {
    const Plan plan;
    const report::RunInfo info;
    Decision decision;
    judge_races({plan, history_, info}, decision);
    return decision.findings.at(0);
  }

  [[nodiscard]] std::vector<std::string> texts() const {
    std::vector<std::string> all;
    const Finding found = finding();
    for (const Value& race : detail_list(found.details, "races")) all.push_back(detail_text(race, "text"));
    return all;
  }

  HistoryTable history_;
};

TEST_F(CouponRaces, AFindingNamesEachTableAndLeadsWithTheWriteThatRaces) {
  double_at({NodeId(1), "SELECT 1 FROM coupons", 1, false});
  double_at({NodeId(2), "SET visits", 1, true});
  double_at({NodeId(1), "INSERT INTO public.Coupons VALUES (?)", 1, true});
  double_at({NodeId(1), "INSERT INTO audit VALUES (?)", 1, true});
  EXPECT_THAT(texts(),
              ElementsAre("two requests `write` with the same mark added 2 rows to coupons instead of 1, "
                          "and added 2 rows to audit instead of 1. The first was held before `INSERT "
                          "INTO public.Coupons VALUES (?)`"));
}

TEST_F(CouponRaces, AnErrorAtOnceOnlyDiffers) {
  add({"at once", "", Senders::kSameMark, Timing::kAtOnce}, 1, {"", "ended with error: 500"});
  EXPECT_EQ(finding().verdict, Verdict::kValid);
  EXPECT_THAT(
      texts(),
      ElementsAre(HasSubstr("no serial attempt had. They were sent at once. One ended with error: 500")));
}

TEST_F(CouponRaces, TheSummaryHasEachFinding) {
  double_at({NodeId(1), "COMMIT", 1, true});
  add({"at once", "", Senders::kSameMark, Timing::kAtOnce}, 1, {"", "ended with error: 500"});
  report::VerdictRecord record;
  record.findings = {finding()};
  record.rounds = race_rounds(history_);
  const std::string text =
      report::results_markdown("races", 1, {{{report::result_of({}, record, {}), {}}}, {}});
  EXPECT_THAT(text, ::testing::ContainsRegex("Finding:[^\n]*2 rows to coupons[^\n]*\n\n..Differs:[^\n]*500"));
  EXPECT_THAT(text, HasSubstr("| round | trial | data | exits | result |"));
}

}  // namespace
}  // namespace ordeal::verdict
