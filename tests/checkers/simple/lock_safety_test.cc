// Locks: each of the four findings on histories that are wrong in one way, and what nobody knows.

#include "checkers/simple/lock_safety.h"

#include "tests/checkers/history_builder.h"
#include "tests/checkers/simple/told_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

constexpr std::int64_t kMillisecond = 1'000'000;

Finding check_locks(const HistoryBuilder& history, LockPart part = LockPart::kAll) {
  return make_lock_safety_checker(part)->check(history.history(), {});
}

/// An acquire that is ok, with members of its completion; the position of the invocation.
std::size_t acquires(HistoryBuilder& history, int process, Value::Map members = {}) {
  const std::size_t at = does(history, process, "acquire", {}, {});
  history[at + 1].extra = std::move(members);
  return at;
}
std::size_t releases(HistoryBuilder& history, int process) {
  return does(history, process, "release", {}, {});
}
/// An operation that the resource accepts.
std::size_t uses(HistoryBuilder& history, int process, const std::string& f, Value result,
                 Value::Map members = {}) {
  const std::size_t at = does(history, process, f, {}, std::move(result));
  history[at + 1].extra = std::move(members);
  return at;
}

TEST(LockOverlap, NamesBothHolders) {
  HistoryBuilder history;
  acquires(history, 0);
  releases(history, 0);
  const std::size_t first = acquires(history, 1);
  const std::size_t second = acquires(history, 2);
  const Finding finding = check_locks(history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(word(finding, "overlap"), "invalid");
  EXPECT_EQ(word(finding, "overrun"), "does-not-apply");
  EXPECT_EQ(word(finding, "fencing"), "does-not-apply");
  EXPECT_EQ(word(finding, "harm"), "does-not-apply");
  EXPECT_EQ(figure(finding, "overlaps"), 1);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, first);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(1).invoke, second);
  EXPECT_THAT(finding.why, HasSubstr("p2 acquired the lock \"x\" at 0.008 s, while p1 held it"));
  EXPECT_EQ(check_locks(history, LockPart::kFencing).verdict, Verdict::kUnknown);
}

/// `order`: k is a kill, p a partition, o an overlap, and . takes 20 ms.
Finding check_with_excuses(std::string_view order, bool forgiven = true) {
  HistoryBuilder history;
  for (const char step : order) {
    for (int i = 0; step == '.' && i < 10; ++i) releases(history, 3);
    if (step == 'o') {
      for (const int process : {1, 2}) acquires(history, process);
      for (const int process : {1, 2}) releases(history, process);
    } else if (step != '.') {
      const std::string kind = step == 'k' ? "kill" : "partition";
      for (const char* verb : {"start-", "stop-"}) does(history, -1, verb + kind, {}, {});
    }
  }
  return make_excusing_lock_checker(LockPart::kOverlap, {{"partition"}, milliseconds(10), forgiven})
      ->check(history.history(), {});
}

TEST(LockOverlap, AFaultExcusesOnlyWhatItCanExplain) {
  EXPECT_EQ(check_with_excuses("ko").verdict, Verdict::kValid);
  for (const char* order : {"ok", "k.o", "po", "ko.o"})
    EXPECT_EQ(check_with_excuses(order).verdict, Verdict::kInvalid) << order;
  const Finding reported = check_with_excuses("ko", /*forgiven=*/false);
  EXPECT_EQ(reported.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(reported, "explained"), 1);
}

TEST(LockOverlap, AHoldEndsWithItsValidity) {
  HistoryBuilder history;
  acquires(history, 0, {{"validity", 4 * kMillisecond}});
  history.invoke(1, "acquire");
  releases(history, 2);
  history.ok(1);  // at 6 ms; the first hold ended at 5
  EXPECT_EQ(check_locks(history).verdict, Verdict::kValid);
  history[1].extra["validity"] = 5 * kMillisecond;  // ends at the same moment
  EXPECT_EQ(check_locks(history).verdict, Verdict::kValid);
  history[1].extra["validity"] = 5 * kMillisecond + 1;
  EXPECT_EQ(check_locks(history).verdict, Verdict::kInvalid);
}

TEST(LockOverlap, PointsToTheModelMutexAfterAFailedRelease) {
  HistoryBuilder history;
  acquires(history, 0);
  releases(history, 0);
  const std::size_t second = acquires(history, 1);
  EXPECT_TRUE(check_locks(history, LockPart::kOverlap).unchecked.empty());
  history.invoke(1, "release");
  history.fail(1);
  acquires(history, 2);
  const Finding finding = check_locks(history, LockPart::kOverlap);
  EXPECT_EQ(finding.verdict, Verdict::kValid);
  ASSERT_EQ(finding.unchecked.size(), 1U);
  EXPECT_THAT(finding.unchecked.front().text, HasSubstr("--model mutex"));
  history[second + 1].extra["validity"] = kMillisecond;
  EXPECT_TRUE(check_locks(history, LockPart::kOverlap).unchecked.empty());
}

TEST(LockOverlap, LocksAreApart) {
  HistoryBuilder history;
  acquires(history, 0);
  history.key("y");
  acquires(history, 1);
  EXPECT_EQ(check_locks(history).verdict, Verdict::kValid);
}

TEST(LockOverlap, WhatNobodyKnowsIsNoHold) {
  HistoryBuilder history;
  history.invoke(0, "acquire");
  history.info(0);
  acquires(history, 1);
  history.invoke(1, "release");
  history.info(1);
  acquires(history, 2);
  history.invoke(2, "write", 1);
  history.info(2);  // perhaps it crashed, and its session with it
  acquires(history, 3);
  acquires(history, 3);  // once more by the same process
  EXPECT_EQ(check_locks(history).verdict, Verdict::kValid);
  acquires(history, 4);
  EXPECT_EQ(check_locks(history).verdict, Verdict::kInvalid);
}

TEST(LockOverrun, NamesTheClientThatSlept) {
  HistoryBuilder history;
  const std::size_t slept = acquires(history, 0, {{"validity", 3 * kMillisecond}});
  uses(history, 2, "read", {});
  const std::size_t other = acquires(history, 1, {{"validity", 100 * kMillisecond}});
  const std::size_t late = uses(history, 0, "write", 1);
  const Finding finding = check_locks(history);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(word(finding, "overlap"), "valid");
  EXPECT_EQ(word(finding, "overrun"), "invalid");
  const std::vector<WitnessStep>& steps = finding.witnesses.at(0).stuck;
  EXPECT_EQ(steps.at(0).invoke, slept);
  EXPECT_EQ(steps.at(1).invoke, other);
  EXPECT_EQ(steps.at(2).invoke, late);
  EXPECT_EQ(check_locks(history, LockPart::kOverlap).verdict, Verdict::kValid);
  EXPECT_EQ(check_locks(history, LockPart::kOverrun).verdict, Verdict::kInvalid);
}

TEST(LockOverrun, TheResourceKnowsBetterWhenItWasAccepted) {
  HistoryBuilder history;
  acquires(history, 0, {{"token", "a"}, {"validity", 5 * kMillisecond}});
  const std::size_t sent = history.invoke(0, "write", 1);  // in time, but the network is slow
  for (int i = 0; i < 4; ++i) uses(history, 5, "read", {});
  acquires(history, 1, {{"token", "b"}, {"validity", 100 * kMillisecond}});
  const std::size_t before = uses(history, 1, "write", 2, {{"token", "b"}, {"sequence", 1}});
  const std::size_t done = history.ok(0);
  history[done].extra = {{"token", "a"}, {"sequence", 2}};
  const Finding late = check_locks(history, LockPart::kOverrun);
  EXPECT_EQ(late.verdict, Verdict::kInvalid);
  EXPECT_EQ(late.witnesses.at(0).stuck.at(2).invoke, sent);
  history[before + 1].extra["sequence"] = 3;
  EXPECT_EQ(check_locks(history, LockPart::kOverrun).verdict, Verdict::kValid);
}

TEST(LockOverrun, OneResourceMayBeGuardedByTwoLocks) {
  HistoryBuilder history;
  for (int i = 0; i < 3; ++i) {
    acquires(history, 0);
    releases(history, 0);
  }
  acquires(history, 0);
  history.key("y");
  acquires(history, 1);
  history.key("counter");
  for (const auto& [process, lock] : {std::pair(0, "x"), std::pair(1, "y")})
    history[uses(history, process, "increment", {})].extra["lock"] = lock;
  EXPECT_EQ(check_locks(history, LockPart::kOverrun).verdict, Verdict::kValid);
  history.key("y");
  releases(history, 1);
  acquires(history, 2);
  history.key("counter");
  const std::size_t late = uses(history, 1, "increment", {});
  history[late].extra["lock"] = "y";
  const Finding finding = check_locks(history, LockPart::kOverrun);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(2).invoke, late);
}

TEST(LockOverrun, AnUnknownOutcomeIsNotAccepted) {
  HistoryBuilder history;
  acquires(history, 0, {{"validity", 2 * kMillisecond}});
  uses(history, 2, "read", {});
  acquires(history, 1);
  history.invoke(0, "write", 1);
  history.info(0);
  history.invoke(1, "write", 1);
  history.fail(1);
  EXPECT_EQ(check_locks(history).verdict, Verdict::kValid);
}

TEST(LockFencing, TokensOfTwoLocksAreNotCompared) {
  HistoryBuilder history;
  const auto send = [&](const char* lock, int token) {
    history.key(lock);
    acquires(history, token, {{"fence", token}});
    releases(history, token);
    history.key("file");
    const std::size_t sent = uses(history, token, "write", token, {{"fence", token}});
    history[sent].extra["lock"] = lock;
    return sent;
  };
  send("x", 7);
  const std::size_t first = send("y", 5);
  EXPECT_EQ(check_locks(history, LockPart::kFencing).verdict, Verdict::kValid);
  const std::size_t back = uses(history, 3, "write", 3, {{"fence", 3}});
  history[back].extra["lock"] = "y";
  const Finding finding = check_locks(history, LockPart::kFencing);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, first);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(1).invoke, back);
}

TEST(LockFencing, NamesTokensThatComeTwiceOrGoBack) {
  HistoryBuilder history;
  const std::size_t first = does(history, 0, "acquire", {}, 7);
  releases(history, 0);
  const std::size_t twice = acquires(history, 1, {{"fence", 7}});
  releases(history, 1);
  const std::size_t back = acquires(history, 2, {{"token", 6}});
  releases(history, 2);
  const Finding finding = check_locks(history, LockPart::kFencing);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(finding, "tokens-twice"), 1);
  EXPECT_EQ(figure(finding, "tokens-out-of-order"), 1);
  EXPECT_EQ(figure(finding, "tokens-gone-back"), 0);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, first);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(1).invoke, twice);
  EXPECT_EQ(finding.witnesses.at(1).stuck.at(0).invoke, first);
  EXPECT_EQ(finding.witnesses.at(1).stuck.at(1).invoke, back);
  EXPECT_EQ(check_locks(history, LockPart::kOverlap).verdict, Verdict::kValid);
}

TEST(LockFencing, TheHolderMayGetItsTokenAgain) {
  HistoryBuilder history;
  does(history, 0, "acquire", {}, 7);
  does(history, 0, "acquire", {}, 7);
  EXPECT_EQ(check_locks(history, LockPart::kFencing).verdict, Verdict::kValid);
  releases(history, 0);
  does(history, 0, "acquire", {}, 7);
  EXPECT_EQ(check_locks(history, LockPart::kFencing).verdict, Verdict::kInvalid);
}

TEST(LockFencing, NamesWhatTheResourceShouldHaveRefused) {
  HistoryBuilder history;
  does(history, 0, "acquire", {}, 1);
  releases(history, 0);
  does(history, 1, "acquire", {}, 2);
  const std::size_t fresh = uses(history, 1, "write", {}, {{"token", 2}, {"sequence", 5}});
  const std::size_t stale = uses(history, 0, "write", {}, {{"token", 1}, {"sequence", 6}});
  const Finding finding = check_locks(history, LockPart::kFencing);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(figure(finding, "tokens-gone-back"), 1);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, fresh);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(1).invoke, stale);
  history[stale + 1].extra["sequence"] = 4;
  EXPECT_EQ(check_locks(history, LockPart::kFencing).verdict, Verdict::kValid);
}

TEST(LockHarm, NamesTwoUpdatesOfOneValue) {
  HistoryBuilder history;
  acquires(history, 0);
  const std::size_t first = uses(history, 0, "update", Value::List{0, "a"});
  releases(history, 0);
  acquires(history, 1);
  uses(history, 1, "update", Value::List{"a", "b"});
  EXPECT_EQ(check_locks(history, LockPart::kHarm).verdict, Verdict::kValid);
  const std::size_t lost = uses(history, 1, "update", Value::List{0, "c"});
  const Finding finding = check_locks(history, LockPart::kHarm);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, first);
  EXPECT_EQ(finding.witnesses.at(0).stuck.at(1).invoke, lost);
}

TEST(LockHarm, ACounterHasWhatWasAccepted) {
  HistoryBuilder history;
  acquires(history, 0);
  does(history, 0, "increment", {}, {});
  does(history, 0, "add", 2, {});
  history.invoke(1, "increment");
  history.info(1);
  history.invoke(2, "increment");
  history.fail(2);
  for (const int value : {3, 4}) {
    does(history, 3, "read", {}, value);
    EXPECT_EQ(check_locks(history, LockPart::kHarm).verdict, Verdict::kValid) << value;
  }
  for (const int value : {2, 5}) {
    const std::size_t guilty = does(history, 3, "read", {}, value);
    const Finding finding = check_locks(history, LockPart::kHarm);
    EXPECT_EQ(finding.verdict, Verdict::kInvalid) << value;
    EXPECT_EQ(finding.witnesses.at(0).stuck.at(0).invoke, guilty);
    EXPECT_THAT(finding.why, HasSubstr("but the accepted updates allow only 3 to 4"));
  }
}

TEST(LockHarm, ACounterMayGoDownAndWhatElseMovesItIsUnknown) {
  HistoryBuilder history;
  acquires(history, 0);
  does(history, 0, "add", 3, {});
  does(history, 0, "decrement", {}, {});
  does(history, 0, "read", {}, 2);
  EXPECT_EQ(check_locks(history, LockPart::kHarm).verdict, Verdict::kValid);
  history.invoke(0, "reset");
  history.fail(0);
  does(history, 0, "read", {}, 3);
  EXPECT_EQ(check_locks(history, LockPart::kHarm).verdict, Verdict::kInvalid);
  does(history, 0, "reset", {}, {});
  does(history, 0, "read", {}, 0);
  EXPECT_EQ(check_locks(history, LockPart::kHarm).verdict, Verdict::kUnknown);
  EXPECT_THAT(check_locks(history, LockPart::kHarm).why, HasSubstr("is \"reset\""));
}

TEST(LockSafety, NamesTheOperationThatItCannotRead) {
  HistoryBuilder fence;
  acquires(fence, 0, {{"fence", "seven"}});
  EXPECT_EQ(check_locks(fence).verdict, Verdict::kUnknown);
  EXPECT_THAT(check_locks(fence).why, HasSubstr("operation 0, acquire of p0"));
  HistoryBuilder validity;
  acquires(validity, 0);
  acquires(validity, 0, {{"validity", -1}});
  EXPECT_THAT(check_locks(validity).why, HasSubstr("operation 2, acquire of p0"));
  HistoryBuilder update;
  acquires(update, 0);
  uses(update, 0, "update", 5);
  EXPECT_THAT(check_locks(update).why, HasSubstr("operation 2 of p0"));
  EXPECT_EQ(check_locks(update).verdict, Verdict::kUnknown);
  EXPECT_EQ(check_locks(update, LockPart::kOverlap).verdict, Verdict::kValid);
  EXPECT_EQ(check_locks(HistoryBuilder()).verdict, Verdict::kUnknown);
}

TEST(LockHarm, AReadNeedNotNameTheLock) {
  HistoryBuilder history;
  history.key("lock");
  acquires(history, 0);
  history.key("counter");
  for (int i = 0; i < 2; ++i) history[uses(history, 0, "increment", {})].extra["lock"] = "lock";
  uses(history, 1, "read", 1, {{"fence", 3}});
  EXPECT_EQ(check_locks(history, LockPart::kHarm).verdict, Verdict::kInvalid);
}

// Whoever adds without the lock may lose that, but what it adds is no harm.
TEST(LockHarm, WhoNamesNoLockMayHaveChangedTheCounter) {
  for (const bool first : {false, true}) {
    HistoryBuilder history;
    history.key("lock");
    acquires(history, 0);
    history.key("counter");
    if (first) uses(history, 1, "increment", {});
    history[uses(history, 0, "increment", {})].extra["lock"] = "lock";
    if (!first) uses(history, 1, "increment", {});
    uses(history, 1, "read", 2);
    const Finding finding = check_locks(history, LockPart::kHarm);
    EXPECT_EQ(finding.verdict, Verdict::kUnknown);
    EXPECT_THAT(finding.why, HasSubstr("names no lock"));
  }
}

TEST(LockHarm, WhoSetsUpACounterNeedsNoLock) {
  HistoryBuilder history;
  history.key("lock");
  acquires(history, 0);
  history.key("counter");
  history.write(2, 0);
  for (int i = 0; i < 2; ++i) history[uses(history, 0, "increment", {})].extra["lock"] = "lock";
  uses(history, 1, "read", 1);
  EXPECT_EQ(check_locks(history, LockPart::kHarm).verdict, Verdict::kInvalid);
}

TEST(LockFencing, ATokenIsThatOfTheLockThatIsNamed) {
  HistoryBuilder history;
  for (const auto& [lock, token] : {std::pair("x", 3), std::pair("y", 9)}) {
    history.key(lock);
    acquires(history, token, {{"fence", token}});
  }
  history.key("file");
  history[uses(history, 9, "write", 1, {{"fence", 9}})].extra["lock"] = "y";
  uses(history, 3, "read", 1, {{"fence", 3}});
  EXPECT_NE(check_locks(history, LockPart::kFencing).verdict, Verdict::kInvalid);
}

TEST(LockOverlap, WithoutTimesNobodyKnowsHowLongAHoldLasts) {
  HistoryBuilder history;
  acquires(history, 0, {{"validity", 5 * kMillisecond}});
  acquires(history, 1, {{"validity", 5 * kMillisecond}});
  History timeless = history.history();
  for (Op& op : timeless) op.time = Duration();
  const Finding finding = make_lock_safety_checker(LockPart::kOverlap)->check(timeless, {});
  EXPECT_EQ(finding.verdict, Verdict::kUnknown);
  EXPECT_THAT(finding.why, HasSubstr("the history has no times"));
}

}  // namespace
}  // namespace ordeal::testing
