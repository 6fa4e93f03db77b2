// The protocol `service` against queueing theory, and against its own guarantee.

#include "controller/sim/search/swarm.h"
#include "controller/sim/simulation.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::sim {
namespace {

using ::testing::HasSubstr;

/// The mean latency in milliseconds of Poisson reads at one node with a service time of 5 ms. The network has
/// no delay, because the formulas have none.
double mean_latency_ms(int workers, std::string_view law, int rate) {
  constexpr int kRequests = 60'000;
  const auto plan = parse_plan(fmt::format(R"(version: 1
protocol: service
nodes: 1
time_limit: {}s
node: {{workers: {}, service-time: 5ms, service-law: {}}}
workload: {{name: register, keys: 8, concurrency_per_key: 64, mix: {{read: 1}}}}
load: {{mode: open, concurrency: 20, rate: {}}}
sim: {{client_delay: [1us, 1us]}}
)",
                                           kRequests / rate, workers, law, rate),
                               "plan.yaml");
  const auto result = plan.ok() ? simulate(*plan, 1, {}) : Result<SimResult>(plan.error());
  if (!result.ok()) {
    ADD_FAILURE() << result.error().message;
    return 0;
  }
  EXPECT_EQ(result->outcome, Outcome::kGood) << result->why;
  std::map<ProcessId, std::optional<Duration>> intended;
  Duration sum;
  int count = 0;
  for (const Op& op : result->history) {
    if (op.type == OpType::kInvoke) intended[op.process] = op.intended;
    if (op.type != OpType::kOk || !intended[op.process]) continue;  // Final reads have no intended start.
    sum += op.time - *intended[op.process];
    ++count;
  }
  EXPECT_NEAR(count, kRequests, 0.02 * kRequests);
  return sum.seconds() * 1000 / count;
}

// At 70 % load: S / (1 - rho).
TEST(ServiceLatency, MatchesMM1) {
  const double theory = 5 / (1 - 0.7);
  EXPECT_NEAR(mean_latency_ms(1, "exponential", 140), theory, 0.05 * theory);
}

// Pollaczek-Khinchine: S + rho S / (2 (1 - rho)).
TEST(ServiceLatency, MatchesMD1) {
  const double theory = 5 + 0.7 * 5 / (2 * (1 - 0.7));
  EXPECT_NEAR(mean_latency_ms(1, "fixed", 140), theory, 0.05 * theory);
}

// S + C S / (4 - a), where C is Erlang's probability of waiting at the offered load a.
TEST(ServiceLatency, MatchesMM4) {
  const double a = 4 * 0.7;
  const double all_busy = a * a * a * a / 24 / (1 - 0.7);
  const double waits = all_busy / (1 + a + a * a / 2 + a * a * a / 6 + all_busy);
  const double theory = 5 + waits * 5 / (4 - a);
  EXPECT_NEAR(mean_latency_ms(4, "exponential", 560), theory, 0.05 * theory);
}

// The swarm itself leaves the settings of `service` alone. Here a write has two paths to the store.
TEST(ServicePromise, HoldsInADiamondOfCalls) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Plan plan = draw_plan({"service", {}, seconds(20)}, seed);
    plan.node_flags["calls"] = "all>n1,n3>n2";
    if (plan.nodes > 3) plan.node_flags["calls"] = "n4>n3,n4>n2?,n3>n2,all>n1";
    plan.node_flags["drop-expired"] = "true";
    const auto result = simulate(plan, seed, {});
    ASSERT_TRUE(result.ok()) << result.error().message;
    EXPECT_FALSE(result->bad()) << "seed " << seed << ": " << result->why;
  }
}

TEST(ServicePromise, IsWaivedByCachesAndBySeveralStores) {
  for (const std::string settings : {"cache-ttl: 1s", "calls: none"}) {
    const auto plan =
        parse_plan("{version: 1, protocol: service, time_limit: 2s, node: {" + settings + "}}", "plan.yaml");
    ASSERT_TRUE(plan.ok()) << plan.error().message;
    const auto result = simulate(*plan, 1, {});
    ASSERT_TRUE(result.ok()) << result.error().message;
    EXPECT_EQ(result->outcome, Outcome::kHistory) << settings;
    EXPECT_THAT(result->beyond_promise.value_or(""), HasSubstr(settings[2] == 'c' ? "caches" : "replicate"));
  }
}

TEST(ServicePlan, BadSettingIsRefusedWithItsLine) {
  const auto refusal = [](const std::string& setting) {
    const auto plan = parse_plan("version: 1\nprotocol: service\nnodes: 2\nnode:\n  " + setting, "plan.yaml");
    return plan.ok() ? std::string("accepted") : plan.error().message;
  };
  EXPECT_THAT(refusal("calls: n1>n3"), HasSubstr("plan.yaml:5: node.calls names 'n3'"));
  EXPECT_THAT(refusal("cache-ttl: n1=1s"), HasSubstr("plan.yaml:5: node.cache-ttl names n1, which has no"));
  EXPECT_THAT(refusal("call-timeout: 0ms"), HasSubstr("plan.yaml:5: node.call-timeout is zero"));
}

}  // namespace
}  // namespace ordeal::sim
