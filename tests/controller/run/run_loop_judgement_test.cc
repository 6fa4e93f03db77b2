// What a run says of the system and of itself: recovery, crashes, and why it proves nothing.

#include "controller/run/final_answers.h"
#include "controller/run/parts.h"
#include "controller/run/run_loop.h"
#include "tests/controller/run/fake_cluster.h"
#include "workloads/bank.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::FieldsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(RunLoop, AListedFaultThatDoesNotComeMakesTheRunVacuousUnlessThePlanSaysOtherwise) {
  Plan plan = short_plan();
  plan.time_limit = seconds(12);
  plan.fault_events = {event(seconds(1), seconds(9), {"kill", "", "n1"}),
                       event(seconds(2), seconds(1), {"pause", "", "n1"})};
  plan.expect_faults = 2;
  EXPECT_THAT(texts_of(drive(plan, 1).summary.vacuous),
              Contains(HasSubstr("a fault in the plan did not occur: pause n1: ")));
  plan.expect_faults = 1;
  EXPECT_THAT(drive(plan, 1).summary.vacuous, IsEmpty());
  plan.fault_events[1].trigger = FaultTrigger{NodeEventKind::kLeaderElected};
  plan.fault_events[1].request.target = "that-node";
  plan.expect_faults = 2;
  EXPECT_THAT(texts_of(drive(plan, 1).summary.vacuous),
              Contains(HasSubstr("never fired, so the pause fault was not injected")));
}

TEST(RunLoop, AListedFaultThatWaitsForATargetUntilTheEndIsMissed) {
  Plan plan = short_plan();
  plan.time_limit = seconds(12);
  plan.fault_events = {event(seconds(1), seconds(11), {"kill", "", "n1"}),
                       event(seconds(11), seconds(1), {"pause", "", "n1"})};
  plan.expect_faults = 2;
  const Ran ran = drive(plan, 1);
  expect_well_formed(ran.history);
  EXPECT_EQ(count(ran.history, "start-pause", OpType::kInfo), 1U);
  EXPECT_THAT(
      ran.summary.vacuous,
      Contains(FieldsAre("fault-missed", HasSubstr("did not occur: pause n1: the load ended before"))));
}

TEST(RunLoop, ARunBelowItsPlansExpectationIsVacuous) {
  Plan plan = short_plan();
  plan.expect_operations = 5000;
  EXPECT_THAT(drive(plan, 1).summary.vacuous,
              ElementsAre(FieldsAre("too-few-operations", HasSubstr("the plan expects at least 5000"))));
}

// --- Whether the cluster serves ---------------------------------------------------------------------------

TEST(RunLoop, AClusterThatDoesNotComeBackIsAskedUntilItHasHadItsTime) {
  Script script;
  script.silent_from = seconds(3);
  Plan plan = plan_with(event(seconds(1), seconds(1), {"pause", "", "one"}));
  plan.expect_recovery = seconds(20);
  const Ran ran = drive(plan, 1, script);
  expect_well_formed(ran.history);
  EXPECT_EQ(ran.recovery.verdict, Verdict::kInvalid);
  EXPECT_THAT(ran.recovery.why, HasSubstr("no request was served for 2"));
  EXPECT_LE(ran.took, seconds(32));
}

TEST(RunLoop, AClusterThatServesAgainIsValid) {
  const Ran ran = drive(plan_with(event(seconds(1), seconds(1), {"kill", "", "all"})), 1);
  EXPECT_EQ(ran.recovery.verdict, Verdict::kValid) << ran.recovery.why;
  EXPECT_LE(ran.took, seconds(8));
}

TEST(RunLoop, TheTimeToCatchUpBeginsWhenTheClusterServesAgain) {
  Script script;
  // The final reads begin after 5 s of load, so the cluster serves just in time, and one key 8 s later.
  script.swallows = [](const Call& call, Duration at) {
    return at > seconds(5) && at < (call.body.contains(R"("r1")") ? seconds(27) : seconds(19));
  };
  const Ran ran = drive(short_plan(), 1, script);
  EXPECT_THAT(texts_of(ran.summary.vacuous), IsEmpty());
  EXPECT_GT(ran.took, seconds(27));
}

TEST(FinalAnswers, ANodesLatestAnswerIsThatOfTheReadThatWasInvokedLast) {
  BankWorkload workload({.accounts = 2});
  FinalAnswers answers(short_plan(), workload);
  const auto read = [](std::int64_t process, std::int64_t balance) {
    Op op = make_op(ProcessId(process), "read", "bank", Value::List{balance, 200 - balance});
    op.type = OpType::kOk;
    op.node = NodeId(1);
    return op;
  };
  const Op right = read(0, 100);
  const Op behind = read(1, 95);
  answers.invoked(right, false, MonotonicTime());
  answers.invoked(behind, false, MonotonicTime());
  answers.completed(behind, behind, false);
  answers.completed(right, right, false);
  EXPECT_FALSE(answers.settled());
  answers.invoked(right, true, MonotonicTime());
  answers.completed(right, right, true);
  EXPECT_TRUE(answers.settled());
}

TEST(RunLoop, ASimulatedRunHasProbesOnlyIfItExpectsEveryNodeToServe) {
  Plan plan = plan_with(event(seconds(1), seconds(1), {"kill", "", "n2"}));
  Script script;
  script.swallows = [](const Call& call, Duration at) {
    return at > seconds(1) && call.endpoint == NodeId(2);
  };
  const Ran ran = drive(plan, 1, script);
  EXPECT_EQ(count(ran.history, "recovery-probe", OpType::kInvoke), 0U);
  EXPECT_THAT(ran.recovery.why, HasSubstr("n2 last served at"));
  plan.expect_every_node = true;
  EXPECT_THAT(drive(plan, 1, script).recovery.why, HasSubstr("n2 served no request for 15."));
  EXPECT_EQ(drive(plan, 1).recovery.verdict, Verdict::kValid);
}

TEST(RunLoop, ANodeThatCrashesIsInTheHistoryAndInvalid) {
  Script script;
  script.at_ms[2000] = {NodeDeath{NodeId(3), "signal 11 (SIGSEGV)", "check failed: x", false}};
  const Ran ran = drive(short_plan(), 1, script);
  expect_well_formed(ran.history);
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
  EXPECT_EQ(ran.recovery.verdict, Verdict::kInvalid);
  EXPECT_THAT(ran.recovery.why, HasSubstr("n3 crashed at 2.000 s with signal 11 (SIGSEGV)"));
}

TEST(RunLoop, ANodeThatCrashesBeforeTheLoadIsInvalidToo) {
  Script script;
  script.has_leader = false;
  script.at_ms[2000] = {NodeDeath{NodeId(3), "exit code 3", "", false}};
  EXPECT_EQ(drive(short_plan(), 1, script).recovery.verdict, Verdict::kInvalid);
}

TEST(RunLoop, ANodeThatSomebodyElseKilledMakesTheRunVacuous) {
  Script script;
  script.at_ms[2000] = {NodeDeath{NodeId(3), "signal 9 (SIGKILL)", "", true}};
  const Ran ran = drive(short_plan(), 1, script);
  EXPECT_THAT(
      ran.summary.vacuous,
      ElementsAre(FieldsAre("killed-from-outside", "n3 was killed from outside with signal 9 (SIGKILL)")));
  EXPECT_EQ(ran.recovery.verdict, Verdict::kValid);
}

TEST(RunLoop, ANodeMayBeSlowToDieOfAMemoryFault) {
  Plan plan = plan_with(event(seconds(1), seconds(1), {"memory", "", "n3"}));
  plan.time_limit = seconds(10);
  const auto dying_at = [&](std::initializer_list<int> times_ms) {
    Script script;
    for (const int at : times_ms) script.at_ms[at] = {NodeDeath{NodeId(3), "exit code 2", "", false}};
    return drive(plan, 1, script);
  };
  const Ran ran = dying_at({4000});
  EXPECT_THAT(ran.summary.vacuous, ElementsAre(FieldsAre("died-after-fault", HasSubstr("n3 crashed"))));
  EXPECT_EQ(ran.recovery.verdict, Verdict::kValid);
  EXPECT_EQ(dying_at({9000}).recovery.verdict, Verdict::kInvalid);
  EXPECT_EQ(dying_at({1800, 4000}).recovery.verdict, Verdict::kInvalid)
      << "that is the process after the heal";
}

TEST(RunLoop, ANodeMayDieOfAMemoryFaultDuringAPause) {
  Plan plan = plan_with(event(seconds(1), seconds(2), {"memory", "", "n3"}));
  plan.fault_events.push_back(event(milliseconds(1500), milliseconds(500), {"pause", "", "n3"}));
  plan.time_limit = seconds(10);
  Script script;
  script.at_ms[4500] = {NodeDeath{NodeId(3), "signal 11 (SIGSEGV)", "", false}};
  EXPECT_EQ(drive(plan, 1, script).recovery.verdict, Verdict::kValid);
}

TEST(RunLoop, ANodeThatThePlanKillsIsNobodysCrime) {
  Script script;
  script.at_ms[2000] = {NodeDeath{NodeId(3), "signal 9 (SIGKILL)", "", true}};
  const Ran ran = drive(plan_with(event(seconds(1), seconds(2), {"kill", "", "n3"})), 1, script);
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
  EXPECT_EQ(count(ran.history, "killed", OpType::kInvoke), 0U);
}

TEST(RunLoop, AFullDiskIsTheReasonAndNotWhatCameOfIt) {
  Script script;
  script.full_from = milliseconds(400);
  const Ran ran = drive(short_plan(), 1, script);
  ASSERT_THAT(ran.summary.vacuous, ::testing::Not(IsEmpty()));
  EXPECT_THAT(ran.summary.vacuous.front().text, HasSubstr("because their disk is full"));
  EXPECT_EQ(ran.summary.vacuous.front().code, "disk-full");
  EXPECT_EQ(ran.recovery.verdict, Verdict::kValid);
}

TEST(RunLoop, SaysWhenAPhaseGivesUp) {
  const Plan plan = short_plan();
  RunLoop loop(plan, 1, make_workload(plan).value(), &make_client, MonotonicTime(0));
  loop.step({MonotonicTime(0) + seconds(12), WallTime()}, Wake{});
  EXPECT_EQ(loop.progress().phase, RunPhase::kStarting);
  EXPECT_EQ(loop.progress().in_phase, seconds(12));
  EXPECT_EQ(loop.progress().gives_up, seconds(30));
}

TEST(RunLoop, WithoutALeaderItGivesUp) {
  Script script;
  script.has_leader = false;
  const Ran ran = drive(short_plan(), 1, script);
  EXPECT_THAT(ran.history, IsEmpty());
  EXPECT_THAT(ran.summary.vacuous, ElementsAre(FieldsAre("not-ready", "no leader within 30.000s")));
  EXPECT_LE(ran.took, seconds(31));
}

TEST(RunLoop, WithALeaderThatAnswersNobodyItGivesUp) {
  Script script;
  script.silent_from = Duration();
  const Ran ran = drive(short_plan(), 1, script);
  EXPECT_THAT(texts_of(ran.summary.vacuous),
              ElementsAre(HasSubstr("no operation was answered within 30.000s, although n1 is the leader")));
}

}  // namespace
}  // namespace ordeal::testing
