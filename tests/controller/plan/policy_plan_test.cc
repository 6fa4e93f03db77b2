// Client policies, standing faults and skew in a plan.

#include "controller/plan/plan.h"
#include "controller/plan/plan_rules.h"
#include "controller/plan/promise.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

constexpr const char* kEveryPolicy = R"(version: 1
nodes: 3
workload: {skew: 1.5}
client:
  attempts: 3
  backoff: {first: 200ms, most: 3s, jitter: equal}
  budget: 10%
  breaker: {per: all, failures: 4, of: 30, open: 1s}
  open_max: 5
  balance: in-turn
  view: {groups: 32, age: 200ms}
  nodes: n3, n1
  sessions: false
faults:
  standing:
    - {fault: transfer, target: n1}
    - {fault: packets, shape: delay, target: "n1>n2", delay: 10ms}
)";

TEST(PolicyPlan, ReadsAndPrintsEveryKey) {
  const Plan plan = parse_plan(kEveryPolicy, "p").value();
  const ClientPolicy expected{3,
                              BackoffPolicy{milliseconds(200), seconds(3), Jitter::kEqual},
                              10,
                              BreakerPolicy{false, 4, 30, seconds(1)},
                              5,
                              Balance::kInTurn,
                              BalancerView{32, milliseconds(200)},
                              {NodeId(3), NodeId(1)},
                              false};
  EXPECT_EQ(plan.client.policy, expected);
  EXPECT_EQ(plan.workload.skew_hundredths, 150U);
  ASSERT_EQ(plan.standing_faults.size(), 2U);
  EXPECT_EQ(plan.standing_faults[1].figures.at("delay"), milliseconds(10).ns());
  EXPECT_EQ(plan.expect_faults, 0U);
  EXPECT_EQ(parse_plan(print_plan(plan), "p").value(), plan);
}

TEST(PolicyPlan, PrintsNoKeyThatIsNotUsed) {
  const std::string text = print_plan(default_plan());
  for (const char* key : {"attempts", "backoff", "budget", "breaker", "open_max", "balance", "view",
                          "  nodes", "sessions", "standing", "skew"})
    EXPECT_EQ(text.find(key), std::string::npos) << key;
}

TEST(PolicyPlan, AcceptsWhatTheLevelsOfAnExperimentLeaveWithoutEffect) {
  for (const std::string text : {"client: {attempts: 1, budget: 5%, backoff: {}, sessions: false}",
                                 "client: {balance: random, view: {age: 0ms}}",
                                 "workload: {concurrency_per_key: 1024, mix: {read: 1}, skew: 0}"}) {
    const Result<Plan> plan = parse_plan("version: 1\n" + text, "p");
    ASSERT_TRUE(plan.ok()) << plan.error().message;
    EXPECT_EQ(parse_plan(print_plan(*plan), "p").value(), *plan);
  }
}

TEST(PolicyPlan, NamesTheLineOfABadSetting) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"client:\n  attempts: 0", "p:3: client.attempts is 0; allowed: 1 to 100"},
      {"client:\n  attempts: 2\n  attempt_timeout: 6s", "p:4: client.attempt_timeout is 6s, longer than"},
      {"client:\n  attempts: 2\n  retry: true", "p:4: client.retry cannot be combined"},
      {"client:\n  backoff: {}", "p:3: client.backoff applies to retries"},
      {"client:\n  budget: 10%", "p:3: client.budget applies to retries"},
      {"client:\n  sessions: false", "p:3: client.sessions applies to retries"},
      {"client:\n  attempts: 2\n  budget: 0.1", "p:4: client.budget must be a whole percentage"},
      {"client:\n  attempts: 2\n  budget: 101%", "p:4: client.budget is 101%"},
      {"client:\n  attempts: 2\n  backoff:\n    most: 1ms",
       "p:5: client.backoff.most is 1ms; allowed: 100ms to"},
      {"client:\n  attempts: 2\n  backoff: {first: 5s, most: 9s}", "p:4: client.backoff.first is 5s, which"},
      {"client:\n  backoff: {jitter: some}",
       "p:3: client.backoff.jitter is 'some'; allowed: none, equal, full"},
      {"client:\n  breaker:\n    failures: 21", "p:4: client.breaker.failures is 21; allowed: 1 to 20"},
      {"client:\n  breaker: {open: 0s}", "p:3: client.breaker.open is 0"},
      {"client:\n  breaker: true", "p:3: client.breaker must be a map"},
      {"client:\n  open_max: 0", "p:3: client.open_max is 0"},
      {"client:\n  balance: best", "p:3: client.balance is 'best'; allowed: sticky, random"},
      {"client:\n  balance: two\n  sticky: false", "p:4: client.sticky is false, but"},
      {"client:\n  view: {groups: 2}", "p:3: client.view describes load balancers"},
      {"client:\n  balance: two\n  view: {groups: 0}", "p:4: client.view.groups is 0"},
      {"client:\n  nodes: n1,n6", "p:3: client.nodes has n6; allowed: n1 to n5"},
      {"client:\n  nodes: n1,n1", "p:3: client.nodes has n1 twice"},
      {"client:\n  nodes: n1,", "p:3: client.nodes must be node names"},
      {"client:\n  nodes: [leader]", "p:3: client.nodes must be node names"},
      {"protocol: redlock\nclient: {attempts: 2}", "p:3: client has client policies, but lock clients"},
      {"workload:\n  skew: 4.01", "p:3: workload.skew is 4.01; allowed: 0 to 4"},
      {"workload:\n  skew: -1", "p:3: workload.skew must be a number"},
      {"workload:\n  skew: 1.125", "p:3: workload.skew must be a number"},
      {"workload:\n  concurrency_per_key: 65", "p:3: workload.concurrency_per_key is 65; allowed: 1 to 64"},
      {"faults:\n  standing:\n    - {fault: kill, for: 1s}", "p:4: unknown key 'for'"},
      {"faults:\n  standing:\n    - {target: n1}", "p:4: faults.standing[0] lacks 'fault'"},
      {"faults:\n  standing:\n    - {fault: kill}\n    - {fault: kill, target: n7}",
       "p:5: faults.standing[1] is invalid"},
      {"faults:\n  standing:\n    - {fault: kill, target: that-node}", "p:4: faults.standing[0] is invalid"},
      {"protocol: crdt\nfaults:\n  standing:\n    - {fault: transfer}",
       "p:5: faults.standing[0] is invalid: crdt"},
      {"protocol: redlock\nfaults:\n  standing:\n    - {fault: pause, target: client}",
       "p:5: faults.standing[0].target"},
  };
  for (const auto& [text, message] : cases) {
    const Result<Plan> plan = parse_plan("version: 1\n" + text, "p");
    EXPECT_THAT(plan.ok() ? "accepted" : plan.error().message, ::testing::StartsWith(message)) << text;
  }
}

TEST(PolicyPlan, AnEnvironmentRefusesAStandingFaultThatItLacks) {
  const auto why_not = [](const std::string& fault, const std::string& /*shape*/) {
    return fault == "packets" ? std::optional<std::string>("no queue") : std::nullopt;
  };
  EXPECT_EQ(find_problem_of_place(parse_plan(kEveryPolicy, "p").value(), why_not).value().path,
            "faults.standing[1].fault");
}

TEST(PolicyPlan, UnprotectedRetriesExcuseAWrongAnswerButNoCrash) {
  Plan plan = parse_plan(kEveryPolicy, "p").value();
  const Finding wrong{"linearizable", Verdict::kInvalid, "", {}, {}};
  const Finding crash{"availability", Verdict::kInvalid, "", {}, {}};
  EXPECT_THAT(why_beyond_promise(plan, {wrong}).value_or(""), ::testing::HasSubstr("client.sessions"));
  EXPECT_FALSE(why_beyond_promise(plan, {wrong, crash}));
  EXPECT_FALSE(why_beyond_promise(plan, {}));
  plan.client.policy.attempts = 1;
  EXPECT_FALSE(why_beyond_promise(plan, {wrong}));
}

}  // namespace
}  // namespace ordeal
