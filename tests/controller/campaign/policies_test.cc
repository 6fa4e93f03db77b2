// Client policies, standing faults, phases and counts on the built-in protocols, in the simulator.

#include "controller/campaign/campaign.h"
#include "controller/sim/search/shrink.h"
#include "controller/store/run_json.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::campaign {
namespace {

using report::RunVerdict;

Plan plan_of(const std::string& text) {
  return parse_plan("version: 1\nnodes: 3\n" + text, "plan.yaml").value();
}

RunResult simulated(const Plan& plan, std::uint64_t seed = 1) {
  CampaignOptions options;
  options.plan = plan;
  options.plan.seed = seed;
  options.store.clear();
  return run_campaign(options).value();
}

template <class Test>
std::int64_t count_events(const RunResult& result, Test test) {
  return std::ranges::count_if(result.history.to_history(), test);
}

constexpr std::string_view kRepeatedAdditions = R"(time_limit: 3s
workload: {{name: counter}}
load: {{concurrency: 3, rate: 60}}
client: {{attempts: 3, attempt_timeout: 150ms, sessions: {}, open_max: 50, backoff: {{first: 1ms}}}}
faults:
  standing: [{{fault: packets, shape: delay, target: all, delay: 1ms}}]
  events: [{{at: 1s, for: 400ms, fault: pause, target: leader}}]
)";

Plan repeated_additions(bool sessions) {
  return plan_of(fmt::format(kRepeatedAdditions, sessions));
}

TEST(SimulatedPolicies, ARepeatedWriteTakesEffectTwiceOnlyWithoutSessions) {
  int duplicated = 0;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult careful = simulated(repeated_additions(true), seed);
    EXPECT_EQ(careful.verdict.verdict, RunVerdict::kValid) << seed;
    EXPECT_GT(count_events(careful, [](const Op& op) { return op.attempt > 1U; }), 0) << seed;
    const RunResult careless = simulated(repeated_additions(false), seed);
    const bool invalid = careless.verdict.verdict == RunVerdict::kInvalid;
    EXPECT_EQ(careless.beyond_promise, invalid) << seed;
    duplicated += invalid ? 1 : 0;
  }
  EXPECT_GT(duplicated, 0);
}

TEST(SimulatedPolicies, TheShrinkerKeepsOnlyThePoliciesThatAFailureNeeds) {
  const Plan plan = repeated_additions(false);
  std::uint64_t seed = 1;
  while (seed < 5 && !sim::simulate(plan, seed, {}).value().bad()) ++seed;
  sim::ShrinkOptions options;
  options.seeds_per_try = 4;
  options.runs_max = 400;
  const sim::Shrunk shrunk = sim::shrink(plan, seed, options).value();
  const Plan again = parse_plan(print_plan(shrunk.plan), "shrunk.yaml").value();
  EXPECT_TRUE(sim::simulate(again, again.seed.value(), {}).value().bad());
  EXPECT_THAT(again.standing_faults, ::testing::IsEmpty());
  EXPECT_FALSE(again.client.policy.open_max);
  EXPECT_FALSE(again.client.policy.sessions);
}

ClientPolicy random_policy(Rng& rng) {
  ClientPolicy policy;
  policy.attempts = 2 + rng.below(4);
  policy.balance = static_cast<Balance>(rng.below(kBalanceNames.size()));
  if (rng.chance(1, 2)) policy.backoff = BackoffPolicy{milliseconds(5), milliseconds(80), Jitter::kFull};
  if (rng.chance(1, 3)) policy.budget = 20;
  if (rng.chance(1, 2)) policy.breaker = BreakerPolicy{rng.chance(1, 2), 4, 8, milliseconds(200)};
  if (rng.chance(1, 3)) policy.open_max = 2;
  if (rng.chance(1, 3)) policy.view = BalancerView{3, milliseconds(50)};
  if (rng.chance(1, 4)) policy.nodes = {NodeId(1), NodeId(3)};
  return policy;
}

TEST(SimulatedPolicies, NeverMakeACorrectProtocolLookInvalid) {
  std::int64_t retried = 0;
  std::int64_t refused = 0;
  std::uint64_t seed = 0;
  for (const char* system : {"raft\nworkload: {name: register, skew: 1}", "raft\nworkload: {name: counter}",
                             "raft\nworkload: {name: queue}", "multipaxos\nworkload: {name: list-append}",
                             "single-copy\nworkload: {name: counter}", "crdt\nworkload: {name: crdt-counter}",
                             "crdt\nworkload: {name: causal-register}"}) {
    Plan plan = plan_of(fmt::format("protocol: {}\n", system) + R"(time_limit: 4s
load: {concurrency: 6, rate: 100}
client: {attempt_timeout: 60ms, operation_timeout: 600ms}
sim: {client_loss: 40, client_delay: [1ms, 40ms]}
faults: {random: {targets: [one], shapes: [isolate-one], gap: [200ms, 600ms], duration: [200ms, 900ms]}}
)");
    for (int i = 0; i < 6; ++i) {
      Rng rng(++seed);
      plan.client.policy = random_policy(rng);
      const RunResult result = simulated(plan, seed);
      EXPECT_NE(result.verdict.verdict, RunVerdict::kInvalid) << "seed " << seed << "\n" << print_plan(plan);
      retried += count_events(result, [](const Op& op) { return op.type == OpType::kOk && op.attempt > 1U; });
      refused += count_events(result, [](const Op& op) { return op.attempt == 0U; });
    }
  }
  EXPECT_GT(retried, 100);
  EXPECT_GT(refused, 100);
}

TEST(SimulatedPolicies, DoNotHideAPlantedBug) {
  Plan plan = plan_of(R"(time_limit: 8s
plants: [R5]
load: {concurrency: 6, rate: 200}
client: {attempts: 3, attempt_timeout: 100ms, operation_timeout: 500ms, balance: random}
node: {check-quorum: false}
faults: {events: [{at: 1s, for: 6s, fault: partition, shape: isolate-one, target: leader}]}
)");
  const RunResult result = simulated(plan);
  EXPECT_EQ(result.verdict.verdict, RunVerdict::kInvalid);
  EXPECT_FALSE(result.beyond_promise);
}

TEST(SimulatedPolicies, APolicyThatCannotStarveClientsDoesNotExcuseAnOutage) {
  for (const std::string client : {"{}", "{nodes: 'n1,n2,n3'}", "{balance: random}"}) {
    const RunResult result = simulated(plan_of(R"(time_limit: 3s
load: {concurrency: 3, rate: 50}
node: {election-timeout: 3s}
faults: {events: [{at: 2500ms, for: 300ms, fault: kill, target: all}]}
expect: {recovery: 500ms}
client: )" + client));
    EXPECT_EQ(result.verdict.verdict, RunVerdict::kInvalid) << client;
  }
}

TEST(SimulatedStandingFaults, DoNotStandInForAnEventThatNeverCame) {
  const RunResult result = simulated(plan_of(R"(time_limit: 1s
load: {concurrency: 3, rate: 50}
faults:
  standing: [{fault: packets, shape: delay, target: all, delay: 1ms}]
  events: [{when: snapshot-installed, for: 100ms, fault: kill, target: that-node}]
expect: {faults: 1}
)"));
  EXPECT_EQ(result.verdict.verdict, RunVerdict::kVacuous);
}

TEST(SimulatedPolicies, AnOutageThatABreakerCausesIsNotBlamedOnTheSystem) {
  const RunResult result = simulated(plan_of(R"(time_limit: 6s
load: {concurrency: 3, rate: 50}
client: {breaker: {per: all, failures: 1, of: 1, open: 60s}}
faults: {events: [{at: 1s, for: 500ms, fault: kill, target: follower}]}
expect: {recovery: 2s}
)"));
  EXPECT_EQ(result.verdict.verdict, RunVerdict::kValid);
  const Duration cut_off = report::load_phase(result.info)->from + seconds(2);
  EXPECT_EQ(count_events(
                result,
                [&](const Op& op) { return op.f == "write" && op.type == OpType::kOk && op.time > cut_off; }),
            0);
}

TEST(SimulatedStandingFaults, ATransferMakesItsTargetLeadFromTheFirstOperation) {
  const Plan plan = plan_of(R"(time_limit: 1s
workload: {mix: {write: 1}}
load: {concurrency: 1, rate: 50}
faults:
  standing:
    - {fault: transfer, target: n1}
    - {fault: packets, shape: delay, target: leader, delay: 10ms}
)");
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const RunResult result = simulated(plan, seed);
    ASSERT_EQ(result.verdict.verdict, RunVerdict::kValid) << seed;
    Duration invoked;
    for (const Op& op : result.history.to_history()) {
      if (op.f != "write") continue;
      if (op.type == OpType::kInvoke) invoked = op.time;
      if (op.type == OpType::kInvoke || op.time > report::load_phase(result.info)->to) continue;
      // One round trip. Through a follower it would be two.
      EXPECT_THAT((op.time - invoked).ms(), ::testing::AllOf(::testing::Ge(20), ::testing::Lt(30))) << seed;
    }
  }
}

TEST(SimulatedPhases, TellFinalReadsFromTheLoad) {
  const RunResult result = simulated(plan_of("time_limit: 1s\nworkload: {keys: 3, mix: {write: 1}}"));
  const report::PhaseSpan* load = report::load_phase(result.info);
  ASSERT_NE(load, nullptr);
  EXPECT_EQ(load->to - load->from, seconds(1));
  for (const Op& op : result.history.to_history()) {
    if (op.type != OpType::kInvoke || op.process == kNemesisProcess) continue;
    EXPECT_EQ(report::is_final_read(result.info, op.time), op.f == "read");
    EXPECT_EQ(load->from <= op.time && op.time <= load->to, op.f == "write");
  }
}

TEST(SimulatedPolicies, ClientsThatIgnoreRedirectsDoNotMakeASingleCopyInvalid) {
  // n2 holds the key, and the client of n1 is only ever sent there.
  const RunResult result = simulated(plan_of(R"(protocol: single-copy
time_limit: 5s
node: {on-follower: redirect}
load: {concurrency: 3}
client: {sticky: true, retry: false}
expect: {recovery: 1s, operations: 0}
workload:
  name: script
  operations:
    - {at: 100ms, client: 0, f: write, key: a, value: x}
    - {at: 800ms, client: 0, f: write, key: a, value: y}
    - {at: 1500ms, client: 0, f: write, key: a, value: z}
    - {at: 2200ms, client: 0, f: read, key: a}
    - {at: 2900ms, client: 0, f: read, key: a}
)"));
  EXPECT_NE(result.verdict.verdict, RunVerdict::kInvalid);
}

TEST(SimulatedCounts, CoverTheLoadAndNothingElse) {
  const RunResult result = simulated(plan_of(R"(protocol: single-copy
time_limit: 1s
workload:
  name: script
  operations:
    - {at: 100ms, client: 0, f: write, key: a, value: x}
    - {at: 200ms, client: 0, f: write, key: a, value: y}
)"));
  // n2 holds the key, and n1 passes each write on to it.
  const auto& counts = result.info.counts;
  EXPECT_EQ(counts.at("n2").at("syncs"), 2);
  EXPECT_EQ(counts.at("n2").at("messages"), 2);
  EXPECT_EQ(counts.at("n2").at("commands"), 2);
  EXPECT_EQ(counts.at("n1").at("messages"), 2);
  EXPECT_GT(counts.at("n1").at("bytes"), 2);
  EXPECT_EQ(counts.at("n3").at("bytes"), 0);
  EXPECT_EQ(report::parse_run_info(report::print_run_info(result.info)).value().counts, counts);
}

TEST(SimulatedCounts, LackTheFiguresOfANodeThatRestarted) {
  const RunResult result =
      simulated(plan_of("protocol: crdt\ntime_limit: 2s\nfaults: {events: [{at: 500ms, for: 500ms, fault: "
                        "kill, target: n2}]}"));
  EXPECT_GT(result.info.counts.at("n1").at("updates"), 0);
  EXPECT_FALSE(result.info.counts.at("n2").contains("updates"));
  EXPECT_GT(result.info.counts.at("n2").at("messages"), 0);
}

}  // namespace
}  // namespace ordeal::campaign
