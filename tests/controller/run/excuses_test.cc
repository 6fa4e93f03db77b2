// What excuses an exit, a missing element or a replica that was not read, against a fake cluster.

#include "controller/verdict/rounds.h"
#include "tests/controller/run/fake_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::Contains;
using ::testing::FieldsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

struct ExternalRun {
  Plan plan = short_plan();
  Script script;

  ExternalRun() {
    plan.nodes = 3;
    plan.time_limit = seconds(15);
    plan.load.rate = 30;
    plan.system.folder = "/store";
    plan.workload.write_weight = plan.workload.cas_weight = 0;
    script.hosting = ClientHosting::kInController;
    script.reports_roles = false;
  }
  void add(int at_s, int for_s, FaultRequest request) {
    plan.fault_events.push_back(event(seconds(at_s), seconds(for_s), std::move(request)));
  }
  [[nodiscard]] Ran play() const { return drive(plan, 1, script); }
};

/// n1 exits at 10 s, during a disk fault of this shape.
verdict::Decision decide_exit(const std::string& shape, int other_at_s, FaultRequest other) {
  ExternalRun run;
  run.add(1, 12, {"disk", shape, "n1"});
  run.add(other_at_s, 1, std::move(other));
  run.script.at_ms[10'000] = {NodeDeath{NodeId(1), "signal 6", "", false}};
  const Ran ran = run.play();
  verdict::Evidence evidence;
  evidence.summary = ran.summary;
  evidence.real = verdict::RealEvidence{run.plan};
  return verdict::decide(&run.plan, ran.history, evidence);
}

TEST(Excuses, ShortWritesDoNotExplainAnExitThatCameWithAnotherFault) {
  for (const char* target : {"n1", "n2"}) {
    const verdict::Decision decision = decide_exit("short-write", 7, {"pause", "", target});
    EXPECT_EQ(decision.verdict, report::RunVerdict::kVacuous);
    EXPECT_THAT(decision.vacuous, Contains(FieldsAre("exit-unexplained", HasSubstr("the pause"))));
    EXPECT_EQ(decision.rounds.at(0).outcome, report::RoundOutcome::kInconclusive);
    EXPECT_THAT(decision.rounds.at(0).why, HasSubstr("n1 exited with signal 6"));
  }
}

TEST(Excuses, ADiskFaultExplainsAnyOtherExit) {
  EXPECT_THAT(decide_exit("error", 7, {"pause", "", "n1"}).vacuous, IsEmpty());
  EXPECT_THAT(decide_exit("short-write", 7, {"disk", "error", "n1"}).vacuous, IsEmpty());
  EXPECT_THAT(decide_exit("short-write", 2, {"pause", "", "n1"}).vacuous, IsEmpty());
  EXPECT_THAT(decide_exit("short-write", 11, {"pause", "", "n2"}).vacuous, IsEmpty());
}

/// n1 has a disk fault from 1 s to 2 s, and serves its clients all the time. The limit is 5 s.
Ran play_exit(int at_ms, const NodeDeath& death) {
  ExternalRun run;
  run.plan.workload.write_weight = 1;
  run.plan.expect_recovery = seconds(5);
  run.add(1, 1, {"disk", "error", "n1"});
  run.script.at_ms[at_ms] = {death};
  return run.play();
}

bool is_crash(int at_ms, const NodeDeath& death) {
  return count(play_exit(at_ms, death).history, "crash", OpType::kInvoke) > 0;
}

TEST(Excuses, ADiskFaultExcusesAnExitUntilTheNodeHasSyncedAgainOrTheLimitHasPassed) {
  NodeDeath death{NodeId(1), "signal 6", ""};
  EXPECT_FALSE(is_crash(6000, death));
  EXPECT_TRUE(is_crash(12'000, death));
  death.has_synced_again = true;
  EXPECT_TRUE(is_crash(6000, death));
}

TEST(Excuses, AnExitWithZeroIsACrashOnlyNearAFault) {
  const NodeDeath death{.node = NodeId(2), .how = "exit code 0", .words = "", .looks_orderly = true};
  EXPECT_TRUE(is_crash(6000, death));
  EXPECT_FALSE(is_crash(12'000, death));
  EXPECT_THAT(play_exit(12'000, death).summary.vacuous,
              Contains(FieldsAre("killed-from-outside", HasSubstr("SIGTERM"))));
}

TEST(Excuses, AnExitThatTheListenerMayHaveCausedIsNotACrash) {
  const NodeDeath death{.node = NodeId(1), .how = "exit code 1", .words = "", .side_effect = "EINTR"};
  const auto blames_listener = Contains(FieldsAre("environment-failed", HasSubstr("EINTR")));
  EXPECT_FALSE(is_crash(12'000, death));
  EXPECT_THAT(play_exit(12'000, death).summary.vacuous, blames_listener);
  EXPECT_THAT(play_exit(6000, death).summary.vacuous, ::testing::Not(blames_listener));
}

TEST(Excuses, ConvergenceNeedsEveryReplicaThatIsNotPassive) {
  ExternalRun run;
  run.plan.workload.name = "crdt-counter";
  run.plan.client.policy.nodes = {NodeId(2), NodeId(3)};
  const auto names_first = Contains(FieldsAre("replicas-left-out", HasSubstr("n1")));
  EXPECT_THAT(run.play().summary.vacuous, names_first);
  run.plan.system.passive_nodes = {NodeId(1)};
  EXPECT_THAT(run.play().summary.vacuous, ::testing::Not(names_first));
}

TEST(Excuses, TheStartOfASilentNodeExplainsOnlyALossThatCameWithItsStop) {
  const auto waits_for_start = [](Duration emptied) {
    ExternalRun run;
    run.plan.workload.name = "set";
    run.plan.system.level = "set-full";
    run.plan.system.passive_nodes = {NodeId(2), NodeId(3)};
    run.plan.client.policy.nodes = {NodeId(1)};
    run.plan.system.declares_start_timeout = true;
    run.plan.system.start_timeout = seconds(100);
    run.plan.expect_recovery = seconds(3);
    run.add(5, 2, {"shutdown", "", "n2"});
    run.script.program_reads = [=](Duration at) { return at < emptied ? "[1]" : "[]"; };
    return run.play().took > run.plan.system.start_timeout;
  };
  EXPECT_TRUE(waits_for_start(Duration())) << "the elements may still wait for that node";
  EXPECT_FALSE(waits_for_start(seconds(3)));
  EXPECT_TRUE(waits_for_start(seconds(6)));
  EXPECT_FALSE(waits_for_start(seconds(11)));
}

TEST(Excuses, APartitionThatNobodyNoticedSaysHowLittleItDropped) {
  const auto unchecked = [](std::uint32_t refusals) {
    ExternalRun run;
    run.add(1, 3, {"partition", "isolate-one", "n1"});
    run.script.refuse_of_1000 = refusals;
    run.plan.client.retry = false;
    const Value::Map counters{{"system_packets", 10}, {"received_packets", 400}};
    run.script.measured = Value::Map{{"totals", Value::Map{{"n1", counters}}}};
    return verdict::unchecked_by_plan(run.plan, run.play().history, {});
  };
  const auto says_share = Contains(FieldsAre("little-traffic-cut", HasSubstr("2.5% of the 400 packets")));
  EXPECT_THAT(unchecked(0), says_share);
  EXPECT_THAT(unchecked(500), ::testing::Not(says_share));
}

TEST(Excuses, AMemoryLimitThatNobodyNoticedIsListed) {
  const auto unchecked = [](int died) {
    ExternalRun run;
    run.add(1, 3, {"memory", "", "n1"});
    run.script.measured = Value::Map{{"totals", Value::Map{{"n1", Value::Map{{"died", died}}}}}};
    return verdict::unchecked_by_plan(run.plan, run.play().history, {});
  };
  const auto is_listed = Contains(FieldsAre("fault-without-effect", HasSubstr("allocations that fail")));
  EXPECT_THAT(unchecked(0), is_listed);
  EXPECT_THAT(unchecked(1), ::testing::Not(is_listed));
}

TEST(Excuses, TheEndsOfACutConnectionAreNotSaidToHaveMetNoFault) {
  ExternalRun run;
  run.add(1, 1, {"partition", "", "n1", {}, "cache:6379"});
  run.script.measured = Value::Map{{"totals", Value::Map{{"n1", Value::Map{{"system_packets", 5}}}}}};
  report::RunInfo info;
  info.components = {{"web", {NodeId(1)}, true, {"cache"}}, {"cache", {NodeId(2)}}, {"db", {NodeId(3)}}};
  const std::vector<Unchecked> unchecked = verdict::unchecked_by_plan(run.plan, run.play().history, info);
  EXPECT_THAT(unchecked, Contains(FieldsAre("parts-spared", "db, which met no fault")));
  EXPECT_THAT(unchecked, Contains(FieldsAre("parts-spared", HasSubstr("a failure of web or cache"))));
}

}  // namespace
}  // namespace ordeal::testing
