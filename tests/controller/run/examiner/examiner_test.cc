// The examiner, on a cluster that counts as real: the verdict must not depend on the load's clients.

#include "checkers/final_reads.h"
#include "controller/run/examiner/read_back.h"
#include "tests/controller/run/fake_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

namespace ordeal::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::FieldsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Swallows = std::function<bool(const Call&, Duration)>;

Ran examine(const Plan& plan, Swallows swallows = {}, bool reports_roles = true) {
  Script script;
  script.hosting = ClientHosting::kInController;
  script.swallows = std::move(swallows);
  script.reports_roles = reports_roles;
  Ran ran = drive(plan, 1, script);
  expect_well_formed(ran.history);
  return ran;
}

/// Its pause is healed at about 2.6 s.
Plan plan_with_a_pause(Duration recovery) {
  Plan plan = plan_with(event(seconds(1), seconds(1), {"pause", "", "n1"}));
  plan.time_limit = seconds(20);
  plan.expect_recovery = recovery;
  return plan;
}

Plan external_plan(Plan plan = short_plan()) {
  plan.nodes = 3;
  plan.system.folder = "/store";
  plan.workload.write_weight = plan.workload.cas_weight = 0;
  return plan;
}

bool is_write(const Call& call) {
  return call.body.find(R"("get")") == Bytes::npos;
}

TEST(Examiner, ReadsEveryKeyAtEveryNodeWithOneClient) {
  Plan plan = short_plan();
  plan.load.concurrency = 1;
  plan.workload.operations_per_key = 10;
  const Ran ran = examine(plan);
  std::set<Value> keys;
  std::map<Value, std::set<NodeId>> read_at;
  for (const Op& op : ran.history) {
    if (op.type != OpType::kOk || op.process == kNemesisProcess) continue;
    op.extra.contains(kExaminerMark) ? void(read_at[op.key].insert(op.node)) : void(keys.insert(op.key));
  }
  ASSERT_GT(keys.size(), 64U);
  for (const Value& key : keys) EXPECT_EQ(read_at[key].size(), plan.nodes) << to_text(key);
  EXPECT_EQ(count(ran.history, "recovery-probe", OpType::kInvoke), 0U);
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
  EXPECT_THAT(ran.summary.unchecked,
              ElementsAre(FieldsAre("nodes-without-load", HasSubstr("--concurrency"))));
}

TEST(Examiner, SendsOperationsToANodeWithoutClientsUnlessThePlanNamesTheNodes) {
  Plan plan = external_plan();
  plan.load.concurrency = 2;
  const auto visited = [](const Ran& ran) {
    std::set<NodeId> nodes;
    for (const Op& op : ran.history) {
      if (op.extra.contains(kExaminerMark) && !op.extra.contains("final") && op.type == OpType::kInvoke)
        nodes.insert(op.node);
    }
    return nodes;
  };
  const Ran ran = examine(plan);
  EXPECT_THAT(visited(ran), ElementsAre(NodeId(3)));
  EXPECT_THAT(ran.summary.unchecked, IsEmpty());
  plan.client.policy.nodes = {NodeId(1)};
  const Ran named = examine(plan);
  EXPECT_THAT(visited(named), IsEmpty());
  EXPECT_THAT(named.summary.unchecked, ElementsAre(FieldsAre("nodes-without-load", HasSubstr("n2 and n3")),
                                                   FieldsAre("nodes-unread", HasSubstr("n2 and n3"))));
  for (const Op& op : named.history)
    EXPECT_TRUE(op.process == kNemesisProcess || op.node == NodeId(1)) << to_text(op);
}

TEST(Examiner, SaysHowManyKeysAreBeyondItsLimit) {
  Plan plan = short_plan();
  plan.nodes = 1;
  plan.load.rate = 1000;
  plan.workload.operations_per_key = 1;
  const Ran ran = examine(plan);
  const auto is_read_back = [](const Op& op) {
    return op.type == OpType::kOk && op.extra.contains(kExaminerMark);
  };
  EXPECT_NEAR(static_cast<double>(std::ranges::count_if(ran.history, is_read_back)), kKeysReadBackMax, 8);
  EXPECT_THAT(ran.summary.unchecked, ElementsAre(FieldsAre("keys-beyond-limit", HasSubstr("4096 keys"))));
}

TEST(Examiner, ReadsAKeyAgainUntilItAnswersAndNamesOneThatNeverDoes) {
  const auto run = [](Duration back) {
    return examine(short_plan(), [back](const Call& call, Duration at) {
      return at > seconds(4) && at < back && call.body.find(R"("r1")") != Bytes::npos;
    });
  };
  EXPECT_THAT(run(seconds(12)).summary.vacuous, IsEmpty());
  const Ran never = run(seconds(999));
  EXPECT_THAT(never.summary.vacuous,
              Contains(FieldsAre("keys-unread", HasSubstr(R"(no final read of "r1" succeeded)"))));
  EXPECT_THAT(never.recovery.why, HasSubstr(R"(no write of "r1" was served)"));
}

TEST(Examiner, ANodeThatNeverAnswersMakesTheRunVacuousUnlessItIsPassive) {
  Plan plan = external_plan();
  const Swallows third = [](const Call& call, Duration) { return call.endpoint == NodeId(3); };
  EXPECT_THAT(examine(plan, third, false).summary.vacuous,
              ElementsAre(FieldsAre("nodes-unexamined", HasSubstr("`passive_nodes: [n3]`"))));
  const auto names_third = Contains(FieldsAre("nodes-unread", HasSubstr("n3")));
  const Ran with_role = examine(plan, third);
  EXPECT_THAT(with_role.summary.vacuous, IsEmpty());
  EXPECT_THAT(with_role.summary.unchecked, names_third);
  plan.system.passive_nodes = {NodeId(3)};
  const Ran passive = examine(plan, third, false);
  EXPECT_THAT(passive.summary.vacuous, IsEmpty());
  EXPECT_THAT(passive.summary.unchecked, names_third);
}

TEST(Examiner, StandbysAreNotBlamedIfANodeThatNobodyAsksMayLead) {
  Plan plan = external_plan(plan_with_a_pause(seconds(2)));
  plan.client.policy.nodes = {NodeId(1), NodeId(2)};
  const Swallows after_the_fault = [](const Call&, Duration at) { return at > seconds(2); };
  EXPECT_GT(count(examine(plan, after_the_fault, false).history, "recovery-probe", OpType::kInvoke), 0U);
  plan.system.passive_nodes = {NodeId(1), NodeId(2), NodeId(3)};
  const Ran ran = examine(plan, after_the_fault, false);
  EXPECT_EQ(count(ran.history, "recovery-probe", OpType::kInvoke), 0U);
  EXPECT_THAT(ran.summary.vacuous,
              Contains(FieldsAre("probes-failed", HasSubstr("client.nodes leaves out"))));
}

TEST(Examiner, RequestsThatHangDoNotProlongTheStartOfANode) {
  Plan plan = external_plan(plan_with(event(seconds(1), seconds(1), {"kill", "", "n1"})));
  plan.system.declares_start_timeout = true;
  plan.system.start_timeout = seconds(30);
  plan.time_limit = seconds(20);
  plan.expect_recovery = seconds(4);
  plan.client.operation_timeout = seconds(20);
  const Swallows keys_of_the_load = [](const Call& call, Duration at) {
    return at > seconds(1) && at < seconds(10) && call.body.find("ordeal-probe") == Bytes::npos;
  };
  const Ran ran = examine(plan, keys_of_the_load, false);
  const auto timed = std::ranges::find(ran.history, "recovery-probe", &Op::f);
  ASSERT_NE(timed, ran.history.end());
  EXPECT_LT(timed->time, seconds(5));
}

TEST(Examiner, LeavesOutIndependentNodesThatTheLoadNeverAsked) {
  Plan plan = external_plan();
  plan.system.independent_nodes = true;
  plan.load.concurrency = 1;
  const Ran ran = examine(plan);
  for (const Op& op : ran.history) {
    if (op.process == kNemesisProcess) continue;
    EXPECT_EQ(op.node, NodeId(1)) << to_text(op);
  }
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
  EXPECT_THAT(ran.summary.unchecked, ElementsAre(FieldsAre("nodes-unread", HasSubstr("n2 and n3"))));
  const Swallows third = [](const Call& call, Duration at) {
    return call.endpoint == NodeId(3) && at > seconds(1);
  };
  EXPECT_THAT(examine(plan, third, false).summary.vacuous,
              ElementsAre(FieldsAre("nodes-unexamined", HasSubstr("n3"))));
}

TEST(Examiner, TheLoadWaitsForALateNode) {
  const Swallows late = [](const Call& call, Duration at) {
    return call.endpoint == NodeId(3) && at < seconds(7);
  };
  const Ran ran = examine(external_plan(), late, false);
  EXPECT_GT(ran.history.front().time, seconds(7));
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
}

TEST(Examiner, ANodeThatStopsServingIsInvalidUnlessThePlanAllowsIt) {
  Plan plan = plan_with(event(seconds(1), seconds(1), {"kill", "", "n2"}));
  const Swallows second = [](const Call& call, Duration at) {
    return at > seconds(1) && call.endpoint == NodeId(2);
  };
  EXPECT_EQ(anomaly_of(examine(plan, second).recovery), "node-not-recovered");
  plan.expect_every_node = false;
  const Ran ran = examine(plan, second);
  EXPECT_EQ(ran.recovery.verdict, Verdict::kValid);
  EXPECT_THAT(ran.summary.vacuous, Contains(FieldsAre("nodes-unexamined", HasSubstr("n2 did not answer"))));
  plan.expect_every_node = true;
  EXPECT_EQ(anomaly_of(examine(plan, second).recovery), "node-not-recovered");
  EXPECT_EQ(examine(plan).recovery.verdict, Verdict::kValid);
}

TEST(Examiner, NoOutageWhileANodeWithoutClientsServes) {
  Plan plan = plan_with_a_pause(seconds(3));
  plan.load.concurrency = 2;
  const Ran ran = examine(plan, [](const Call& call, Duration at) {
    return at > seconds(1) && at < seconds(15) && call.endpoint != NodeId(3);
  });
  EXPECT_EQ(ran.recovery.verdict, Verdict::kValid) << ran.recovery.why;
  EXPECT_EQ(ran.finding.verdict, Verdict::kValid) << ran.finding.why;
}

TEST(Examiner, MeasuresAnOutageWhateverTheClientsTimeoutsAndPolicies) {
  for (const Duration timeout : {milliseconds(100), seconds(8)}) {
    for (const bool has_policy : {false, true}) {
      Plan plan = plan_with_a_pause(seconds(4));
      plan.client.operation_timeout = timeout;
      plan.client.attempt_timeout = milliseconds(50);
      if (has_policy) plan.client.policy.attempts = 1;
      const auto verdict = [&](Duration back) {
        return examine(plan, [back](const Call&, Duration at) { return at > seconds(1) && at < back; })
            .recovery.verdict;
      };
      EXPECT_EQ(verdict(milliseconds(6300)), Verdict::kValid) << to_text(timeout) << has_policy;
      EXPECT_EQ(verdict(milliseconds(7600)), Verdict::kInvalid) << to_text(timeout) << has_policy;
    }
  }
}

TEST(Examiner, FindsAWriteOutageDuringTheLoadAndAfterIt) {
  for (const Duration load : {seconds(2), seconds(20)}) {
    Plan plan = plan_with_a_pause(seconds(4));
    plan.time_limit = load;
    const auto run = [&](Duration back) {
      return examine(plan, [back](const Call& call, Duration at) {
        return at > seconds(1) && at < back && is_write(call);
      });
    };
    const Ran in_time = run(seconds(5));
    EXPECT_EQ(in_time.recovery.verdict, Verdict::kValid) << in_time.recovery.why;
    EXPECT_EQ(in_time.finding.verdict, Verdict::kValid) << in_time.finding.why;
    EXPECT_EQ(anomaly_of(run(seconds(9)).recovery), "kind-not-recovered") << to_text(load);
  }
}

TEST(Examiner, FindsAWriteOutageThatBeginsWhenANodeRejoinsAfterTheLoad) {
  Plan plan = plan_with_a_pause(seconds(4));
  plan.time_limit = seconds(4);
  NodeObservation gone;
  gone.node = NodeId(1);
  Script script;
  script.hosting = ClientHosting::kInController;
  script.at_ms[1100] = {gone};
  const auto run = [&](Duration back) {
    script.swallows = [back](const Call& call, Duration at) {
      return at < seconds(6) ? at > seconds(1) && call.endpoint == NodeId(1) : at < back && is_write(call);
    };
    return drive(plan, 1, script).recovery;
  };
  EXPECT_EQ(run(seconds(8)).verdict, Verdict::kValid);
  EXPECT_EQ(anomaly_of(run(seconds(12))), "kind-not-recovered");
}

TEST(Examiner, FindsAWriteOutageThatBeginsAmongItsOwnRequests) {
  Plan plan = plan_with_a_pause(seconds(4));
  plan.time_limit = seconds(2);
  plan.workload.cas_weight = 0;
  // The outage begins behind each write in turn, until the run has no later one.
  int last = 0;
  for (int writes = 1; writes > last && last < 100;) {
    ++last;
    writes = 0;
    const Ran ran = examine(plan, [&](const Call& call, Duration at) {
      return at > milliseconds(2100) && is_write(call) && ++writes > last;
    });
    const bool is_valid = ran.recovery.verdict == Verdict::kValid && ran.summary.vacuous.empty();
    EXPECT_EQ(is_valid, writes <= last) << last;
  }
  EXPECT_GT(last, 1);
  EXPECT_LT(last, 100);
}

TEST(Examiner, ANodeThatNeverTakesWritesIsNoOutage) {
  Plan plan = plan_with_a_pause(seconds(4));
  plan.time_limit = seconds(2);
  const Ran ran =
      examine(plan, [](const Call& call, Duration) { return call.endpoint == NodeId(3) && is_write(call); });
  EXPECT_EQ(ran.recovery.verdict, Verdict::kValid) << ran.recovery.why;
  EXPECT_THAT(ran.summary.vacuous, IsEmpty());
}

TEST(Examiner, GivesUpOnAClusterThatDoesNotComeBack) {
  Plan plan = plan_with_a_pause(seconds(10));
  plan.time_limit = seconds(5);
  const Ran ran = examine(plan, [](const Call&, Duration at) { return at > seconds(1); });
  EXPECT_EQ(anomaly_of(ran.recovery), "recovery-too-long");
  EXPECT_LE(ran.took, seconds(19));
}

}  // namespace
}  // namespace ordeal::testing
