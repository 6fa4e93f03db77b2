// Simulated nodes that are emptied or damaged.

#include "controller/plan/protocol_rules.h"
#include "controller/sim/search/explore.h"
#include "controller/sim/simulation.h"
#include "nemesis/faults/disk.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace ordeal::sim {
namespace {

Plan plan_of_losses(const char* protocol, std::vector<FaultEvent> events) {
  Plan plan = default_plan_of(*find_protocol(protocol));
  plan.nodes = 3;
  plan.random_faults.reset();
  plan.time_limit = seconds(12);
  plan.fault_events = std::move(events);
  plan.expect_faults = 0;
  return plan;
}

FaultEvent loss_at(Duration time, const char* shape, const char* target) {
  return {time, milliseconds(1), {"disk", shape, target}};
}

TEST(DataLoss, EveryBackendBearsOneNode) {
  for (const char* protocol : {"raft", "multipaxos", "crdt", "redlock"}) {
    for (const char* shape : {"delete", "truncate"}) {
      const SimResult result =
          simulate(plan_of_losses(protocol, {loss_at(seconds(4), shape, "n1")}), 1, {}).value();
      EXPECT_EQ(result.outcome, Outcome::kGood) << protocol << ", " << shape << ": " << result.why;
      EXPECT_EQ(result.summary.progress.faults_verified, 1U);
    }
  }
}

TEST(DataLoss, ThatComesBeforeTheRepairOfAnotherIsDeclined) {
  const Plan plan = plan_of_losses("raft", {{seconds(3), seconds(4), {"kill", "", "n1"}},
                                            loss_at(seconds(4), "delete", "n1"),
                                            loss_at(seconds(5), "delete", "n2")});
  const SimResult result = simulate(plan, 1, {}).value();
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
  EXPECT_EQ(result.summary.progress.faults_verified, 2U);
}

TEST(DataLoss, OfAMajorityEndsTheServiceAndLosesNoWriteSilently) {
  const SimResult result =
      simulate(plan_of_losses("raft", {loss_at(seconds(4), "delete", "majority")}), 1, {}).value();
  EXPECT_EQ(result.outcome, Outcome::kLiveness) << result.why;
  EXPECT_THAT(result.beyond_promise.value_or(""), ::testing::HasSubstr("do not form a quorum"));
}

TEST(DataLoss, IsPartOfRandomPlans) {
  for (const char* protocol : {"raft", "multipaxos"}) {
    int plans = 0;
    for (std::uint64_t seed = 105; seed <= 200; seed += 5) {
      const Plan plan = random_plan({.given = default_plan_of(*find_protocol(protocol))}, seed);
      plans += std::ranges::any_of(plan.fault_events, damages_files, &FaultEvent::request) ? 1 : 0;
      const SimResult result = simulate(plan, seed, {}).value();
      EXPECT_FALSE(result.bad()) << protocol << ", seed " << seed << ": " << result.why;
    }
    EXPECT_GT(plans, 10) << protocol;
  }
}

}  // namespace
}  // namespace ordeal::sim
