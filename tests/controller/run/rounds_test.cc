// Plans whose faults come in rounds, against a fake cluster in virtual time.

#include "tests/controller/run/fake_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::testing {
namespace {

using ::testing::Contains;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

FaultEvent in_round(std::uint32_t round, FaultRequest request) {
  FaultEvent fault = event(Duration(), milliseconds(500), std::move(request));
  fault.round = round;
  return fault;
}

Plan plan_of_rounds(std::vector<FaultEvent> events) {
  Plan plan = short_plan();
  plan.fault_events = std::move(events);
  plan.time_limit = seconds(120);
  return plan;
}

TEST(Rounds, EachBeginsOnceTheOneBeforeIsOverAndTheLoadEndsWithTheLast) {
  Plan plan = plan_of_rounds({in_round(1, {"kill", "", "n2"}), in_round(2, {"pause", "", "n3"})});
  plan.rounds_repeat = 3;
  const Ran ran = drive(plan, 1);
  const std::vector<RoundSpan>& rounds = ran.summary.rounds;
  ASSERT_THAT(rounds, SizeIs(6));
  for (std::size_t i = 1; i < rounds.size(); ++i) EXPECT_GT(rounds[i].began, rounds[i - 1].recovered.value());
  EXPECT_EQ(count(ran.history, "start-kill", OpType::kOk), 3U);
  EXPECT_EQ(count(ran.history, "start-pause", OpType::kOk), 3U);
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
  EXPECT_LT(ran.took, plan.time_limit / 2);
}

TEST(Rounds, NoFaultFollowsANodeThatStaysStuck) {
  Script script;
  script.hosting = ClientHosting::kInController;
  script.swallows = [](const Call& call, Duration at) {
    return call.endpoint == NodeId(2) && at > seconds(2);
  };
  const Ran ran =
      drive(plan_of_rounds({in_round(1, {"pause", "", "n2"}), in_round(2, {"kill", "", "n2"})}), 1, script);
  EXPECT_THAT(ran.summary.rounds, SizeIs(1));
  EXPECT_EQ(count(ran.history, "start-kill", OpType::kInvoke), 0U);
  EXPECT_THAT(ran.summary.unchecked, Contains(Field(&Unchecked::code, "rounds-unplayed")));
  EXPECT_EQ(ran.recovery.verdict, Verdict::kInvalid);
}

TEST(Rounds, ThatNodeIsTheTargetOfTheFaultBefore) {
  Plan plan = plan_of_rounds({in_round(1, {"kill", "", "one"}), in_round(2, {"pause", "", "that-node"})});
  plan.rounds_repeat = 5;
  std::map<std::string, std::vector<Value>> nodes;
  for (const Op& op : drive(plan, 1).history) {
    if (op.process == kNemesisProcess && op.type == OpType::kInvoke && op.f.starts_with("start-"))
      nodes[op.f].push_back(*op.value.find("nodes"));
  }
  EXPECT_THAT(nodes["start-pause"], SizeIs(5));
  EXPECT_EQ(nodes["start-pause"], nodes["start-kill"]);
}

TEST(Rounds, ANodeThatBeginsToLeadOrToServeAloneIsAskedForTheLatestKeys) {
  Plan plan = plan_of_rounds({in_round(1, {"partition", "isolate-one", "n2"})});
  plan.fault_events.front().length = seconds(4);
  plan.stop_at_violation = true;
  plan.workload.keys = 8;
  const auto keys_read_during_fault = [&](bool has_leader, NodeId elected) {
    Script script;
    script.hosting = ClientHosting::kInController;
    script.has_leader = has_leader;
    // The load of the built-in store waits for a leader, but hearsay is enough.
    script.at_ms[300] = {NodeObservation{NodeId(4), true, "follower", Term(1), NodeId(1), {}, {}}};
    if (elected != kNoNode)
      script.at_ms[3500] = {NodeObservation{elected, true, "leader", Term(2), elected, {}, {}}};
    std::map<NodeId, std::set<Value>> keys;
    for (const Op& op : drive(plan, 1, script).history) {
      if (op.f == "start-partition") keys.clear();
      if (op.f == "stop-partition") return keys;
      if (op.type == OpType::kInvoke && op.f == "read" && op.extra.contains("examiner"))
        keys[op.node].insert(op.key);
    }
    ADD_FAILURE() << "the fault never ended";
    return keys;
  };
  EXPECT_EQ(keys_read_during_fault(true, NodeId(2))[NodeId(2)].size(), 8U);
  EXPECT_EQ(keys_read_during_fault(false, kNoNode)[NodeId(2)].size(), 8U);
  EXPECT_LT(keys_read_during_fault(true, kNoNode)[NodeId(2)].size(), 8U);
}

TEST(Rounds, MistakesSayWhatToDo) {
  const auto advice = [](const Plan& plan) {
    return check_plan(plan).ok() ? "" : check_plan(plan).error().message;
  };
  const FaultRequest kill{"kill", "", "n1"};
  EXPECT_THAT(advice(plan_of_rounds({in_round(1, kill), in_round(0, kill)})), HasSubstr("all must have one"));
  Plan plan = plan_of_rounds({in_round(0, kill)});
  plan.rounds_repeat = 2;
  EXPECT_THAT(advice(plan), HasSubstr("no event has 'round'"));
  plan = plan_of_rounds({in_round(1, kill)});
  plan.fault_events.front().trigger = FaultTrigger();
  EXPECT_THAT(advice(plan), HasSubstr("lacks 'within'"));
}

}  // namespace
}  // namespace ordeal::testing
