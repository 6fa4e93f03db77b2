// The first sentence of a result, made from what the checkers really find.

#include "controller/report/headline/headline.h"

#include "checkers/consistency/consistency.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/linearizability/objects/objects.h"
#include "checkers/simple/availability.h"
#include "checkers/simple/outages.h"
#include "checkers/simple/queue.h"
#include "checkers/simple/set_full.h"
#include "controller/report/headline/named_kind.h"
#include "controller/report/headline/subject.h"
#include "tests/checkers/history_builder.h"
#include "tests/controller/report/headline/story.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using ::ordeal::testing::HistoryBuilder;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

TEST(Headline, NamesAStaleReadOfALeaderThatIsCutOff) {
  Story story;
  story.write(1, "a", 1);
  story.cut_off(1);
  story.write(2, "b", 2);
  story.read(1, "a", 1);
  story.leads(1, 1, 0, 9);
  story.leads(3, 2, 0.45, 9);
  const Headline headline = story.headline();
  EXPECT_EQ(headline.text,
            "Stale read of x at 0.80 s: n1, cut off from all other nodes since 0.40 s, still answered as "
            "leader with the old value \"a\". n3 had taken over.");
  EXPECT_EQ(headline.kind, "stale read");
  EXPECT_EQ(headline.key, Value("x"));
  EXPECT_EQ(headline.time, milliseconds(800));
  EXPECT_EQ(headline.node, NodeId(1));
  EXPECT_EQ(headline.leader, NodeId(3));
  EXPECT_EQ(headline.faults, std::vector<std::string>{"partition n1 | n2 n3 n4 n5"});
}

TEST(Headline, NamesAWriteThatOnlyACutOffNodeConfirmedAsLost) {
  Story story;
  story.write(1, "a", 1);
  story.cut_off(1);
  story.write(1, "b", 1);
  story.read(2, "a", 2);
  story.leads(1, 1, 0, 0.65);
  EXPECT_EQ(
      story.headline().text,
      "Lost write of x at 0.80 s: n1, cut off from all other nodes since 0.40 s, acknowledged the write "
      "of \"b\" as leader at 0.60 s. Later, n2 answered with the old value \"a\".");
}

TEST(Headline, KnowsALostWriteByAVersionThatWentBack) {
  Story story;
  story.write(1, "a", 1, 10);
  story.write(1, "b", 1, 12);
  story.read(2, "b", 2, 12);
  story.kill(1);
  story.read(2, "a", 3, 10);
  story.write(2, "c", 3, 11);
  const Headline headline = story.headline();
  EXPECT_EQ(headline.kind, "lost write");
  EXPECT_THAT(headline.text, HasSubstr(". At that time, n1 was down."));
}

TEST(Headline, KnowsAWriteThatWasDoneTwiceByItsTwoVersions) {
  Story story;
  story.write(1, "a", 1, 10);
  story.write(1, "b", 1, 12);
  story.read(2, "a", 2, 15);
  EXPECT_EQ(story.headline().text,
            "Duplicate write of x at 0.60 s: the write of \"a\" took effect a second time and undid a newer "
            "one. This shows in an answer of n2.");
}

TEST(Headline, SaysNoMoreThanTheHistoryShows) {
  Story story;
  story.write(1, "a", 1);
  story.write(1, "b", 1);
  story.read(2, "a", 2);
  EXPECT_EQ(story.headline().kind, "stale read or lost write");
  story.read(3, "b", 1);
  EXPECT_EQ(story.headline().kind, "stale read");
}

TEST(Headline, KnowsALostWriteByAnOldValueThatStays) {
  Story story;
  story.write(1, "a", 1);
  story.write(1, "b", 1);
  story.read(2, "b", 1);
  for (int i = 0; i < 3; ++i) story.read(2, "a", 2);
  EXPECT_EQ(story.headline().kind, "stale read or lost write");
  story.read(3, "a", 3);
  EXPECT_EQ(story.headline().kind, "lost write");
}

TEST(Headline, TellsALostElementFromItsAcknowledgement) {
  Story story;
  story.cut_off(1);
  for (const int element : {7, 8}) {
    story.invoke(1, "add", element);
    story.ok(1);
    story.at(1);
  }
  story.join();
  for (int i = 0; i < 40; ++i) story.read(2, Value::List{}, 2);
  const Finding finding = make_set_full_checker(StaleReads::kForbidden)->check(story.slow(), {});
  const Headline headline = make_headline(story.slow(), {finding}, {}, 5);
  EXPECT_EQ(
      headline.text,
      "Lost write of x at 1.00 s: the write of 7 was acknowledged by n1 at 0.40 s, during a fault (partition "
      "n1 | n2 n3 n4 n5). It is missing from the read at 1.00 s and from all later reads. In total, 2 writes "
      "were lost.");
  EXPECT_EQ(headline.faults.size(), 1U);
}

TEST(Headline, NamesTheNewerValueThatWasReadWhenNobodyConfirmedItsWrite) {
  Story story;
  story.write(1, "a", 1);
  story.invoke(2, "write", "b");
  story.read(3, "b", 2);
  story.read(3, "a", 3);
  EXPECT_EQ(story.headline().text,
            "Stale read or lost write of x at 0.70 s: n3 answered with the old value \"a\", although \"b\" "
            "had been read at "
            "0.50 s.");
}

TEST(Headline, DoesWithoutNodesFaultsAndLeaders) {
  HistoryBuilder story;
  story.write(1, 1);
  story.write(1, 2);
  story.read(2, 1);
  story.read(2, 2);
  const Finding finding = make_linearizable_register_checker()->check(story.history(), {});
  EXPECT_EQ(make_headline(story.history(), {finding}, {}, 0).text,
            "Stale read of x at 0.01 s: process 2 answered with the old value 1.");
}

TEST(Headline, NamesTwoUpdatesOfOneValueALostUpdate) {
  Story story;
  story.write(1, "a", 1);
  story.cas(1, "a", "b", 1);
  story.cas(2, "a", "c", 2);
  EXPECT_EQ(story.headline().text,
            "Lost update of x at 0.60 s: two compare-and-sets from the same value \"a\" were both accepted, "
            "by n1 and n2.");
}

TEST(Headline, NamesTheNodeThatConfirmedBothUpdatesOnce) {
  Story story;
  story.write(1, "a", 1);
  story.cas(1, "a", "b", 2);
  story.cas(2, "a", "c", 2);
  EXPECT_EQ(
      story.headline().text,
      "Lost update of x at 0.60 s: two compare-and-sets from the same value \"a\" were both accepted by n2.");
}

TEST(Headline, NamesValuesThatShouldNotBeThere) {
  Story dirty;
  dirty.invoke(1, "write", "a");
  dirty.fail(1);
  dirty.read(2, "a", 2);
  EXPECT_EQ(
      dirty.headline().text,
      "Dirty read of x at 0.40 s: n2 answered with \"a\", although the write of that value had failed.");
  Story made_up;
  made_up.read(2, "a", 2);
  EXPECT_EQ(made_up.headline().text,
            "Thin-air read of x at 0.20 s: n2 answered with \"a\", which no client had written.");
}

TEST(Headline, KeepsWhatTheHistoryMakesUpOutOfTheTerminal) {
  Story story;
  story.read(2, "\x1b[2J\n", 2);
  EXPECT_THAT(story.headline().text, ::testing::Not(::testing::AnyOf(HasSubstr("\x1b"), HasSubstr("\n"))));
}

/// [[r x nil] [append y 1]] and the like; `read` answers.
Value transaction(Value::List micro_ops) {
  return micro_ops;
}
Value micro(const char* f, const char* key, Value value) {
  return Value::List{f, key, std::move(value)};
}

Headline strict_headline(const HistoryBuilder& story) {
  const Finding finding = make_consistency_checker("strict-serializable")->check(story.history(), {});
  EXPECT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  return make_headline(story.history(), {finding}, {}, 0);
}

TEST(Headline, TellsTransactionsInTheWordsOfTheField) {
  HistoryBuilder skew{Value()};
  skew.invoke(0, "txn", transaction({micro("r", "x", {}), micro("append", "y", 1)}));
  skew.invoke(1, "txn", transaction({micro("r", "y", {}), micro("append", "x", 2)}));
  skew.ok(0, transaction({micro("r", "x", Value::List{}), micro("append", "y", 1)}));
  skew.ok(1, transaction({micro("r", "y", Value::List{}), micro("append", "x", 2)}));
  skew.invoke(2, "txn", transaction({micro("r", "x", {}), micro("r", "y", {})}));
  skew.ok(2, transaction({micro("r", "x", Value::List{2}), micro("r", "y", Value::List{1})}));
  EXPECT_EQ(
      strict_headline(skew).text,
      "Write skew of x and y at 0.00 s: two transactions each read a value that the other one then changed.");

  HistoryBuilder lost{Value()};
  lost.invoke(0, "txn", transaction({micro("r", "x", {}), micro("append", "x", 1)}));
  lost.invoke(1, "txn", transaction({micro("r", "x", {}), micro("append", "x", 2)}));
  lost.ok(0, transaction({micro("r", "x", Value::List{}), micro("append", "x", 1)}));
  lost.ok(1, transaction({micro("r", "x", Value::List{}), micro("append", "x", 2)}));
  EXPECT_THAT(strict_headline(lost).text, StartsWith("Lost update"));
}

TEST(Headline, NamesARolledBackTransactionALostWrite) {
  HistoryBuilder story{Value()};
  const auto commit = [&](const char* f, const Value& asked, const Value& answered) {
    story.invoke(0, "txn", transaction({micro(f, "x", asked)}));
    story.ok(0, transaction({micro(f, "x", answered)}));
  };
  commit("append", 1, 1);
  commit("r", {}, Value::List{});
  EXPECT_EQ(strict_headline(story).kind, "stale read");
  commit("append", 2, 2);
  commit("r", {}, Value::List{2});
  EXPECT_THAT(strict_headline(story).text,
              StartsWith("Lost write of x at 0.00 s: the write of 1 was acknowledged"));
}

TEST(Headline, TellsOfOneObjectWhatItsCheckerSays) {
  HistoryBuilder story("q");
  story.invoke(1, "dequeue");
  story.ok(1, 7);
  const Finding finding = make_total_queue_checker()->check(story.history(), {});
  EXPECT_THAT(make_headline(story.history(), {finding}, {}, 0).text,
              StartsWith("Thin-air read of q at 0.00 s: 7 was dequeued"));
}

TEST(Headline, NamesWhoHeldALockTwice) {
  HistoryBuilder story("lock");
  for (const int process : {1, 2}) {
    story.invoke(process, "acquire");
    story.ok(process);
  }
  const Finding finding = make_linearizable_checker(make_mutex({}))->check(story.history(), {});
  EXPECT_EQ(make_headline(story.history(), {finding}, {}, 0).text,
            "Double lock of lock at 0.00 s: process 2 got the lock while process 1 held it.");
}

/// Each sentence is replaced by one that names other anomalies, in the forms that the checkers use.
Finding reworded(Finding finding) {
  const std::string other = "G0: in other words (resurrected)";
  finding.why = finding.summary = other;
  for (Witness& witness : finding.witnesses) {
    witness.why = witness.summary = other;
    for (WitnessStep& step : witness.stuck) step.text = other;
  }
  return finding;
}

TEST(Headline, KeepsItsKindWhenTheSentencesAreReworded) {
  const auto expect = [](const Checker& checker, const HistoryBuilder& story, std::string_view code,
                         std::string_view kind) {
    const Finding finding = checker.check(story.history(), {});
    EXPECT_EQ(anomaly_of(finding), code);
    EXPECT_EQ(make_headline(story.history(), {finding}, {}, 0).kind, kind);
    EXPECT_EQ(make_headline(story.history(), {reworded(finding)}, {}, 0).kind, kind);
  };
  HistoryBuilder queue("q");
  queue.invoke(1, "dequeue");
  queue.ok(1, 7);
  expect(*make_total_queue_checker(), queue, "unexpected", "thin-air read");

  HistoryBuilder set;
  set.invoke(1, "add", 7);
  set.ok(1);
  set.read(2, Value::List{});
  expect(*make_set_full_checker(StaleReads::kForbidden), set, "lost", "lost write");

  // However many reads were stale before it, the loss is told.
  HistoryBuilder stale_first;
  Value::List kept;
  for (int element = 1; element <= 7; ++element) {
    stale_first.invoke(1, "add", element);
    stale_first.ok(1);
    stale_first.read(2, kept);
    kept.emplace_back(element);
  }
  expect(*make_set_full_checker(StaleReads::kForbidden), stale_first, "lost", "lost write");
  stale_first.read(2, kept);
  expect(*make_set_full_checker(StaleReads::kForbidden), stale_first, "stale", "stale read");

  HistoryBuilder made_up;
  made_up.read(2, 1);
  expect(*make_linearizable_register_checker(), made_up, "non-linearizable", "thin-air read");

  HistoryBuilder aborted{Value()};
  aborted.invoke(0, "txn", transaction({micro("w", "x", 1)}));
  aborted.fail(0);
  aborted.invoke(1, "txn", transaction({micro("r", "x", {})}));
  aborted.ok(1, transaction({micro("r", "x", 1)}));
  for (const char* level : {"read-committed", "causal", "strict-serializable"})
    expect(*make_consistency_checker(level), aborted, "g1a", "dirty read");
}

TEST(Headline, TellsAWrongAnswerBeforeAnOutage) {
  EXPECT_EQ(make_headline({}, {outage()}, {}, 0).text, "No recovery: no request was served for 20s.");
  Story story;
  story.read(2, "a", 2);
  const Finding finding = make_linearizable_register_checker()->check(story.slow(), {});
  EXPECT_EQ(make_headline(story.slow(), {outage(), finding}, {}, 5).kind, "thin-air read");
}

TEST(Headline, SaysSinceWhenAndForHowLongNobodyWasServed) {
  Story story;
  story.write(1, "a", 1);
  story.kill(1);
  story.nemesis("stop-kill", Value::Map{{"fault", 2}});
  for (int i = 0; i < 60; ++i) {
    story.invoke(2, "write", i);
    story.fail(2, "no_leader");
  }
  const History history = story.slow();
  const Finding finding =
      make_availability_checker({.ok_fraction = {}, .gap_seconds = {}, .recovery_seconds = 5})
          ->check(history, {});
  ASSERT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  const Headline headline = make_headline(history, {finding}, {}, 5);
  EXPECT_EQ(headline.kind, "no recovery");
  EXPECT_THAT(
      headline.text,
      StartsWith(
          "No recovery at 0.60 s: after the last fault (kill n1) was healed, no request was served for 12"));
  EXPECT_THAT(headline.text,
              ::testing::EndsWith(" s, until the run ended. The clients' error was no_leader."));
}

TEST(Headline, NamesANodeThatCrashed) {
  Outages outages;
  outages.crashes = {{NodeId(3), milliseconds(5200), "signal 11"}};
  Value::Map details;
  note_outages(outages, details);
  Finding finding = outage();
  finding.details = details;
  EXPECT_EQ(make_headline({}, {finding}, {}, 0).text,
            "Crash at 5.20 s: n3 exited unexpectedly with signal 11, before any fault was injected.");
  Story story;
  story.kill(3);
  story.nemesis("stop-kill", Value::Map{{"fault", 2}});
  EXPECT_THAT(make_headline(story.slow(), {finding}, {}, 5).text,
              HasSubstr(" s after the last fault (kill n3)"));
}

TEST(Headline, TellsWhatWasSeenDuringTheLoadWhenNoCheckerGotSoFar) {
  Story story;
  story.read(2, "a", 2);
  Finding live;
  live.checker = "live";
  live.verdict = Verdict::kInvalid;
  live.details = Value::Map{{"invoke", 0}, {"complete", 1}};
  EXPECT_EQ(make_headline(story.slow(), {live}, {}, 5).kind, "thin-air read");
}

TEST(Headline, TellsAStaleReadByTheWriteAReadOfItAndTheStaleRead) {
  Story story;
  story.write(1, "a", 1);
  story.write(1, "b", 1);
  story.read(2, "a", 2);
  story.read(3, "b", 1);
  VerdictRecord verdict;
  verdict.findings = {outage(), make_linearizable_register_checker()->check(story.slow(), {})};
  verdict.headline = make_headline(story.slow(), verdict.findings, {}, 5);
  EXPECT_THAT(verdict.headline.operations, ElementsAre(2, 4, 6));
  EXPECT_EQ(verdict.headline.offending, 4U);
  EXPECT_EQ(subject_of(verdict).finding, &verdict.findings[1]);
  EXPECT_EQ(subject_of(verdict).witness, &verdict.findings[1].witnesses.at(0));
  const Witness told = told_witness(story.slow(), verdict).value();
  EXPECT_EQ(told.stuck.front().invoke, 4U);
  EXPECT_EQ(std::ranges::count(told.stuck, 6U, &WitnessStep::invoke), 1) << "the checker needs no later read";
}

TEST(Headline, TellsAStaleReadByTheValueThatTheWitnessHas) {
  Story story;
  story.cut_off(1);
  story.write(1, "a", 2);
  story.write(1, "b", 2);
  story.read(2, "b", 3);
  story.read(3, Value(), 1);
  const Witness witness = make_linearizable_register_checker()->check(story.slow(), {}).witnesses.at(0);
  const Headline headline = story.headline();
  EXPECT_THAT(headline.operations, ElementsAre(4, 6, 8));
  EXPECT_THAT(headline.operations, ::testing::Contains(witness.longest.back().invoke));
}

TEST(Headline, BlamesTheReadOfAWriteThatFailsLater) {
  Story story;
  story.invoke(1, "write", "a");
  story.read(2, "a", 2);
  story.fail(1);
  EXPECT_EQ(story.headline().kind, "dirty read");
  EXPECT_EQ(story.headline().offending, 1U);
  EXPECT_THAT(story.headline().operations, ElementsAre(0, 1));
}

TEST(Headline, DrawsTheLostElementThatItTells) {
  HistoryBuilder story{Value()};
  const auto commit = [&](const char* f, const Value& asked, const Value& answered) {
    story.invoke(0, "txn", transaction({micro(f, "x", asked)}));
    story.ok(0, transaction({micro(f, "x", answered)}));
  };
  commit("append", 1, 1);
  commit("append", 2, 2);
  commit("r", {}, Value::List{});
  commit("append", 3, 3);
  commit("r", {}, Value::List{3});
  VerdictRecord verdict;
  verdict.findings = {make_consistency_checker("strict-serializable")->check(story.history(), {})};
  verdict.headline = make_headline(story.history(), verdict.findings, {}, 0);
  EXPECT_EQ(verdict.headline.kind, "lost write");
  EXPECT_EQ(verdict.headline.offending, 4U);
  const Witness told = told_witness(story.history(), verdict).value();
  ASSERT_EQ(told.stuck.size(), 2U);
  EXPECT_THAT(verdict.headline.operations, ElementsAre(told.stuck[0].invoke, told.stuck[1].invoke));
  EXPECT_THAT(verdict.headline.text, HasSubstr(told.stuck[0].invoke == 0 ? "write of 1" : "write of 2"));
}

TEST(Headline, SaysThatAnOwnWriteWasMissedOnlyIfAReadLacksIt) {
  const auto kind_of = [](const Value& last_read) {
    HistoryBuilder story{Value()};
    story.invoke(1, "txn", transaction({micro("append", "x", 2)}));
    story.invoke(0, "txn", transaction({micro("r", "x", {}), micro("append", "x", 1), micro("r", "x", {})}));
    story.ok(1, transaction({micro("append", "x", 2)}));
    story.ok(0, transaction(
                    {micro("r", "x", Value::List{}), micro("append", "x", 1), micro("r", "x", last_read)}));
    Finding finding = make_consistency_checker("snapshot-isolation")->check(story.history(), {});
    std::erase_if(finding.witnesses, [](const Witness& witness) { return witness.anomaly != "internal"; });
    EXPECT_FALSE(finding.witnesses.empty());
    return make_headline(story.history(), {finding}, {}, 0).kind;
  };
  EXPECT_EQ(kind_of(Value::List{1, 2}), "non-repeatable read");
  EXPECT_EQ(kind_of(Value::List{2}), "own write missed");
}

TEST(Headline, CallsTheReadOfAFailedAddDirty) {
  HistoryBuilder story;
  story.invoke(1, "add", 7);
  story.read(2, Value::List{7});
  story.fail(1);
  const Finding finding = make_set_full_checker(StaleReads::kForbidden)->check(story.history(), {});
  const Headline headline = make_headline(story.history(), {finding}, {}, 0);
  EXPECT_EQ(headline.kind, "dirty read");
  EXPECT_EQ(headline.offending, 1U);
}

TEST(Headline, BlamesTheReadThatLacksAnElementAndNotTheOneThatHasIt) {
  Story story;
  story.invoke(1, "add", 7);
  story.ok(1);
  story.read(2, Value::List{}, 2);
  story.read(3, Value::List{7}, 1);
  const Finding finding = make_set_full_checker(StaleReads::kForbidden)->check(story.slow(), {});
  const Headline headline = make_headline(story.slow(), {finding}, {}, 5);
  EXPECT_THAT(headline.text, StartsWith("Stale read of x at 0.40 s"));
  EXPECT_EQ(headline.node, NodeId(2));
  EXPECT_THAT(headline.operations, ElementsAre(0, 2, 4));
}

TEST(Headline, DoesNotTakeTheNameOfACodeThatOnlyBeginsAlike) {
  EXPECT_THAT(named_kind("lost-commit").kind, Not("lost write"));
  EXPECT_THAT(named_kind("g0-realtime").tale, Not(HasSubstr("uncommitted")));
  EXPECT_THAT(named_kind("g1c-realtime").tale, Not(HasSubstr("read from each other")));
  EXPECT_THAT(named_kind("g-single-realtime", 3).tale, Not(HasSubstr("completed before it began")));
}

TEST(Headline, IsEmptyWhereNothingIsViolated) {
  EXPECT_EQ(make_headline({}, {}, {}, 0), Headline());
}

}  // namespace
}  // namespace ordeal::report
