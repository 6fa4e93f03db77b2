// From the rows before and after a play to the differences that count.

#include "controller/run/races/race_evidence.h"

#include "controller/systems/commands/row_changes.h"

#include <gtest/gtest.h>

namespace ordeal::commands {
namespace {

using Texts = std::vector<std::string>;

/// The marks of the play are mkzzzzz0000001 and mkzzzzz0000002.
ChangeReading reading_of(const std::string& before, const std::string& after, Texts ignore = {}) {
  Settings settings;
  settings.mark_prefix = "mkzzzzz";
  settings.ignore = std::move(ignore);
  Dump old;
  Dump now;
  add_read_output(before, old);
  add_read_output(after, now);
  return change_between(old, now, {"mkzzzzz0000001", "mkzzzzz0000002"}, settings);
}

TEST(RowChanges, NumbersHaveStepsAndTimesDoNotCount) {
  const auto change =
      reading_of(R"([{"id": 1, "sum": "9.10", "at": "2027-01-01", "paid_at": null, "note": "a"}])",
                 R"([{"id": 1, "sum": "9.30", "at": "2027-01-02", "paid_at": "2027-01-02"}])")
          .change.at("read");
  EXPECT_EQ(change.added + change.removed, 0);
  EXPECT_EQ(change.changes,
            (std::map<std::string, Texts>{{"sum", {"+0.2"}}, {"paid_at", {"not null"}}, {"note", {"null"}}}));
}

TEST(RowChanges, ATimeOfDayDoesNotCountInTheMorningEither) {
  const auto change =
      reading_of(R"([{"id": 1, "seen": "9:41:07", "n": 1}])", R"([{"id": 1, "seen": "9:41:08", "n": 2}])")
          .change.at("read");
  EXPECT_EQ(change.changes, (std::map<std::string, Texts>{{"n", {"+1"}}}));
}

TEST(RowChanges, ALargeBalanceHasAStepButATimeInDigitsHasNone) {
  const auto change =
      reading_of(
          R"([{"id": 1, "cents": 500000000, "seen": 1800000000, "touched": 20270101000000, "owner_id": 4}])",
          R"([{"id": 1, "cents": 500001000, "seen": 1800000001, "touched": 20270101000001, "owner_id": 5}])")
          .change.at("read");
  EXPECT_EQ(change.changes, (std::map<std::string, Texts>{{"cents", {"+1000"}}}));
}

TEST(RowChanges, NamesTheColumnsThatItTakesForTimes) {
  const ChangeReading reading =
      reading_of(R"([{"id": 1, "cents": 2000000000}])", R"([{"id": 1, "cents": 2000000050}])");
  EXPECT_TRUE(reading.change.empty());
  EXPECT_EQ(reading.set_aside, Texts{"read.cents"});
}

TEST(RowChanges, AGrowingListIsKnownByThePlaysMarks) {
  EXPECT_EQ(reading_of(R"([{"id": 1, "tags": "mkzzzzz0000009"}])",
                       R"([{"id": 1, "tags": "mkzzzzz0000009 MKZZZZZ0000002"}])")
                .change.at("read")
                .changes.at("tags"),
            Texts{kSecondMark});
}

TEST(RowChanges, PasswordsAndIgnoredPlacesStayOut) {
  const auto change =
      reading_of("{}",
                 R"({"users": [{"login": "mkzzzzz0000001", "password": "pear", "tries": 2}], "log": [1]})",
                 {"users.tries", "log"})
          .change;
  EXPECT_EQ(change.size(), 1U);
  EXPECT_EQ(change.at("users").rows, Texts{"added {login: $MARK_A}"});
}

TEST(RowChanges, LinesAreRowsByTheirFirstWord) {
  const auto change = reading_of("apples|5\r\npears|7\r\n", "apples|4\npears|5\nplums|1\n").change.at("read");
  EXPECT_EQ(change.added, 1);
  EXPECT_EQ(change.changes.at("word 2"), (Texts{"-1", "-2"}));
}

/// A request that adds an order, and takes one item from the stock.
class Purchases : public ::testing::Test {
 protected:
  static RacePlay play(Senders senders, Timing timing, int orders, int taken, Texts errors) {
    RacePlay made{"round", "buy", senders, timing, timing <= Timing::kReversed};
    made.errors = std::move(errors);
    if (orders > 0)
      made.reading.change["orders"] = {orders, 0, {{"buyer", Texts(orders, kFirstMark)}}, {}, {}};
    if (taken > 0) made.reading.change["stock"].changes["count"] = {std::to_string(-taken)};
    return made;
  }
  static RacePlay held(int orders, int taken, Texts errors = {"", ""}) {
    return play(Senders::kSameMark, Timing::kHeld, orders, taken, std::move(errors));
  }
  static RacePlay in_turn() { return play(Senders::kSameMark, Timing::kInTurn, 2, 2, {"", ""}); }

  void SetUp() override {
    for (int i = 0; i < RaceEvidence::kSamples; ++i) {
      evidence_.add(play(Senders::kOne, Timing::kInTurn, 1, 1, {""}));
      evidence_.add(in_turn());
      for (const Timing order : {Timing::kInTurn, Timing::kReversed})
        evidence_.add(play(Senders::kTwoMarks, order, 2, 2, {"", ""}));
    }
    ASSERT_EQ(evidence_.why_untestable(), "");
  }

  /// "ok", "differs" or "violation".
  [[nodiscard]] std::string result_of(const RacePlay& trial) const {
    const std::vector<RaceDifference> all = evidence_.differences(trial);
    return all.empty() ? "ok" : all.front().is_violation ? "violation" : "differs";
  }

  RaceEvidence evidence_;
};

TEST_F(Purchases, ARefusedRequestHasAllOfItsEffectOrNone) {
  EXPECT_EQ(result_of(held(2, 2)), "ok");
  EXPECT_EQ(result_of(held(1, 1)), "violation");
  EXPECT_EQ(result_of(held(1, 1, {"409", ""})), "ok");
  EXPECT_EQ(result_of(held(2, 2, {"500", ""})), "ok");
  EXPECT_EQ(result_of(held(0, 0, {"500", "500"})), "ok");
  EXPECT_EQ(result_of(held(0, 0, {"500", ""})), "violation");
  EXPECT_EQ(result_of(held(3, 2, {"500", ""})), "violation");
}

TEST_F(Purchases, AnErrorThatComesOnlyAtOnceIsShownUnlessItIsARefusal) {
  EXPECT_EQ(evidence_.new_error(held(1, 1, {"error: 409", "error: 500"})).value().found, Texts{"error: 500"});
  EXPECT_TRUE(evidence_.new_error(held(1, 1, {"", "ended with exit code 22"})));
  EXPECT_FALSE(evidence_.new_error(held(1, 1, {"", "error: 409"})));
  EXPECT_FALSE(evidence_.new_error(play(Senders::kOne, Timing::kLostReply, 1, 1, {"error: 500"})));
  evidence_.add(play(Senders::kSameMark, Timing::kInTurn, 1, 1, {"", "error: 500"}));
  EXPECT_FALSE(evidence_.new_error(held(1, 1, {"", "error: 500"}))) << "it also comes in turn";
}

TEST_F(Purchases, AHalfDoneRefusalDiffersUnlessItMustBeAtomic) {
  RacePlay half = held(2, 1, {"deadlock", ""});
  EXPECT_EQ(result_of(half), "differs");
  half.reading.atomic = true;
  EXPECT_EQ(result_of(half), "violation");
}

TEST_F(Purchases, ARetryMayLeaveTracesButNoSecondWrite) {
  RacePlay retried = play(Senders::kOne, Timing::kLostReply, 1, 1, {""});
  retried.reading.change["errors"].added = 1;
  EXPECT_EQ(result_of(retried), "ok");
  retried.reading.change["orders"].values["attempts"] = {"2"};
  EXPECT_EQ(result_of(retried), "differs");
  EXPECT_EQ(result_of(play(Senders::kOne, Timing::kLostReply, 2, 1, {""})), "violation");
  EXPECT_EQ(result_of(play(Senders::kOne, Timing::kLostReply, 1, 2, {""})), "violation");
}

TEST_F(Purchases, ADifferenceCountsAfterItsRepetitionsAndControls) {
  const RaceDifference lost = evidence_.differences(held(2, 1)).at(0);
  for (int i = 0; i < RaceEvidence::kShowings; ++i) {
    EXPECT_FALSE(evidence_.first_of_repeated(lost, Senders::kSameMark));
    evidence_.add(held(2, 1));
  }
  for (int i = 0; i < RaceEvidence::kControls; ++i) {
    EXPECT_FALSE(evidence_.is_confirmed(lost, Senders::kSameMark));
    evidence_.add(in_turn());
  }
  EXPECT_TRUE(evidence_.is_confirmed(lost, Senders::kSameMark));
  evidence_.add(play(Senders::kSameMark, Timing::kInTurn, 2, 1, {"", ""}));
  EXPECT_FALSE(evidence_.is_confirmed(lost, Senders::kSameMark)) << "it also happens in turn";
}

/// The first request comments on a post, and the second deletes the post with its comments.
RacePlay comment_and_delete(Timing timing, Texts errors, int comments, int removed = 1) {
  RacePlay made{"round", "comment", errors.size() == 1 ? Senders::kOne : Senders::kTwoMarks, timing,
                timing <= Timing::kReversed};
  made.errors = std::move(errors);
  made.reading.is_unlike = true;
  if (removed > 0) made.reading.change["posts"].removed = removed;
  if (comments > 0) made.reading.change["comments"].added = comments;
  return made;
}

TEST(RaceEvidence, TwoDifferentRequestsLeaveWhatOneOfTheirOrdersDoes) {
  RaceEvidence evidence;
  for (int i = 0; i < RaceEvidence::kSamples; ++i) {
    evidence.add(comment_and_delete(Timing::kInTurn, {""}, 1, 0));
    evidence.add(comment_and_delete(Timing::kInTurn, {"", ""}, 0));
    evidence.add(comment_and_delete(Timing::kReversed, {"404", ""}, 0));
  }
  EXPECT_EQ(evidence.why_untestable(), "");
  const auto result_of = [&](Texts errors, int comments, int removed = 1) -> std::string {
    const auto all =
        evidence.differences(comment_and_delete(Timing::kHeld, std::move(errors), comments, removed));
    return all.empty() ? "ok" : all.front().is_violation ? "violation" : "differs";
  };
  EXPECT_EQ(result_of({"", ""}, 0), "ok");
  EXPECT_EQ(result_of({"404", ""}, 0), "ok");
  EXPECT_EQ(result_of({"", "409"}, 1, 0), "ok");
  EXPECT_EQ(result_of({"", ""}, 1), "violation");
  EXPECT_EQ(result_of({"404", ""}, 1), "violation");
  EXPECT_EQ(result_of({"500", ""}, 1), "differs");
}

RacePlay invoices(Timing timing, int first, int second) {
  RacePlay made{"round", "bill", Senders::kSameMark, timing, timing == Timing::kInTurn};
  made.errors = {"", ""};
  made.reading.change["invoices"] = {
      2, 0, {{"number", {"INV-" + std::to_string(first), "INV-" + std::to_string(second)}}}, {}, {}};
  return made;
}

TEST(RaceEvidence, TwoRowsMayNotShareANumberThatCountsUp) {
  RaceEvidence evidence;
  for (const int first : {1, 3, 5}) evidence.add(invoices(Timing::kInTurn, first, first + 1));
  EXPECT_TRUE(evidence.differences(invoices(Timing::kHeld, 7, 8)).empty());
  EXPECT_EQ(evidence.differences(invoices(Timing::kHeld, 9, 9)).size(), 1U);
}

TEST(RaceEvidence, TwoRowsMayShareANumberThatComesAgainInTurn) {
  RaceEvidence evidence;
  for (const int first : {1, 4, 2}) evidence.add(invoices(Timing::kInTurn, first, first + 1));
  EXPECT_TRUE(evidence.differences(invoices(Timing::kHeld, 3, 3)).empty());
}

RacePlay counted(Timing timing, const char* step, bool has_marked_row) {
  RacePlay made{"round", "call", Senders::kOne, timing, timing == Timing::kInTurn};
  made.errors = {""};
  made.reading.change["hits"].changes["n"] = {step};
  if (has_marked_row) made.reading.change["notes"] = {1, 0, {{"text", {kFirstMark}}}, {}, {}};
  return made;
}

TEST(RaceEvidence, ARetryMayCountASecondAttemptUnlessTheCountIsItsOnlyWrite) {
  for (const bool has_marked_row : {true, false}) {
    RaceEvidence evidence;
    evidence.add(counted(Timing::kInTurn, "+1", has_marked_row));
    EXPECT_EQ(evidence.differences(counted(Timing::kLostReply, "+2", has_marked_row)).at(0).is_violation,
              !has_marked_row);
  }
}

TEST(RaceEvidence, NamesANumberWhoseStepVaries) {
  RaceEvidence evidence;
  evidence.add(counted(Timing::kInTurn, "+7", true));
  EXPECT_TRUE(evidence.uneven_columns().empty());
  evidence.add(counted(Timing::kInTurn, "+9", true));
  EXPECT_EQ(evidence.uneven_columns(), std::set<std::string>{"hits.n"});
}

TEST(RaceEvidence, AnObjectWhoseMembersAreNamedByIdsIsNotCompared) {
  const auto user = [](Timing timing, const std::string& id) {
    RacePlay made{"round", "sign-up", Senders::kSameMark, timing, timing == Timing::kInTurn};
    made.errors = {"", "400"};
    made.reading.change["users"] = {1, 0, {{"acl." + id + ".read", {"true"}}}, {}, {}};
    return made;
  };
  RaceEvidence evidence;
  for (const char* id : {"TAzNo", "BZjWF"}) evidence.add(user(Timing::kInTurn, id));
  EXPECT_TRUE(evidence.differences(user(Timing::kHeld, "QkaLs")).empty());
}

TEST(RaceEvidence, TwoUsersMayNotBothBeToldThatOneSeatIsTheirs) {
  const auto booking = [](Timing timing, const char* owner, Texts errors) {
    RacePlay made{"round", "book", Senders::kTwoMarks, timing, timing != Timing::kHeld};
    made.errors = std::move(errors);
    made.reading.change["seats"].changes["owner"] = {owner};
    return made;
  };
  RaceEvidence evidence;
  evidence.add(booking(Timing::kInTurn, kFirstMark, {"", "409"}));
  evidence.add(booking(Timing::kReversed, kSecondMark, {"409", ""}));
  EXPECT_TRUE(evidence.differences(booking(Timing::kHeld, kSecondMark, {"409", ""})).empty());
  EXPECT_FALSE(evidence.differences(booking(Timing::kHeld, kSecondMark, {"", ""})).empty());
  EXPECT_FALSE(evidence.differences(booking(Timing::kHeld, kFirstMark, {"409", ""})).empty());
}

}  // namespace
}  // namespace ordeal::commands
