#include "controller/sim/search/explore.h"

#include "controller/plan/protocol_rules.h"
#include "controller/sim/search/dense.h"
#include "controller/sim/search/setup.h"
#include "tests/paths.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

namespace ordeal::sim {
namespace {

using ::testing::HasSubstr;

SimResult run_text(const std::string& text) {
  const Plan plan = parse_plan(text, "plan").value();
  return simulate(plan, plan.seed.value_or(1), {}).value();
}

TEST(RandomPlans, AreAcceptedAndReadBackAsTheyArePrinted) {
  for (const ProtocolRow* protocol : protocol_rows()) {
    const Plan given = default_plan_of(*protocol);
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      const Plan plan = random_plan({.given = given}, seed);
      const Result<Plan> read = parse_plan(print_plan(plan), "plan");
      ASSERT_TRUE(read.ok()) << protocol->name << ", seed " << seed << ": " << read.error().message;
      EXPECT_EQ(simulate(*read, seed, {}).value().trace_hash, simulate(plan, seed, {}).value().trace_hash)
          << protocol->name << ", seed " << seed;
    }
  }
}

TEST(RandomPlans, AnotherEndingLeavesTheEarlierFaults) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const Plan plan = draw_dense_plan({}, seed);
    Rng rng(seed);
    const Plan other = with_other_ending(plan, plan.time_limit * 3 / 4, rng);
    EXPECT_TRUE(check_plan(other).ok()) << "seed " << seed;
    EXPECT_NE(other.fault_events, plan.fault_events) << "seed " << seed;
    for (const FaultEvent& event : plan.fault_events) {
      if (event.at > plan.time_limit / 2 || event.trigger) continue;
      EXPECT_THAT(other.fault_events, ::testing::Contains(event)) << "seed " << seed;
    }
  }
}

// With three workers that kept expired requests, this seed's slow links left a queue that never drained.
TEST(RandomPlans, DoNotOverloadAServiceForGood) {
  constexpr std::uint64_t kSeed = 33808;
  const Plan plan = random_plan({.given = default_plan_of(*find_protocol("service"))}, kSeed);
  const SimResult result = simulate(plan, kSeed, {}).value();
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
}

// One node is locked and another is dead, so the open height needs six rounds.
TEST(RandomPlans, LeaveTendermintTheTimeForALockedNodesTurn) {
  constexpr std::uint64_t kSeed = 14288;
  const Plan plan = random_plan({.given = default_plan_of(*find_protocol("tendermint"))}, kSeed);
  const SimResult result = simulate(plan, kSeed, {}).value();
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
}

TEST(MessageFaults, StrikeOnlyTheirKinds) {
  const auto commits_without = [](const std::string& kind) {
    const SimResult result = run_text(
        "version: 1\nprotocol: multipaxos\nnodes: 3\ntime_limit: 3s\nload: {concurrency: 3, rate: 50}\n"
        "workload: {name: register, mix: {read: 0, write: 1, cas: 0}}\nfaults: {events: [{at: 0s, for: 3s, "
        "fault: packets, shape: loss, target: all, messages: [" +
        kind + "]}]}");
    EXPECT_EQ(result.outcome, Outcome::kGood) << kind << ": " << result.why;
    return std::ranges::count_if(result.history,
                                 [](const Op& op) { return op.f == "write" && op.type == OpType::kOk; });
  };
  EXPECT_GT(commits_without("survey"), 100);
  EXPECT_LT(commits_without("accept"), 10);
}

TEST(MessageFaults, NameTheKindsOfTheProtocol) {
  const Result<Plan> plan = parse_plan(
      "version: 1\nprotocol: tendermint\nfaults: {events: [{at: 0s, for: 1s, fault: packets, shape: loss, "
      "messages: [prevotes]}]}",
      "plan");
  ASSERT_FALSE(plan.ok());
  EXPECT_THAT(plan.error().message, HasSubstr("allowed: requests, proposal, prevote"));
}

TEST(OwnEvents, CanTriggerAShortFault) {
  const SimResult result = run_text(
      "version: 1\nprotocol: tendermint\nnodes: 4\ntime_limit: 2s\nload: {concurrency: 2, rate: 10}\n"
      "faults: {events: [{when: locked, for: 5ms, fault: power, target: that-node}]}");
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
  EXPECT_EQ(result.summary.progress.faults_verified, 1U);
}

TEST(MultiPaxos, ALeaderOfOutdatedMembersServesNoStaleRead) {
  std::ifstream file(std::string(ORDEAL_SOURCE_DIR) + "/tests/controller/sim/plans/outdated_members.yaml");
  const SimResult result = run_text({std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()});
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
}

TEST(MultiPaxos, ALargeAcceptQuorumNeedsAsManyNodes) {
  for (int seed = 1; seed <= 6; ++seed) {
    const SimResult result = run_text(
        "version: 1\nprotocol: multipaxos\nnodes: 3\ntime_limit: 1s\n"
        "node: {accept-quorum: 3}\nseed: " +
        std::to_string(seed));
    EXPECT_EQ(result.outcome, Outcome::kGood) << "seed " << seed << ": " << result.why;
  }
}

TEST(Quorum, ConcurrentWritesWithOneCounterAreNoViolation) {
  const SimResult result = run_text(
      "version: 1\nprotocol: quorum\ntime_limit: 2s\nworkload: causal-register\n"
      "load: {concurrency: 10, rate: 500}\nsim: {delay: [5ms, 20ms]}");
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
}

}  // namespace
}  // namespace ordeal::sim
