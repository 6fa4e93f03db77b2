// Every workload of the catalogue on our own store: a right one keeps what each asks for, and a wrong one is
// found by the history alone.

#include "controller/plan/protocol_rules.h"
#include "controller/sim/search/shrink.h"
#include "controller/sim/search/swarm.h"
#include "controller/sim/simulation.h"
#include "workloads/catalog.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::sim {
namespace {

/// Those that draw their own operations.
std::vector<std::string> drawn_workloads() {
  std::vector<std::string> names;
  for (const std::string_view name : workload_names()) {
    if (name != "script" && !find_workload(name)->is_external) names.emplace_back(name);
  }
  return names;
}

std::string test_name(const ::testing::TestParamInfo<std::string>& info) {
  std::string name = info.param;
  std::ranges::replace(name, '-', '_');
  return name;
}

SimResult run_plan(const Plan& plan, std::uint64_t seed) {
  auto result = simulate(plan, seed, judged_by(true));
  EXPECT_TRUE(result.ok()) << (result.ok() ? "" : result.error().message);
  return *std::move(result);
}

class EachWorkload : public ::testing::TestWithParam<std::string> {};

TEST_P(EachWorkload, IsValidOnRaftUnderTheUsualFaults) {
  Plan plan = default_plan_of(*find_protocol("raft"));
  plan.workload.name = GetParam();
  plan.time_limit = seconds(20);
  plan.expect_faults = 2;
  const SimResult result = run_plan(plan, 1);
  EXPECT_EQ(result.outcome, Outcome::kGood) << result.why;
  EXPECT_TRUE(result.summary.vacuous.empty()) << result.summary.vacuous.front().text;
}

TEST_P(EachWorkload, IsValidInASwarm) {
  // These compare final reads of several nodes. Where Raft's followers redirect, only the leader answers, and
  // the run ends unknown.
  const bool merges = GetParam().starts_with("crdt-") || GetParam() == "causal-register";
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const SwarmOptions options{.protocol = merges ? "crdt" : "raft",
                               .plants = {},
                               .time_limit = seconds(20),
                               .workload = GetParam()};
    const SimResult result = run_plan(draw_plan(options, seed), seed);
    EXPECT_EQ(result.outcome, Outcome::kGood) << "seed " << seed << ": " << result.why;
  }
}

INSTANTIATE_TEST_SUITE_P(Workloads, EachWorkload, ::testing::ValuesIn(drawn_workloads()), test_name);

TEST(FinalReads, ThatAreComparedWaitForOpenWrites) {
  // The cut ends with the load, so the clients of n1 and n2 still wait when the cluster serves again.
  Plan plan = *parse_plan(R"(version: 1
time_limit: 3s
load: {concurrency: 20, rate: 300}
client: {operation_timeout: 5s, retry: false}
expect: {recovery: 4s}
faults: {events: [{at: 2500ms, for: 490ms, fault: partition, shape: halves, target: "n1,n2"}]}
)",
                          "plan");
  for (const char* workload : {"causal-register", "crdt-register", "crdt-counter", "crdt-set", "crdt-map"}) {
    plan.workload.name = workload;
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const SimResult result = run_plan(plan, seed);
      EXPECT_EQ(result.outcome, Outcome::kGood) << workload << ", seed " << seed << ": " << result.why;
    }
  }
}

TEST(FinalReads, AreAnsweredWhereASwarmDrawsDistantClientsAndShortAttempts) {
  const SwarmOptions options{.protocol = "crdt", .plants = {}, .time_limit = seconds(5), .workload = {}};
  for (const std::uint64_t seed : {10395U, 13112U, 23856U}) {
    const SimResult result = run_plan(draw_plan(options, seed), seed);
    EXPECT_EQ(result.outcome, Outcome::kGood) << "seed " << seed << ": " << result.why;
  }
}

struct Hunted {
  const char* workload;
  const char* plant;
  const char* finding;  ///< of the workload's checker
};

class PlantedBug : public ::testing::TestWithParam<Hunted> {};

TEST_P(PlantedBug, IsFoundByTheHistory) {
  constexpr std::uint64_t kTries = 60;
  for (std::uint64_t seed = 1; seed <= kTries; ++seed) {
    const SwarmOptions options{.protocol = "raft",
                               .plants = {GetParam().plant},
                               .time_limit = seconds(20),
                               .workload = GetParam().workload};
    const SimResult result = run_plan(draw_plan(options, seed), seed);
    if (result.outcome == Outcome::kHistory && result.kind == GetParam().finding) return;
  }
  FAIL() << "no seed up to " << kTries;
}

// docs/reference/workloads.md has them too.
INSTANTIATE_TEST_SUITE_P(
    Workloads, PlantedBug,
    ::testing::Values(Hunted{"list-append", "R5", "strict-serializable"},
                      Hunted{"rw-register", "R5", "strict-serializable"},
                      Hunted{"long-fork", "R22", "snapshot-isolation"}, Hunted{"bank", "K1", "bank"},
                      Hunted{"set", "R20", "set-full-linearizable"}, Hunted{"counter", "R23", "counter"},
                      Hunted{"queue", "R19", "emptied-queue"}, Hunted{"unique-ids", "R19", "unique-ids"}),
    [](const auto& each) {
      std::string name = std::string(each.param.workload) + "_" + each.param.plant;
      std::ranges::replace(name, '-', '_');
      return name;
    });

}  // namespace
}  // namespace ordeal::sim
