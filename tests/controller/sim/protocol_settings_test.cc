// Twins, and the other settings that trade a guarantee away: each does so, and the result says why.

#include "controller/plan/protocol_rules.h"
#include "controller/sim/simulation.h"
#include "tests/paths.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

namespace ordeal::sim {
namespace {

using ::testing::HasSubstr;

SimResult run_text(const std::string& text) {
  const Result<Plan> plan = parse_plan(text, "plan.yaml");
  EXPECT_TRUE(plan.ok()) << plan.error().message;
  return *simulate(*plan, 1, {});
}

SimResult run_briefly(const std::string& rest) {
  return run_text(
      "version: 1\ntime_limit: 5s\nload: {concurrency: 6, rate: 200}\nsim: {delay: [5ms, 10ms], "
      "clock_offset: 50ms}\n" +
      rest);
}

SimResult run_twins(const std::string& name) {
  std::ostringstream text;
  text << std::ifstream(std::string(ORDEAL_SOURCE_DIR) + "/plans/twins/" + name + ".yaml").rdbuf();
  return run_text(text.str());
}

void expect_excused(const SimResult& result, const std::string& reason) {
  EXPECT_TRUE(result.bad());
  EXPECT_THAT(result.beyond_promise.value_or(""), HasSubstr(reason)) << result.why;
}

void expect_valid(const SimResult& result) {
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
  EXPECT_GT(result.summary.progress.ok, 50U);
}

TEST(Twins, BreakAProtocolOnlyBeyondWhatItTolerates) {
  expect_excused(run_twins("raft"), "raft tolerates none");
  expect_excused(run_twins("tendermint-two"), "tendermint tolerates 1");
  const SimResult one = run_twins("tendermint-one");
  expect_valid(one);
  for (const Op& op : one.history) EXPECT_NE(op.node, NodeId(4));
}

TEST(Twins, RunWithEveryProtocol) {
  for (const ProtocolRow* protocol : protocol_rows()) {
    Plan plan = default_plan_of(*protocol);
    plan.time_limit = seconds(10);
    plan.load.rate = 50;
    plan.node_flags["twins"] = "n2";
    const auto result = simulate(plan, 1, {});
    ASSERT_TRUE(result.ok()) << protocol->name << ": " << result.error().message;
    EXPECT_GT(result->summary.progress.invoked, 0U) << protocol->name;
    EXPECT_EQ(result->beyond_promise.has_value(), !protocol->powers.signs) << protocol->name;
  }
}

TEST(Tendermint, HasTimeToPassOverDeadProposers) {
  const SimResult result = run_text(R"(version: 1
protocol: tendermint
nodes: 10
time_limit: 12s
load: {concurrency: 10, rate: 20}
client: {operation_timeout: 1s}
node: {round-timeout: 1s}
faults: {events: [{at: 1s, for: 10s, fault: kill, target: "n2,n3,n4"}]}
expect: {recovery: 3s})");
  EXPECT_FALSE(result.bad()) << result.why;
}

TEST(Tendermint, IsNotAccusedOfTheTimeBetweenTwoImpatientRequests) {
  const SimResult result = run_text(R"(version: 1
protocol: tendermint
nodes: 7
time_limit: 30s
workload:
  name: script
  operations:
    - {at: 2s, client: 0, f: write, key: r1, value: "a"}
    - {at: 25s, client: 0, f: write, key: r1, value: "b"}
load: {concurrency: 1}
client: {operation_timeout: 100ms}
faults: {events: [{at: 1s, for: 28s, fault: kill, target: "n3,n4"}]})");
  EXPECT_EQ(result.summary.progress.info, 2U);
  EXPECT_FALSE(result.bad()) << result.why;
}

TEST(Tcc, ShowsWrongTotalsAndEndsWithTheRightBalances) {
  expect_excused(run_briefly("protocol: sharded\nnode: {commit: tcc}"), "not isolated");
  expect_valid(run_briefly("protocol: sharded\nnode: {commit: tcc}\nmodel: bank-transfers"));
}

TEST(Tcc, ATransferMustEndWholeWithinTheTimeToRecover) {
  // The coordinator dies between its tries and its confirms, so only the expiry gives the amounts back.
  const std::string plan = R"(
protocol: sharded
nodes: 3
model: bank-transfers
client: {nodes: n3}
node: {commit: tcc, shards: "n1,n2", reserve-for: 30s}
faults: {events: [{when: reserved, node: n1, at: 1s, for: 500ms, fault: kill, target: n3}]}
)";
  EXPECT_THAT(run_briefly(plan + "expect: {recovery: 5s}").why, HasSubstr("has remained halfway"));
  expect_valid(run_briefly(plan));
}

TEST(Sagas, ShowWrongTotalsAndEndWithTheRightBalances) {
  expect_excused(run_briefly("protocol: sharded\nnode: {commit: saga}"), "not isolated");
  expect_valid(run_briefly("protocol: sharded\nnode: {commit: saga}\nmodel: bank-transfers"));
}

TEST(Quorums, AreLinearizableIfTheyOverlap) {
  const std::string quorum = "protocol: quorum\nnodes: 3\nworkload: {name: register, keys: 2}\n";
  expect_excused(run_briefly(quorum + "node: {read-quorum: 1, write-quorum: 1}"), "need not overlap");
  expect_valid(run_briefly(quorum + "node: {read-quorum: 3, write-quorum: 1}"));
}

TEST(Quorums, WithClockStampsMustWaitOutTheClockError) {
  const std::string quorum = "protocol: quorum\nnodes: 5\nworkload: {name: register, keys: 2}\n";
  expect_excused(run_briefly(quorum + "node: {stamps: clock}"), "the clocks differ by");
  expect_valid(run_briefly(quorum + "node: {stamps: clock, commit-wait: 50ms}"));
}

TEST(LocalReads, MissWrites) {
  expect_excused(run_briefly("node: {read-mode: local}"), "may lag behind");
}

TEST(ProtocolSettings, AreRefusedWithWhatToDo) {
  for (const auto& [rest, advice] : std::vector<std::pair<std::string, std::string>>{
           {"node: {twins: n9}", "node.twins has n9, which is not a node"},
           {"nodes: 1\nnode: {twins: n1}", "Leave one honest"},
           {"node: {twin-sides: 'n1|n2'}", "Add the setting twins"},
           {"node: {twins: n5, twin-sides: 'n1,n2|n3'}", "lacks n4"},
           {"node: {twins: n5}\nclient: {nodes: n5}", "client.nodes has n5, which is a twin"},
           {"protocol: sharded\nnode: {shards: 'n1,n1'}", "node.shards has n1 twice"},
           {"protocol: quorum\nnode: {read-quorum: 6}", "allowed: 0 to 5"},
           {"protocol: quorum\nnode: {commit-wait: 5ms}", "Set stamps to clock"},
           {"protocol: quorum\nnode: {stamps: clock, commit-wait: 5s}", "Raise request-timeout"},
           {"protocol: quorum\nworkload: {name: register, mix: {cas: 1}}", "workload.mix has cas"},
           {"protocol: quorum\nworkload: {name: bank}", "only reads and writes of one key"},
           {"client: {breaker: {per: all, reroute: true}}", "Set per to node"}}) {
    const Result<Plan> plan = parse_plan("version: 1\n" + rest, "plan.yaml");
    ASSERT_FALSE(plan.ok()) << rest;
    EXPECT_THAT(plan.error().message, HasSubstr(advice));
  }
}

}  // namespace
}  // namespace ordeal::sim
