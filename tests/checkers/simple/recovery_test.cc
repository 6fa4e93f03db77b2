// Whether somebody is served again when no fault is in force, and what each fault did to the service.

#include "checkers/final_reads.h"
#include "checkers/simple/availability.h"
#include "checkers/simple/outages.h"
#include "common/history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

/// A history in the order in which it is told; times are in ms.
class Timeline {
 public:
  void fault(std::int64_t from, std::int64_t to, const std::string& kind = "kill", std::int64_t id = 1) {
    const Value value = Value::Map{{"fault", id}, {"kind", kind}};
    nemesis(from, "start-" + kind, OpType::kInvoke, value);
    nemesis(from + 1, "start-" + kind, OpType::kOk, value);
    nemesis(to - 1, "stop-" + kind, OpType::kInvoke, value);
    nemesis(to, "stop-" + kind, OpType::kOk, value);
  }
  Op& nemesis(std::int64_t at, const std::string& f, OpType type, Value value = {}) {
    Op op;
    op.process = kNemesisProcess;
    op.f = f;
    op.type = type;
    op.value = std::move(value);
    return add(at, std::move(op));
  }
  /// One operation each `every` ms, which takes one.
  void asks(std::int64_t from, std::int64_t to, OpType outcome, std::string error = {},
            std::int64_t every = 100, std::uint32_t node = 1) {
    for (std::int64_t at = from; at < to; at += every) ask(at, at + 1, outcome, error, node);
  }
  void ask(std::int64_t at, std::int64_t end, OpType outcome, std::string error = {},
           std::uint32_t node = 1) {
    Op op;
    op.process = ProcessId(next_process_++);
    op.f = f_;
    op.key = "x";
    op.node = NodeId(node);
    op.type = OpType::kInvoke;
    if (is_examiner_) op.extra[std::string(kExaminerMark)] = true;
    add(at, op);
    op.type = outcome;
    op.error = std::move(error);
    add(end, std::move(op));
  }

  /// Of the operations that are told from now on.
  void kind(std::string f) { f_ = std::move(f); }
  void end_load() { is_examiner_ = true; }
  void probe(std::int64_t from, std::int64_t to, const Value& value, OpType outcome, std::string error = {}) {
    nemesis(from, "recovery-probe", OpType::kInvoke, value);
    nemesis(to, "recovery-probe", outcome, value).error = std::move(error);
  }

  [[nodiscard]] History history() const {
    History history = events_;
    std::stable_sort(history.begin(), history.end(),
                     [](const Op& a, const Op& b) { return a.time < b.time; });
    for (std::size_t i = 0; i < history.size(); ++i) history[i].index = static_cast<std::int64_t>(i);
    EXPECT_TRUE(check_well_formed(history).ok());
    return history;
  }
  [[nodiscard]] Finding judge(double limit = 15) const {
    AvailabilityLimits limits;
    limits.recovery_seconds = limit;
    limits.nothing_is_valid = limits.each_kind = true;
    return make_availability_checker(limits)->check(history(), {});
  }

 private:
  Op& add(std::int64_t at, Op op) {
    op.time = milliseconds(at);
    events_.push_back(std::move(op));
    return events_.back();
  }

  History events_;
  std::string f_ = "read";
  std::int64_t next_process_ = 0;
  bool is_examiner_ = false;
};

constexpr OpType kOk = OpType::kOk;
constexpr OpType kFail = OpType::kFail;

TEST(Recovery, AnOutageAfterAnyHealIsInvalidThoughTheLastOneWentWell) {
  Timeline told;
  told.asks(0, 4'000, kOk);
  told.fault(4'000, 6'000);
  told.asks(4'100, 35'000, kFail, "no_leader");
  told.fault(35'000, 36'000, "kill", 2);
  told.asks(36'500, 45'000, kOk);
  const Finding finding = told.judge();
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why,
              HasSubstr("no request was served for 29.000 s, from 6.000 s until the next fault at "
                        "35.000 s, though no fault was active"));
  EXPECT_THAT(finding.why, HasSubstr("no_leader"));
  const Outages outages = read_outages(finding.details);
  ASSERT_EQ(outages.outages.size(), 1U);
  EXPECT_EQ(outages.outages[0].time, (TimeSpan{seconds(6), seconds(35)}));
  EXPECT_EQ(told.judge(30).verdict, Verdict::kValid) << "a plan may allow it";
}

TEST(Recovery, AFaultThatCameBackWasActiveSinceItWasLastSeenGone) {
  const auto verdict = [](Duration seen_gone) {
    Timeline told;
    told.asks(0, 5'000, kOk);
    told.fault(1'000, 2'000, "drain");
    told.asks(5'000, 30'000, kFail, "draining");
    const Value value = Value::Map{{"fault", 1}, {"came_back", true}, {"earliest", seen_gone.ns()}};
    for (const char* f : {"start-drain", "stop-drain"}) {
      told.nemesis(30'000, f, OpType::kInvoke, value);
      told.nemesis(30'000, f, kOk, value);
    }
    told.asks(30'100, 31'000, kOk);
    return told.judge().verdict;
  };
  EXPECT_EQ(verdict(seconds(4)), Verdict::kValid);
  EXPECT_EQ(verdict(seconds(29)), Verdict::kInvalid);
}

TEST(Recovery, ACalmShorterThanTheLimitDecidesNothing) {
  Timeline told;
  told.asks(0, 1'000, kOk);
  for (std::int64_t i = 0; i < 10; ++i) told.fault(1'000 + 10'000 * i, 2'000 + 10'000 * i, "pause", i + 1);
  told.asks(1'100, 100'000, kFail, "no_leader");
  told.asks(100'000, 101'000, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, FaultsThatOverlapLeaveNoCalmBetweenThem) {
  Timeline told;
  told.fault(1'000, 20'000, "partition", 1);
  told.fault(2'000, 3'000, "kill", 2);
  told.fault(19'000, 40'000, "pause", 3);
  told.asks(1'100, 41'000, kFail, "no_leader");
  told.asks(41'000, 42'000, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, NobodyServedUntilTheEndIsInvalid) {
  Timeline told;
  told.asks(0, 3'000, kOk);
  told.fault(3'000, 6'000);
  told.asks(3'100, 22'000, kFail, "no_leader");
  EXPECT_THAT(told.judge().why, HasSubstr("until the end at 21.9"));
  EXPECT_EQ(told.judge().verdict, Verdict::kInvalid);
}

TEST(Recovery, AServiceThatWasNeverDisturbedIsHeldToItToo) {
  Timeline told;
  told.asks(0, 1'000, kOk);
  told.asks(1'000, 18'000, kFail, "no_leader");
  told.asks(18'000, 19'000, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kInvalid);
}

TEST(Recovery, SilenceInWhichNobodyAsksProvesNothing) {
  Timeline told;
  told.ask(0, 10, kOk);
  told.fault(1'000, 2'000);
  told.ask(60'000, 61'000, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
  told.ask(100'000, 100'001, kFail, "no_leader");
  told.ask(140'000, 140'001, kFail, "no_leader");
  told.ask(180'000, 180'010, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid) << "two refusals, forty seconds apart";
}

TEST(Recovery, OneLostRequestIsNoOutageWhileOthersAreServed) {
  Timeline told;
  told.ask(0, 60'000, OpType::kInfo, "timeout");
  told.ask(100, 110, kOk);
  told.ask(59'000, 59'010, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, WhoWaitsWithoutAnAnswerIsNotServed) {
  Timeline told;
  told.fault(1'000, 2'000);
  for (int i = 0; i < 5; ++i) told.ask(2'100, 62'100, OpType::kInfo, "timeout");
  EXPECT_EQ(told.judge().verdict, Verdict::kInvalid);
}

TEST(Recovery, AMismatchIsAnAnswer) {
  Timeline told;
  told.asks(0, 20'000, kFail, "mismatch");
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, AFullDiskIsTheMachines) {
  Timeline told;
  told.asks(0, 30'000, kFail, "no_leader", 50);
  told.asks(5'000, 6'000, kFail, "disk_full");
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, ANodeThatCrashesIsNamed) {
  Timeline told;
  told.asks(0, 9'000, kOk);
  told.nemesis(4'000, "crash", OpType::kInvoke, Value::Map{{"node", "n3"}, {"how", "signal 11"}}).error =
      "check failed: term > 0";
  const Finding finding = told.judge();
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_THAT(finding.why,
              HasSubstr("n3 crashed at 4.000 s with signal 11, before any fault was injected: "));
  EXPECT_THAT(finding.why, HasSubstr("check failed: term > 0"));
  EXPECT_EQ(read_outages(finding.details).crashes,
            (std::vector<Crash>{{NodeId(3), seconds(4), "signal 11"}}));
}

TEST(Recovery, ACrashNamesTheFaultBeforeItAndKeepsTheWholeLogLine) {
  Timeline told;
  told.asks(0, 9'000, kOk);
  told.fault(2'000, 3'000, "power");
  told.nemesis(4'000, "crash", OpType::kInvoke, Value::Map{{"node", "n3"}, {"how", "signal 6"}}).error =
      std::string(200, 'x') + " the log is damaged";
  EXPECT_THAT(told.judge().why, HasSubstr("signal 6, 1.000 s after the last fault (power): "));
  EXPECT_THAT(told.judge().why, HasSubstr("the log is damaged"));
}

Finding judge_writes_after_a_fault(bool worked_before, const std::string& error, std::uint32_t node = 1) {
  Timeline told;
  told.asks(0, 30'000, kOk);
  told.fault(2'000, 3'000);
  told.kind("write");
  if (worked_before) told.asks(10, 1'000, kOk);
  told.asks(3'010, 30'000, kFail, error, 100, node);
  return told.judge();
}

TEST(Recovery, EachKindOfOperationThatWorkedMustWorkAgain) {
  EXPECT_THAT(judge_writes_after_a_fault(true, "read-only").why, HasSubstr("no write was served for 26."));
  EXPECT_EQ(judge_writes_after_a_fault(false, "read-only").verdict, Verdict::kValid);
  EXPECT_EQ(judge_writes_after_a_fault(true, "mismatch").verdict, Verdict::kValid);
  // No write went to the node that serves.
  EXPECT_EQ(judge_writes_after_a_fault(true, "refused", 2).verdict, Verdict::kValid);
}

TEST(Recovery, AProbeThatGaveUpAfterTheLimitIsInvalid) {
  const auto judge = [](const Value& goal, std::int64_t to, OpType outcome, const char* error) {
    Timeline told;
    told.asks(0, 1'000, kOk);
    told.probe(1'000, to, goal, outcome, error);
    return told.judge();
  };
  const Value write = Value::Map{{"f", "write"}};
  EXPECT_THAT(judge(write, 16'000, kFail, "read-only").why, HasSubstr("no write was served for 15.000 s"));
  EXPECT_THAT(judge(Value::Map{{"node", "n2"}}, 16'000, kFail, "down").why,
              HasSubstr("n2 served no request"));
  EXPECT_EQ(judge(write, 15'000, kFail, "read-only").verdict, Verdict::kValid);
  // A fault may end a probe that is past the limit already.
  EXPECT_EQ(judge(write, 16'000, OpType::kInfo, "read-only").verdict, Verdict::kInvalid);
  EXPECT_EQ(judge(write, 16'000, kFail, "the client program hung").verdict, Verdict::kValid);
}

TEST(Recovery, AFreshRequestCountsWhileAllClientsWaitForOlderOnes) {
  Timeline told;
  told.fault(1'000, 3'000, "pause");
  told.ask(2'000, 20'000, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
  told.probe(3'500, 20'001, Value::Map{}, kOk);
  EXPECT_THAT(told.judge().why, HasSubstr("no request was served for 17.000 s"));
}

TEST(Recovery, ClientProgramsThatHangAreNoOutageUnlessOthersWereRefused) {
  Timeline told;
  told.asks(0, 20'000, OpType::kInfo, "the client program did not answer in time", 500);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
  EXPECT_NE(told.judge().details.find("hung-clients"), nullptr);
  told.asks(10, 20'000, kFail, "no_leader");
  EXPECT_EQ(told.judge().verdict, Verdict::kInvalid);
}

TEST(Recovery, ANodeThatNeverRejoinsIsNamed) {
  Timeline told;
  told.asks(0, 9'000, kOk);
  told.asks(10, 1'000, kOk, "", 100, 2);
  told.fault(1'000, 2'000);
  told.asks(1'010, 9'000, kFail, "refused", 100, 2);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
  EXPECT_THAT(told.judge().why, HasSubstr("; n2 last served at 0.911 s, and failed all 70 requests"));
}

TEST(Recovery, TheLongestGapLeavesOutTimeInWhichNobodyAsked) {
  Timeline told;
  told.ask(0, 10, kOk);
  told.ask(20, 30, kFail, "refused");
  told.ask(9'000, 9'300, kOk);
  EXPECT_THAT(told.judge().why, HasSubstr("the longest gap between successes was 0.320 s"));
}

TEST(Recovery, TheLongestGapLeavesOutTimeAfterTheLoadInWhichOnlyStandbysWereAsked) {
  Timeline told;
  told.asks(0, 1'000, kOk);
  told.asks(1'000, 2'900, kFail, "not_leader", 100, 2);
  told.asks(2'900, 4'000, kOk);
  told.end_load();
  told.asks(4'000, 64'000, kFail, "not_leader", 100, 2);
  told.ask(64'000, 64'001, kOk);
  EXPECT_THAT(told.judge(100).why, HasSubstr("the longest gap between successes was 2.000 s"));
  told.asks(64'100, 69'000, kFail, "refused");
  told.ask(69'099, 69'100, kOk);
  EXPECT_THAT(told.judge(100).why, HasSubstr("the longest gap between successes was 5.000 s"));
}

TEST(Recovery, WhomSomebodyOutsideHasKilledIsAFault) {
  Timeline told;
  told.asks(0, 1'000, kOk);
  told.nemesis(1'000, "killed", OpType::kInvoke, Value::Map{{"node", "n3"}});
  told.asks(1'100, 40'000, kFail, "no_leader");
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, AFaultThatNeverWasLeavesTheCalmWhole) {
  Timeline told;
  told.asks(0, 1'000, kOk);
  told.asks(1'000, 18'000, kFail, "no_leader");
  told.nemesis(8'000, "start-kill", OpType::kInvoke);
  told.nemesis(8'000, "start-kill", OpType::kInfo, Value::Map{{"skipped", true}}).error =
      "not asked for: down";
  EXPECT_EQ(told.judge().verdict, Verdict::kInvalid);
}

TEST(Recovery, AFaultThatWasSkippedDoesNotEndAnother) {
  Timeline told;
  told.asks(0, 4'000, kOk);
  told.fault(4'000, 34'000);
  told.asks(4'100, 34'000, kFail, "no_leader");
  told.nemesis(10'000, "start-kill", OpType::kInvoke, Value::Map{{"target", "leader"}});
  told.nemesis(10'001, "start-kill", OpType::kInfo, Value::Map{{"target", "leader"}, {"skipped", true}});
  told.asks(34'100, 40'000, kOk);
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, ACrashThatSomebodyAskedForIsAFault) {
  Timeline told;
  told.asks(0, 4'000, kOk);
  told.nemesis(1'000, "crash", OpType::kInvoke, "n1");
  told.nemesis(1'500, "crash", OpType::kInfo, Value::Map{{"n1", "killed"}});
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
}

TEST(Recovery, AFaultThatWasNotSeenGoneMayBeInForce) {
  Timeline told;
  told.asks(0, 1'000, kOk);
  const Value value = Value::Map{{"fault", 1}};
  told.nemesis(1'000, "start-kill", OpType::kInvoke, value);
  told.nemesis(1'100, "start-kill", OpType::kOk, value);
  told.nemesis(2'000, "stop-kill", OpType::kInvoke, value);
  told.nemesis(2'100, "stop-kill", OpType::kInfo, value).error = "n1 does not run";
  told.asks(1'100, 40'000, kFail, "no_leader");
  EXPECT_EQ(told.judge().verdict, Verdict::kValid);
  told.nemesis(3'000, "heal", OpType::kInvoke);
  told.nemesis(4'000, "heal", OpType::kOk);
  EXPECT_THAT(told.judge().why, HasSubstr("from 4.000 s"));
}

TEST(Recovery, KnowsJepsensFaults) {
  for (const auto& [begin, end] :
       {std::pair("start", "stop"), std::pair("kill", "start"), std::pair("pause", "resume"),
        std::pair("start-partition", "stop-partition")}) {
    Timeline told;
    told.asks(0, 1'000, kOk);
    for (const auto& [at, f] : {std::pair(1'000, begin), std::pair(30'000, end)}) {
      told.nemesis(at, f, OpType::kInvoke);
      told.nemesis(at + 100, f, OpType::kInfo);
    }
    told.asks(1'200, 40'000, kFail, "unavailable");
    told.asks(40'000, 41'000, kOk);
    EXPECT_EQ(told.judge().verdict, Verdict::kValid) << begin;
    EXPECT_EQ(told.judge(5).verdict, Verdict::kInvalid) << begin;
  }
}

TEST(Recovery, SaysWhatEachFaultDidToTheService) {
  Timeline told;
  told.asks(0, 20'000, kOk, "", 100, 1);
  told.fault(1'000, 4'000, "partition", 1);
  told.asks(50, 1'000, kOk, "", 100, 2);
  told.asks(1'050, 3'000, kFail, "no_leader", 100, 2);
  told.asks(3'050, 20'000, kOk, "", 100, 2);
  told.fault(10'000, 11'000, "pause", 2);
  const Outages outages = read_outages(told.judge().details);
  ASSERT_EQ(outages.faults.size(), 2U);
  const FaultOutage& first = outages.faults[0];
  EXPECT_EQ(first.fault, "1");
  EXPECT_EQ(first.kind, "partition");
  EXPECT_EQ(first.in_force, (TimeSpan{seconds(1), seconds(4)}));
  EXPECT_LE(first.nobody.value().length(), milliseconds(101));
  EXPECT_EQ(first.node, NodeId(2));
  EXPECT_EQ(first.some.value(), (TimeSpan{seconds(1), milliseconds(3'051)}));
  EXPECT_LE(outages.faults[1].some.value().length(), milliseconds(101));
}

TEST(Recovery, DetailsAreReadBack) {
  Outages outages;
  outages.faults = {
      {"1", "kill", {seconds(1), seconds(2)}, TimeSpan{seconds(1), seconds(3)}, std::nullopt, kNoNode},
      {"", "fault", {seconds(4), seconds(5)}, std::nullopt, TimeSpan{seconds(4), seconds(6)}, NodeId(2)}};
  outages.outages = {{{seconds(7), seconds(30)}, "no_leader", true}, {{seconds(40), seconds(60)}, "", false}};
  outages.crashes = {{NodeId(1), seconds(8), "exit code 3"}};
  Value::Map details;
  note_outages(outages, details);
  EXPECT_EQ(read_outages(details), outages);
  EXPECT_EQ(read_outages(Value()), Outages());
}

}  // namespace
}  // namespace ordeal::testing
