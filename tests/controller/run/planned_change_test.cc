// The rules for planned changes and for what a platform does, against a fake cluster in virtual time.

#include "controller/run/commands/same_error.h"
#include "controller/verdict/release/change_causes.h"
#include "controller/verdict/rounds.h"
#include "tests/controller/run/fake_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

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
  std::string text = verdict::uncounted_losses(facts, facts.faults.at(0));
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
  ChangeFacts facts = {};

  std::string verdict() {
    Value::Map all = JsonFields::write(facts);
    all.insert(measured.begin(), measured.end());
    script.measured = all;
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
  EXPECT_THAT(rollout.verdict(), StartsWith("not a violation: it lost"));
  rollout.plan.expect_lossless = true;
  EXPECT_THAT(rollout.verdict(), HasSubstr("requests-dropped"));
  rollout.measured["lossless"] = true;
  rollout.plan.expect_lossless = false;
  EXPECT_THAT(rollout.verdict(), Not(HasSubstr("requests-dropped")));
}

TEST(PlannedChange, OfASingleReplicaNamesTheKeyThatAcceptsItsLosses) {
  Rollout rollout;
  EXPECT_THAT(rollout.verdict(), Not(HasSubstr("lossless_replicas")));
  rollout.measured["single_replica"] = true;
  EXPECT_THAT(rollout.verdict(), HasSubstr("add `lossless_replicas: 2` to system.yaml"));
  // The plan overrides that key, so the advice would not work.
  rollout.plan.expect_lossless = true;
  EXPECT_THAT(rollout.verdict(),
              ::testing::AllOf(HasSubstr("requests-dropped"), Not(HasSubstr("lossless_replicas"))));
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
  EXPECT_THAT(rollout.verdict(), ::testing::EndsWith("unchecked change-requests"));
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
  rollout.measured["pre_stop"] = true;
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

/// A long one, in which only the load through the Service loses requests, this long after it was asked for.
Rollout losing_at(std::int64_t ms, std::vector<ChangeFact> facts, bool cut = false) {
  Rollout rollout{plan_with(event(seconds(1), seconds(12), {"rollout", "", "n1"}))};
  rollout.plan.time_limit = seconds(17);
  rollout.plan.load.rate = 20;
  rollout.measured["pre_stop"] = true;
  rollout.drops_at_ms.clear();
  rollout.facts = {.facts = std::move(facts),
                   .sent_before = 100,
                   .sent_new = 500,
                   .sent_kept = 400,
                   .losses = {{ms, ms + 10, 4, "it broke", cut, cut}},
                   .why_unsent = ""};
  return rollout;
}

ChangeFact stop_of_pod(std::int64_t to_ms, bool has_pre_stop) {
  return {.kind = ChangeFact::kStopped,
          .from_ms = 2000,
          .to_ms = to_ms,
          .text = "pod a stopped",
          .is_entry = true,
          .has_pre_stop = has_pre_stop};
}

TEST(PlannedChange, SaysWhichLoadLostARequestAndWhatThePlatformReported) {
  EXPECT_THAT(
      losing_at(6400, {stop_of_pod(6500, true)}, /*cut=*/true).verdict(),
      HasSubstr(
          "lost 4 of 400 requests on kept connections through the Service (it broke). Events: at 3.2s, pod a "
          "stopped. Hint: the usual cause is a server that exits with open requests"));
  Rollout late;
  late.facts.sent_new = 10;
  EXPECT_THAT(late.verdict(), HasSubstr("as an ingress controller does"));
  EXPECT_THAT(late.verdict(), HasSubstr("but none through the Service"));
}

TEST(PlannedChange, GetsOnlyAHintThatItsFactsSupport) {
  ChangeFact failed = stop_of_pod(2500, true);
  failed.hook_failed = true;
  ChangeFact killed = stop_of_pod(9000, false);
  killed.was_killed = true;
  ChangeFact behind = stop_of_pod(6500, true);
  behind.is_entry = false;
  const ChangeFact joined{
      .kind = ChangeFact::kJoined, .from_ms = 2000, .to_ms = 2000, .text = "", .has_readiness = true};
  const ChangeFact empty{ChangeFact::kNoEndpoint, 2000, 5000, ""};
  const std::vector<std::tuple<std::int64_t, std::vector<ChangeFact>, const char*>> cases = {
      {2200, {joined, stop_of_pod(2500, false)}, "a missing `preStop`"},
      {2200, {joined, failed}, "the `preStop` that failed"},
      {2200, {joined, stop_of_pod(6500, true)}, "a `readinessProbe` that passes"},
      {8900, {joined, killed}, "a program that does not end"},
      {6400, {joined, behind}, "a server that exits with open requests"},
      {3000, {{ChangeFact::kStranger, 2000, 5000, ""}}, "a Job whose pod"},
      {3000, {{ChangeFact::kSelector, 1900, 1900, ""}, empty}, "a `selector`"}};
  for (const auto& [ms, facts, hint] : cases)
    EXPECT_THAT(losing_at(ms, facts).verdict(), HasSubstr(std::string("the usual cause is ") + hint));
  for (const ChangeFact& fact : {stop_of_pod(2500, false), joined, empty}) {
    EXPECT_THAT(
        losing_at(9000, {fact}).verdict(),
        ::testing::AllOf(HasSubstr("requests-dropped"), Not(HasSubstr("Hint")), Not(HasSubstr("Events"))));
  }
}

TEST(PlannedChange, IsNotBlamedForWhatItsServiceLostBeforeItOrWhileTheCopyWasRestored) {
  Rollout rollout = losing_at(5000, {});
  rollout.facts.until_ms = 4000;
  EXPECT_EQ(rollout.verdict(), "");
  rollout.facts.until_ms = 0;
  rollout.facts.from_ms = 1000;
  rollout.facts.losses.push_back({500, 510, 1, "it broke"});
  EXPECT_EQ(rollout.verdict(), "unchecked change-requests");
}

TEST(PlannedChange, OfAnyWorkloadMustLeaveItsServiceAnswering) {
  Rollout rollout;
  rollout.measured["lossless"] = false;
  rollout.drops_at_ms.clear();
  EXPECT_EQ(rollout.verdict(), "");
  rollout.facts.silent = {{"web", "connection refused"}};
  EXPECT_THAT(rollout.verdict(),
              StartsWith("service-dead: after the rollout of web, the Service web served"));
  rollout.facts.silent.front().withdrawn = true;
  EXPECT_EQ(rollout.verdict(), "unchecked service-withdrawn");
}

TEST(PlannedChange, TellsErrorsApartAsTheOtherRulesDo) {
  const std::vector<std::tuple<const char*, const char*, bool>> cases = {
      {"error 123", "error 124", true},
      {"no reply from web-5c8d-x9z", "no reply from web-7f6b-k2q", true},
      {"HTTP status 404", "HTTP status 503", false},
      {"exited with code 7", "exited with code 22", false}};
  for (const auto& [before, during, are_same] : cases) {
    ASSERT_EQ(is_same_error(before, during), are_same) << during;
    Rollout rollout = losing_at(5000, {});
    rollout.facts.from_ms = 1000;
    rollout.facts.losses = {{500, 510, 1, before}, {5000, 5010, 4, during}};
    EXPECT_THAT(rollout.verdict(), StartsWith(are_same ? "unchecked change-requests" : "requests-dropped"))
        << during;
  }
}

TEST(PlannedChange, OnABusyMachineIsBlamedOnlyForWhatASettingDooms) {
  for (const bool has_pre_stop : {false, true}) {
    Rollout rollout = losing_at(2200, {stop_of_pod(2500, has_pre_stop)});
    rollout.stall = seconds(12);
    EXPECT_THAT(rollout.verdict(), HasSubstr(has_pre_stop ? "vacuous stalled" : "requests-dropped"));
  }
}

TEST(PlannedChange, ThatTheApiServerRejectsHasFailed) {
  Rollout rollout;
  rollout.drops_at_ms.clear();
  rollout.measured["outcome"] = "stuck";
  rollout.facts.rejected = true;
  rollout.stall = seconds(1);
  EXPECT_THAT(rollout.verdict(), StartsWith("release-rejected: the rollout of web was rejected"));
}

TEST(PlannedChange, SaysWhatItsLoadLeavesOut) {
  Rollout rollout;
  rollout.drops_at_ms.clear();
  rollout.facts.why_unsent = "there is no image";
  rollout.facts.supervised = true;
  EXPECT_EQ(rollout.verdict(), "unchecked change-serviceunchecked change-process");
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

Script with_three_zones() {
  Script script;
  script.at_ms[100] = {Placement{{{"zone", {{"a", {NodeId(1)}}, {"b", {NodeId(2)}}, {"c", {NodeId(3)}}}}}}};
  return script;
}

TEST(ZoneTarget, APartitionAlsoCutsTheApiServer) {
  FaultEvent outage = event(seconds(1), seconds(1), {"partition", "", "zone/b"});
  const auto played = [&] {
    return report::faults_of(drive(plan_with(outage), 1, with_three_zones()).history).at(0);
  };
  EXPECT_THAT(played().isolated, ElementsAre(NodeId(2)));
  EXPECT_THAT(played().hosts, ElementsAre("api-server"));
  outage.request.hosts.emplace();
  EXPECT_THAT(played().hosts, IsEmpty());
}

TEST(ZoneTarget, FaultsThatBeginTogetherShareOne) {
  Plan plan = plan_with(event(seconds(1), seconds(1), {"partition", "", "zone"}));
  plan.fault_events.push_back(event(seconds(1), seconds(1), {"pause", "", "zone"}));
  std::set<std::string> picked;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const std::vector<report::FaultRecord> faults =
        report::faults_of(drive(plan, seed, with_three_zones()).history);
    EXPECT_EQ(faults.at(0).place, faults.at(1).place) << "seed " << seed;
    picked.insert(faults.at(0).place);
  }
  EXPECT_GT(picked.size(), 1U);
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
