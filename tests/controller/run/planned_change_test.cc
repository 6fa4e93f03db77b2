// The rules for planned changes and for what a platform does, against a fake cluster in virtual time.

#include "controller/verdict/rounds.h"
#include "tests/controller/run/fake_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// The anomalies with their hints, the vacuous codes, and the codes of what was not checked.
/// `stall`: of the controller, just before the heal.
std::string platform_verdict(const Plan& plan, const Script& script, Duration stall = {}) {
  History events = drive(plan, 1, script).history;
  if (stall > Duration()) {
    const auto heal = std::ranges::find(events, "stop-rollout", &Op::f);
    Op line = *heal;
    line.f = "stalled";
    line.value = Value::Map{{"ns", stall.ns()}};
    events.insert(heal, line);
  }
  const HistoryTable history = events;
  const report::RunInfo info;
  const verdict::RoundFacts facts{plan, history, info};
  verdict::Decision decision;
  verdict::judge_changes(facts, decision);
  verdict::judge_platform_ends(facts, decision);
  std::string text;
  for (const Finding& finding : decision.findings) {
    for (const Witness& witness : finding.witnesses) text += witness.anomaly + ": " + witness.why;
  }
  for (const auto& reason : decision.vacuous) text += "vacuous " + reason.code;
  for (const Unchecked& part : decision.unchecked) text += "unchecked " + part.code;
  return text;
}

struct Rollout {
  Plan plan = plan_with(event(seconds(3), seconds(1), {"rollout", "", "n1"}));
  Value::Map measured = {{"outcome", "ended"}, {"workloads", "web"}, {"lossless", true}, {"pre_stop", false}};
  std::vector<std::int64_t> drops_at_ms = {3500};
  Script script = {};
  Duration stall = {};

  std::string verdict() {
    script.measured = measured;
    script.swallows = [this](const Call& call, Duration at) {
      return !call.of_examiner && std::ranges::any_of(drops_at_ms, [&](std::int64_t ms) {
        return ms <= at.ms() && at.ms() < ms + 20;
      });
    };
    return platform_verdict(plan, script, stall);
  }
};

TEST(PlannedChange, MustLoseNoRequest) {
  Rollout rollout;
  EXPECT_THAT(rollout.verdict(), HasSubstr("requests-dropped: the rollout of web"));
  EXPECT_THAT(rollout.verdict(), HasSubstr("a missing `preStop`"));
  rollout.drops_at_ms.clear();
  EXPECT_EQ(rollout.verdict(), "");
}

TEST(PlannedChange, OfAnotherWorkloadMayLoseRequestsUnlessThePlanForbidsIt) {
  Rollout rollout;
  rollout.measured["lossless"] = false;
  EXPECT_EQ(rollout.verdict(), "");
  rollout.plan.expect_lossless = true;
  EXPECT_THAT(rollout.verdict(), HasSubstr("requests-dropped"));
  rollout.measured["lossless"] = true;
  rollout.plan.expect_lossless = false;
  EXPECT_EQ(rollout.verdict(), "");
}

TEST(PlannedChange, IsNotBlamedForAnErrorOfTheBaseline) {
  Rollout rollout;
  rollout.drops_at_ms.push_back(1000);
  EXPECT_EQ(rollout.verdict(), "unchecked change-requests");
}

TEST(PlannedChange, IsNotBlamedForAnErrorThatAlsoOccursLongAfterIt) {
  Rollout rollout;
  rollout.plan.time_limit = seconds(20);
  rollout.drops_at_ms.push_back(17000);
  EXPECT_EQ(rollout.verdict(), "unchecked change-requests");
}

TEST(PlannedChange, IsBlamedForFarMoreErrorsThanTheBaselineHas) {
  Rollout rollout;
  rollout.drops_at_ms = {1000};
  rollout.plan.load.concurrency = 30;
  for (std::int64_t ms = 3500; ms < 4000; ms += 20) rollout.drops_at_ms.push_back(ms);
  EXPECT_THAT(rollout.verdict(), HasSubstr("requests-dropped"));
}

TEST(PlannedChange, OfSeveralKindsOfWorkloadSaysThatItsRequestsDoNotCount) {
  Rollout rollout;
  rollout.measured["lossless"] = false;
  rollout.measured["mixed"] = true;
  EXPECT_EQ(rollout.verdict(), "unchecked change-requests");
}

TEST(PlannedChange, IsNotBlamedForARequestThatHungBeforeIt) {
  Rollout rollout;
  rollout.plan.client.operation_timeout = rollout.plan.client.attempt_timeout = seconds(2);
  rollout.drops_at_ms = {1500};
  EXPECT_EQ(rollout.verdict(), "");
}

TEST(PlannedChange, IsNotBlamedForAnotherFault) {
  Rollout rollout;
  rollout.plan.fault_events.push_back(event(milliseconds(3200), milliseconds(500), {"kill", "", "n2"}));
  EXPECT_THAT(rollout.verdict(), ::testing::Not(HasSubstr("requests-dropped")));
}

TEST(PlannedChange, IsNotBlamedWhileTheMachineIsBusy) {
  Rollout rollout;
  rollout.stall = seconds(1);
  EXPECT_EQ(rollout.verdict(), "vacuous stalled");
  rollout.measured["outcome"] = "blocked";
  EXPECT_THAT(rollout.verdict(), HasSubstr("eviction-blocked"));
}

TEST(PlannedChange, ThatLostRequestsSaysWhichOthersItWasNotBlamedFor) {
  Rollout rollout;
  rollout.plan = plan_with(event(seconds(3), seconds(5), {"rollout", "", "n1"}));
  rollout.plan.time_limit = seconds(10);
  rollout.plan.client.operation_timeout = rollout.plan.client.attempt_timeout = milliseconds(200);
  rollout.drops_at_ms = {3500, 7500};
  EXPECT_THAT(rollout.verdict(), ::testing::Not(HasSubstr("unchecked")));
  rollout.stall = seconds(2);
  EXPECT_THAT(rollout.verdict(), HasSubstr("requests-dropped"));
  EXPECT_THAT(rollout.verdict(), ::testing::EndsWith("unchecked change-requests"));
}

TEST(PlannedChange, MustEndUnlessTheClusterHindersIt) {
  Rollout rollout;
  rollout.drops_at_ms.clear();
  for (const auto& [outcome, said] : {std::pair("blocked", "eviction-blocked"),
                                      {"stuck", "change-stuck"},
                                      {"hindered", "vacuous change-unfinished"}}) {
    rollout.measured["outcome"] = outcome;
    EXPECT_THAT(rollout.verdict(), HasSubstr(said));
  }
}

TEST(PlannedChange, ThatChangesNothingProvesNothing) {
  Rollout rollout;
  rollout.drops_at_ms.clear();
  rollout.measured["no_workload"] = true;
  EXPECT_EQ(rollout.verdict(), "vacuous change-unfinished");
  rollout.measured["hooks"] = true;
  EXPECT_EQ(rollout.verdict(), "unchecked change-requests");
}

TEST(PlannedChange, KeepsTheLoadGoingUntilItEnds) {
  Script script;
  script.fault_latency = seconds(4);
  const Ran ran = drive(plan_with(event(seconds(3), seconds(1), {"rollout", "", "n1"})), 1, script);
  const auto writes = [](const Ran& run) { return count(run.history, "write", OpType::kOk); };
  EXPECT_GT(writes(ran), writes(drive(short_plan(), 1)) * 3 / 2);
}

TEST(PlatformEnd, IsACrashUnlessAFaultHeldTheNodeOrThePlanAcceptsIt) {
  Script script;
  script.at_ms[4000] = {NodeDeath{.node = NodeId(2),
                                  .how = "its liveness probe",
                                  .words = "",
                                  .cause = kLivenessCause,
                                  .lead = seconds(2)}};
  Plan plan = plan_with(event(seconds(2), seconds(1), {"partition", "isolate-one", "n2"}));
  EXPECT_THAT(platform_verdict(plan, script), HasSubstr("crashed: n2 was ended by its liveness probe"));
  EXPECT_EQ(platform_verdict(plan_with(event(seconds(2), seconds(1), {"pause", "", "n2"})), script),
            "unchecked container-end");
  plan.expect_restarts = {kLivenessCause};
  EXPECT_EQ(platform_verdict(plan, script), "");
}

TEST(MachineTarget, IsAllNodesOfOneMachine) {
  Script script;
  script.at_ms[100] = {Placement{{{"machine", {{"a", {NodeId(1), NodeId(3)}}}}}}};
  const Ran ran = drive(plan_with(event(seconds(1), seconds(1), {"kill", "", "machine"})), 1, script);
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
  const std::vector<report::FaultRecord> faults = report::faults_of(ran.history);
  EXPECT_THAT(faults.at(0).nodes, ElementsAre(NodeId(1), NodeId(3)));
  EXPECT_EQ(faults.at(0).place, "a");
}

TEST(PlannedChange, ItsKeysSurviveTheStoredPlan) {
  const Plan plan = parse_plan(R"(version: 1
faults:
  events:
    - {at: 1s, for: 1s, fault: scale, target: n1, replicas: 4}
    - {at: 9s, for: 1s, fault: upgrade, chart: ../next, values: [a.yaml], set: {image.tag: "2, or 3"}}
expect: {lossless: false, restarts: [memory]})",
                               "plan.yaml")
                        .value();
  EXPECT_EQ(plan.fault_events.back().request.next.settings.at("image.tag"), "2, or 3");
  EXPECT_EQ(parse_plan(print_plan(plan), "plan.yaml").value(), plan);
}

}  // namespace
}  // namespace ordeal::testing
