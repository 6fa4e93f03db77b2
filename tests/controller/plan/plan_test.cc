#include "controller/plan/plan.h"

#include "common/prng.h"
#include "controller/plan/plan_rules.h"
#include "node/protocols/catalog.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

Plan parsed(std::string_view text) {
  const auto plan = parse_plan(text, "plan.yaml");
  EXPECT_TRUE(plan.ok()) << (plan.ok() ? "" : plan.error().message);
  return plan.ok() ? *plan : Plan();
}

std::string refusal(std::string_view text) {
  const auto plan = parse_plan(text, "plan.yaml");
  if (plan.ok()) return "accepted";
  EXPECT_EQ(plan.error().code, ErrorCode::kInvalidArgument);
  return plan.error().message;
}

// --- What is read -----------------------------------------------------------------------------------------

TEST(Plan, ExpectsEachStrikeOfEventsThatRepeatOrRoll) {
  const Plan plan = parsed(
      "version: 1\nfaults:\n  events:\n"
      "    - {at: 5s, every: 20s, for: 1s, fault: pause}\n"
      "    - {at: 3s, rolling: 0s, for: 1s, fault: shutdown, target: all}\n");
  EXPECT_EQ(plan.expect_faults, 3U + 5U);
  EXPECT_EQ(parsed(print_plan(plan)), plan);
}

TEST(Plan, OnlyTheVersionIsNeeded) {
  Plan plain;
  plain.expect_faults = 0;  // no faults, none owed
  EXPECT_EQ(parsed("version: 1"), plain);
}

TEST(Plan, ReadsEveryKey) {
  const Plan plan = parsed(R"(
version: 1
name: everything
protocol: raft
nodes: 3
time_limit: 90s
stop_at_violation: true
seed: 18446744073709551615
workload: {name: register, keys: 4, operations_per_key: 50, concurrency_per_key: 3, values: small, mix: {read: 1, cas: 9}}
load: {mode: open, concurrency: 7, rate: 50}
client: {operation_timeout: 3s, attempt_timeout: 250ms, retry: true, sticky: false}
faults:
  random: {kinds: [kill], shapes: [], targets: [leader], gap: [1s, 2s], duration: [1500ms, 1m]}
  events:
    - {at: 5s, for: 4s, fault: partition, shape: halves, target: leader}
    - {at: 6s, for: 1s, fault: kill, target: "n1,n3"}
node: {snapshot-every: 200, pre-vote: false, election-timeout: 500ms}
plants: [R5, R12]
expect: {operations: 10, faults: 2}
)");
  EXPECT_EQ(plan.name, "everything");
  EXPECT_EQ(plan.nodes, 3U);
  EXPECT_EQ(plan.time_limit, seconds(90));
  EXPECT_TRUE(plan.stop_at_violation);
  EXPECT_EQ(plan.seed, 18446744073709551615U);
  EXPECT_EQ(plan.workload.keys, 4U);
  EXPECT_FALSE(plan.workload.unique_values);
  EXPECT_EQ(plan.workload.write_weight, 0U) << "what a mix leaves out is left out";
  EXPECT_EQ(plan.workload.cas_weight, 9U);
  EXPECT_TRUE(plan.load.open);
  EXPECT_EQ(plan.load.rate, 50U);
  EXPECT_TRUE(plan.client.retry);
  EXPECT_FALSE(plan.client.sticky);
  EXPECT_EQ(plan.client.attempt_timeout, milliseconds(250));
  ASSERT_TRUE(plan.random_faults.has_value());
  EXPECT_EQ(plan.random_faults->duration_max, seconds(60));
  ASSERT_EQ(plan.fault_events.size(), 2U);
  EXPECT_EQ(plan.fault_events[0].request, (FaultRequest{"partition", "halves", "leader"}));
  EXPECT_EQ(plan.fault_events[1].request, (FaultRequest{"kill", "", "n1,n3"}));
  EXPECT_EQ(plan.fault_events[1].length, seconds(1));
  EXPECT_EQ(plan.node_flags.at("snapshot-every"), "200");
  EXPECT_EQ(plan.node_flags.at("pre-vote"), "false");
  EXPECT_EQ(plan.plants, (std::vector<std::string>{"R5", "R12"}));
  EXPECT_EQ(plan.expect_faults, 2U);
}

TEST(Plan, ExpectsEveryFaultThatItLists) {
  const char* const listed =
      "version: 1\nfaults:\n  events: [{at: 1s, for: 1s, fault: kill}, {at: 3s, for: 1s, fault: kill}]\n";
  EXPECT_EQ(parsed(listed).expect_faults, 2U);
  EXPECT_EQ(parsed(std::string(listed) + "  random: {}\n").expect_faults, 3U);
  EXPECT_EQ(parsed(std::string(listed) + "expect: {faults: 1}\n").expect_faults, 1U);
}

TEST(Plan, ExpectsRecoveryInTimeForItsElections) {
  EXPECT_EQ(parsed("version: 1").expect_recovery, seconds(15));
  EXPECT_EQ(parsed("version: 1\nnode: {election-timeout: 4s}").expect_recovery, seconds(40));
  EXPECT_EQ(parsed("version: 1\nexpect: {recovery: 3s}").expect_recovery, seconds(3));
}

TEST(Plan, AnEventSaysHowBadItsFaultIs) {
  const Plan plan = parsed(
      "version: 1\nfaults:\n  events:\n"
      "    - {at: 1s, for: 1s, fault: packets, shape: delay, target: 'n1>n2', delay: 50ms, jitter: 1500us}\n"
      "    - {at: 3s, for: 1s, fault: cpu, target: n3, share: 25}\n");
  EXPECT_EQ(plan.fault_events[0].request.figures,
            (Figures{{"delay", milliseconds(50).ns()}, {"jitter", microseconds(1500).ns()}}));
  EXPECT_EQ(plan.fault_events[1].request.figures, (Figures{{"share", 250}}));
  EXPECT_EQ(parsed(print_plan(plan)), plan);
  EXPECT_EQ(refusal("version: 1\nfaults:\n  events:\n    - {at: 1s, for: 1s, fault: kill, share: 5}"),
            "plan.yaml:4: faults.events[0] is invalid: kill has no parameter 'share'");
}

TEST(Plan, AShareMayHaveTenthsOfAPercent) {
  const auto plan = parse_plan(
      "version: 1\nfaults: {events: [{at: 1s, for: 1s, fault: packets, shape: loss, share: 0.5%}]}",
      "plan.yaml");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_EQ(percent_or(plan->fault_events[0].request.figures, 0), 0.5);
  EXPECT_EQ(parse_plan(print_plan(*plan), "plan.yaml")->fault_events, plan->fault_events);
}

TEST(Plan, RefusesAPointThatNoCallCanMatch) {
  const auto refusal_of = [](const std::string& point) {
    return refusal("version: 1\nfaults: {events: [{when: file-call, for: 1s, fault: kill, " + point + "}]}");
  };
  for (const char* point :
       {"file: ./log", "file: wal/", "file: a/../log", "file: '{{data}}/log'", "follows: create ./log"})
    EXPECT_THAT(refusal_of(point), testing::HasSubstr("not a path within the node's data folder")) << point;
  EXPECT_THAT(refusal_of("file: *.log"), testing::HasSubstr("put quotes around it"));
  EXPECT_THAT(refusal_of("file: *, call: sync"), testing::HasSubstr("put quotes around it"));
}

TEST(Plan, ABareTimeLimitIsOfSeconds) {
  EXPECT_EQ(parsed("version: 1\ntime_limit: 90").time_limit, seconds(90));
}

TEST(Plan, OrdinarySpellingsMeanTheSame) {
  const auto event = [](std::string_view rest) {
    return fmt::format("faults: {{events: [{{at: 1s, for: 1s, {}}}]}}", rest);
  };
  const std::vector<std::pair<std::string, std::string>> same = {
      {"client: {retry: Yes, sticky: OFF}", "client: {retry: true, sticky: false}"},
      {"load: {mode: Open, rate: 10_000}", "load: {mode: open, rate: 10000}"},
      {"seed: 0042", "seed: 42"},
      {"time_limit: 2 min", "time_limit: 120"},
      {"sim: {loss: 0.5%, slow: 5 %, bandwidth: 8Mbit}", "sim: {loss: 5, slow: 50, bandwidth: 1000000}"},
      {"faults:\nload:\nplants:\nnode:\nexpect:", ""},
      {"protocol: crdt\nworkload:", "protocol: crdt"},
      {"client: {nodes: [n2, n1]}", "client: {nodes: 'n2,n1'}"},
      {event("fault: kill, target: [n1, n3]"), event("fault: kill, target: 'n1,n3'")},
      {event("fault: kill, target: 'N1, n3'"), event("fault: kill, target: 'n1,n3'")},
      {event("target: n1,n3, fault: kill"), event("fault: kill, target: 'n1,n3'")},
      {event("fault: cpu, share: 25%"), event("fault: cpu, share: 25")},
      {event("fault: memory, headroom: 1GiB"), event("fault: memory, headroom: 1024")},
      {event("fault: packets, shape: throttle, rate: 64KiB/s"),
       event("fault: packets, shape: throttle, rate: 65536")},
  };
  for (const auto& [typed, plain] : same)
    EXPECT_EQ(parsed("version: 1\n" + typed), parsed("version: 1\n" + plain)) << typed;
}

TEST(Plan, NodeSettingsTakeTheSameSpellings) {
  const Plan plan =
      parsed("version: 1\nnode: {election-timeout: 1.5s, pre-vote: No, append-bytes-max: 2KiB}");
  const SettingReader settings(find_protocol(plan.protocol)->settings, plan.node_flags);
  EXPECT_EQ(settings.duration("election-timeout"), milliseconds(1500));
  EXPECT_FALSE(settings.on("pre-vote"));
  EXPECT_EQ(settings.count("append-bytes-max"), 2048U);
}

TEST(Plan, SuggestsTheNearestName) {
  const auto event = [](const std::string& rest) {
    return refusal("version: 1\nfaults: {events: [{at: 1s, for: 1s, " + rest + "}]}");
  };
  EXPECT_THAT(refusal("version: 1\ntime-limit: 5"), HasSubstr("Did you mean 'time_limit'?"));
  EXPECT_THAT(refusal("version: 1\nprotocol: Raft"), HasSubstr("Did you mean 'raft'?"));
  EXPECT_THAT(refusal("version: 1\nworkload: {name: regster}"), HasSubstr("Did you mean 'register'?"));
  EXPECT_THAT(event("fault: partiton"), HasSubstr("Did you mean 'partition'?"));
  EXPECT_THAT(event("fault: partition, shape: halfes"), HasSubstr("Did you mean 'halves'?"));
  EXPECT_THAT(event("fault: kill, target: laeder"), HasSubstr("Did you mean 'leader'?"));
}

// --- What is refused, to the letter -----------------------------------------------------------------------

struct Refused {
  const char* text;
  const char* message;
};

class PlanErrors : public ::testing::TestWithParam<Refused> {};

TEST_P(PlanErrors, NameFileLineAndWhatIsAllowed) {
  EXPECT_EQ(refusal(GetParam().text), GetParam().message);
}

TEST(PlanNames, AProtocolIsOneOfTheCatalogue) {
  EXPECT_EQ(refusal("version: 1\nprotocol: telepathy"),
            "plan.yaml:2: protocol is 'telepathy'; allowed: " + protocol_names());
}

INSTANTIATE_TEST_SUITE_P(
    Keys, PlanErrors,
    ::testing::Values(
        Refused{"version: 1\nworkload:\n  keys: 3\n  shpae: 4",
                "plan.yaml:4: unknown key 'shpae'; allowed: name, keys, "
                "operations_per_key, concurrency_per_key, values, value_size, mix, skew"},
        Refused{"version: 1\nfaults:\n  events:\n    - {at: 1s, for: 1s, fault: partition,\n   "
                "    shpae: halves}",
                "plan.yaml:5: unknown key 'shpae'; allowed: at, when, node, count, after, within, skip, "
                "call, file, follows, peer, begins, unsynced, for, every, rolling, round, race, "
                "fault, shape, target, "
                "role, to, reject, hosts, files, "
                "lasting, method, path, names, messages, silent, reply, chart, manifests, values, set, by, "
                "ppm, period, delay, jitter, "
                "share, rate, "
                "sample, calls, bits, bytes, headroom, status, replicas. Did "
                "you mean 'shape'?"},
        Refused{"version: 1\nnodes: 3\nload: {}\nnodes: 5",
                "plan.yaml:4: duplicate key 'nodes', first used in line 2"},
        Refused{"nodes: 3", "plan.yaml:1: the plan lacks 'version: 1'"},
        Refused{"version: 2", "plan.yaml:1: version is '2', but this program reads only version 1"},
        Refused{"", "plan.yaml:1: the plan is empty; write at least 'version: 1'"},
        Refused{"- version", "plan.yaml:1: the plan must be a map, not a list"},
        Refused{"version: 1\n---\nversion: 1",
                "plan.yaml:3: a second document starts here, but the file must have only one. Remove the "
                "'---' above, or check the indentation"},
        Refused{"version: 1\n? [a]\n: b", "plan.yaml:2: a key must be a single value, not a list"},
        Refused{"version: 1\nfaults: {events: [{at: 1s, fault: kill}]}",
                "plan.yaml:2: faults.events[0] lacks 'for'. An event needs 'fault', 'for', and 'at' or "
                "'when'. Some faults also need 'shape' and 'target'"}));

INSTANTIATE_TEST_SUITE_P(
    Types, PlanErrors,
    ::testing::Values(
        Refused{"version: 1\nnodes: five",
                "plan.yaml:2: nodes must be a non-negative whole number, not 'five'"},
        Refused{"version: 1\nnodes: -1", "plan.yaml:2: nodes must be a non-negative whole number, not '-1'"},
        Refused{"version: 1\nnodes: 2.5",
                "plan.yaml:2: nodes must be a non-negative whole number, not '2.5'"},
        Refused{"version: 1\nnodes: 4294967296",
                "plan.yaml:2: nodes is 4294967296; allowed: up to 4294967295"},
        Refused{"version: 1\nnodes: [5]", "plan.yaml:2: nodes must be a single value, not a list"},
        Refused{"version: 1\nseed: 18446744073709551616",
                "plan.yaml:2: seed is 18446744073709551616; allowed: up to 18446744073709551615"},
        Refused{"version: 1\nworkload: [register]", "plan.yaml:2: workload must be a map, not a list"},
        Refused{"version: 1\nnodes:\n\nname: a", "plan.yaml:2: nodes must be a single value, not nothing"},
        Refused{"version: 1\nsystem: [a]", "plan.yaml:2: system must be a map, not a list"},
        Refused{"version: 1\nsystem: ''",
                "plan.yaml:2: system lacks 'folder', the folder that contains system.yaml"},
        Refused{
            "version: 1\nload:\n  rate:5",
            "plan.yaml:2: load must be a map, not a value. Is a space missing after the colon in 'rate:5'?"},
        Refused{"version: 1\nload: {mode: \"open\\n\\e[2J\"}",
                "plan.yaml:2: load.mode is 'open\\n\\x1b[2J'; allowed: open, closed. Did you mean 'open'?"},
        Refused{"version: 1\nload:\n  mode: closed\xc2\xa0",
                "plan.yaml:3: load.mode is 'closed\\u00a0'; allowed: open, closed. Did you mean 'closed'?"},
        Refused{"version: 1\nsim: {loss: 0.05%}",
                "plan.yaml:2: sim.loss: '0.05%' is not a percentage in steps of 0.1%, such as 0.5%"},
        Refused{"version: 1\nplants: R5", "plan.yaml:2: plants must be a list, not a value"},
        Refused{"version: 1\nclient: {operation_timeout: 60}",
                "plan.yaml:2: client.operation_timeout: '60' is not a duration. Write a number and a unit "
                "(h, m, s, ms, us or ns), such as 500ms or 1.5s"},
        Refused{"version: 1\nload: {mode: half}", "plan.yaml:2: load.mode is 'half'; allowed: open, closed"},
        Refused{"version: 1\nclient: {retry: maybe}",
                "plan.yaml:2: client.retry is 'maybe'; allowed: true, false"},
        Refused{"version: 1\nfaults: {random: {gap: 3s}}",
                "plan.yaml:2: faults.random.gap must be a list, not a value"},
        Refused{"version: 1\nfaults: {random: {gap: [3s]}}",
                "plan.yaml:2: faults.random.gap must be a pair such as [1s, 3s]"}));

INSTANTIATE_TEST_SUITE_P(
    Ranges, PlanErrors,
    ::testing::Values(
        Refused{"version: 1\nnodes: 0", "plan.yaml:2: nodes is 0; allowed: 1 to 25"},
        Refused{"version: 1\n\nnodes: 26", "plan.yaml:3: nodes is 26; allowed: 1 to 25"},
        Refused{"version: 1\ntime_limit: 999ms", "plan.yaml:2: time_limit is 999ms; allowed: 1s to 24h"},
        Refused{"version: 1\nworkload:\n  keys: 0", "plan.yaml:3: workload.keys is 0; allowed: 1 to 1024"},
        Refused{"version: 1\nload:\n  concurrency: 1001",
                "plan.yaml:3: load.concurrency is 1001; allowed: 1 to 1000"},
        Refused{"version: 1\nclient:\n  operation_timeout: 1ms",
                "plan.yaml:3: client.operation_timeout is 1ms; allowed: 10ms to 10m"},
        Refused{"version: 1\nfaults: {events: [{at: 1s, for: 0s, fault: kill}]}",
                "plan.yaml:2: faults.events[0].for is 0s; allowed: at least 1ms"},
        Refused{"version: 1\nfaults:\n  random:\n    gap: [3s, 1s]",
                "plan.yaml:4: faults.random.gap is [3s, 1s], but the minimum must come first"},
        Refused{"version: 1\ntime_limit: 1s\nfaults:\n  random: {gap: [1s, 3s]}",
                "plan.yaml:4: faults.random.gap is [1s, 3s]; allowed: up to time_limit, which is 1s"}));

INSTANTIATE_TEST_SUITE_P(
    Names, PlanErrors,
    ::testing::Values(
        Refused{"version: 1\nname: a/b",
                "plan.yaml:2: name is 'a/b'; allowed: 1 to 64 characters of A-Z a-z 0-9 . _ -, not starting "
                "with . or -"},
        Refused{
            "version: 1\nworkload: {name: haystack}",
            "plan.yaml:2: workload.name is 'haystack'; allowed: register, script, list-append, rw-register, "
            "queries, long-fork, bank, set, counter, queue, unique-ids, causal-register, crdt-register, "
            "crdt-set, crdt-counter, crdt-map, causal-session, lock, mutex, revisions, leases, kafka"},
        Refused{"version: 1\nfaults:\n  events:\n    - {at: 1s, for: 1s, fault: kill}\n    - {at: 1s, for: "
                "1s, fault: quake}",
                "plan.yaml:5: faults.events[1] is invalid: unknown fault 'quake'; allowed: partition, kill, "
                "pause, power, clock, packets, disk, cpu, gray, transfer, members, shutdown, memory, "
                "delete-pod, request, dns, rollout, evict, scale, upgrade"},
        Refused{"version: 1\nfaults: {events: [{at: 1s, for: 1s, fault: partition, shape: third}]}",
                "plan.yaml:2: faults.events[0] is invalid: unknown shape 'third'; allowed: isolate-one, "
                "halves, majority-ring, bridge, one-way, random, inbound, outbound"},
        Refused{"version: 1\nfaults: {events: [{at: 1s, for: 1s, fault: kill, target: n7}]}",
                "plan.yaml:2: faults.events[0] is invalid: target 'n7' names n7, but the nodes are n1 to n5"},
        Refused{"version: 1\nfaults: {random: {kinds: [quake]}}",
                "plan.yaml:2: faults.random.kinds is 'quake'; allowed: partition, kill, pause, power, clock, "
                "packets, disk, cpu, gray, transfer, members, shutdown, memory, delete-pod, request, dns, "
                "rollout, evict, scale, upgrade"},
        Refused{"version: 1\nnode:\n  snapshot-evry: 5",
                "plan.yaml:3: node.snapshot-evry is not a flag of ordeal-node; allowed: on-follower, "
                "read-mode, snapshot-every, snapshot-keep, snapshot-chunk-bytes, append-bytes-max, "
                "inflight-messages-max, election-timeout, heartbeat, pre-vote, check-quorum, "
                "clock-drift-max, request-timeout, storage, log-level, twins, twin-sides, twin-period. Did "
                "you mean 'snapshot-every'?"},
        Refused{"version: 1\nnode:\n  data: /tmp",
                "plan.yaml:3: node.data is set by Ordeal itself; allowed: on-follower, read-mode, "
                "snapshot-every, snapshot-keep, snapshot-chunk-bytes, append-bytes-max, "
                "inflight-messages-max, election-timeout, heartbeat, pre-vote, check-quorum, "
                "clock-drift-max, request-timeout, storage, log-level, twins, twin-sides, twin-period"},
        Refused{"version: 1\nnode:\n  snapshot-every: lots",
                "plan.yaml:3: node.snapshot-every is 'lots'; allowed: a whole number of entries"},
        Refused{"version: 1\nnode: {heartbeat: 1.5}",
                "plan.yaml:2: node.heartbeat is '1.5'; allowed: a duration such as 250us, 100ms, 5s or 2m"},
        Refused{"version: 1\nnode: {read-mode: stale}",
                "plan.yaml:2: node.read-mode is 'stale'; allowed: read-index, lease, log, local"},
        Refused{"version: 1\nplants: [r5]",
                "plan.yaml:2: plants has 'r5'; allowed: a letter and a number, such as R5"},
        Refused{"version: 1\nplants: [R5, R5]", "plan.yaml:2: plants has R5 twice"}));

INSTANTIATE_TEST_SUITE_P(
    Scripts, PlanErrors,
    ::testing::Values(
        Refused{"version: 1\nworkload:\n  operations:\n    - {at: 1s, f: read, key: a}",
                "plan.yaml:3: unknown key 'operations'; allowed: name, keys, operations_per_key, "
                "concurrency_per_key, values, value_size, mix, skew. Did you mean 'operations_per_key'?"},
        Refused{"version: 1\nworkload:\n  name: script\n  operations:\n    - {at: 1s, f: jump, key: a}",
                "plan.yaml:5: workload.operations[0].f is 'jump'; allowed: read, write, cas, delete"},
        Refused{
            "version: 1\nworkload:\n  name: script\n  operations:\n    - {at: 1s, f: cas, key: a, value: b}",
            "plan.yaml:5: workload.operations[0].value does not match the operation. Give no value for read "
            "and delete, "
            "a string for write, and [expected, new] for cas"},
        Refused{"version: 1\nworkload:\n  name: script\n  operations:\n    - {at: 2m, f: read, key: a}",
                "plan.yaml:5: workload.operations[0].at is 2m; allowed: up to time_limit, which is 1m"},
        Refused{"version: 1\nworkload:\n  name: script\n  operations:\n    - {client: 10, f: read, key: a}",
                "plan.yaml:5: workload.operations[0].client is 10, but load.concurrency allows only clients "
                "0 to 9"},
        Refused{"version: 1\nload: {mode: open}\nworkload: {name: script}",
                "plan.yaml:2: load.mode is open, but a script sets its own times. Use closed"},
        Refused{"version: 1\nsim: {loss: 1001}", "plan.yaml:2: sim.loss is 1001; allowed: 0 to 1000"},
        Refused{"version: 1\nsim: {delay: [2ms, 1ms]}",
                "plan.yaml:2: sim.delay is [2ms, 1ms], but the minimum must come first"}));

TEST(Plan, ReadsAScriptAndMachinesOfTheSimulatorBackAsTheyWerePrinted) {
  Plan plan;
  plan.name = "script";
  plan.workload = WorkloadPlan();
  plan.workload.name = "script";
  plan.workload.operations = {{milliseconds(5), 0, "write", "k", "v \"quoted\""},
                              {milliseconds(7), 1, "read", "k", Value()},
                              {seconds(1), 2, "cas", "k", Value::List{Value(), "w"}}};
  plan.sim.loss = 7;
  plan.sim.overtaking = true;
  plan.expect_faults = 0;
  const auto read = parse_plan(print_plan(plan), "plan");
  ASSERT_TRUE(read.ok()) << read.error().message;
  EXPECT_EQ(*read, plan);
}

INSTANTIATE_TEST_SUITE_P(
    Contradictions, PlanErrors,
    ::testing::Values(
        Refused{"version: 1\ntime_limit: 10s\nfaults:\n  events:\n    - {at: 8s, for: 3s, fault: kill}",
                "plan.yaml:5: faults.events[0] lasts until 11s, beyond time_limit 10s"},
        Refused{"version: 1\nload:\n  concurrency: 40",
                "plan.yaml:3: load.concurrency is 40, but workload.keys x workload.concurrency_per_key "
                "allows only 32 open operations. Raise workload.keys"},
        Refused{"version: 1\nload: {mode: open, rate: 0}",
                "plan.yaml:2: load.rate is 0, but an open loop needs a rate; allowed: 1 to 1000000"},
        Refused{"version: 1\nclient:\n  retry: true\n  operation_timeout: 500ms",
                "plan.yaml:2: client.attempt_timeout is 1s, which is not below operation_timeout 500ms, so "
                "nothing would be retried. Lower it, or raise operation_timeout"},
        Refused{"version: 1\nworkload:\n  mix: {read: 0}",
                "plan.yaml:3: workload.mix needs a weight above 0 for at least one of read, write and cas"},
        Refused{"version: 1\nfaults: {events: [{at: 1s, for: 1s, fault: kill, shape: halves}]}",
                "plan.yaml:2: faults.events[0] is invalid: kill takes no shape"},
        Refused{"version: 1\nfaults:\n  random: {shapes: [isolate-one], targets: [minority]}",
                "plan.yaml:3: faults.random.kinds has partition, but no combination of its shapes and "
                "targets works with 5 nodes"},
        Refused{"version: 1\nnodes: 3\nfaults:\n  random: {shapes: [majority-ring]}",
                "plan.yaml:4: faults.random.kinds has partition, but no combination of its shapes and "
                "targets works with 3 nodes"},
        Refused{"version: 1\nfaults: {events: [{at: 1s, for: 1s, fault: transfer, target: minority}]}",
                "plan.yaml:2: faults.events[0] is invalid: target minority is not a single node that can "
                "become the leader. Use follower, one, a node's name, or that-node together with `when`"},
        Refused{"version: 1\nnodes: 1\nfaults: {events: [{at: 1s, for: 1s, fault: transfer}]}",
                "plan.yaml:3: faults.events[0] is invalid: transfer needs at least 2 nodes, so that another "
                "node can become the leader"},
        Refused{"version: 1\nexpect: {faults: 1}",
                "plan.yaml:2: expect.faults is 1, but the plan has no faults; set it to 0"}));

INSTANTIATE_TEST_SUITE_P(
    Triggers, PlanErrors,
    ::testing::Values(
        Refused{
            "version: 1\nfaults:\n  events:\n    - for: 1s\n      when: leader-fell\n      fault: kill",
            "plan.yaml:5: faults.events[0].when is 'leader-fell'; allowed: leader-elected, "
            "leader-stepped-down, election-started, vote-granted, term-changed, entry-appended, "
            "entry-committed, log-cut, log-compacted, snapshot-started, snapshot-installed, "
            "members-changed, transfer-started, node-started, before-sync, after-sync, file-call, net-call"},
        Refused{"version: 1\nfaults:\n  events:\n    - for: 1s\n      fault: kill",
                "plan.yaml:4: faults.events[0] lacks 'at'. An event needs 'fault', 'for', and 'at' or "
                "'when'. Some faults also need 'shape' and 'target'"},
        Refused{
            "version: 1\nfaults:\n  events:\n    - at: 1s\n      for: 1s\n      fault: kill\n      count: 2",
            "plan.yaml:7: faults.events[0].count applies only to an event with 'when'. Add 'when', or remove "
            "it"},
        Refused{
            "version: 1\nfaults:\n  events:\n    - at: 1s\n      for: 1s\n      node: n1\n      fault: kill",
            "plan.yaml:6: faults.events[0].node applies only to an event with 'when'. Add 'when', or remove "
            "it"},
        Refused{
            "version: 1\nfaults:\n  events:\n    - when: leader-elected\n      for: 1s\n      node: "
            "follower\n"
            "      fault: kill",
            "plan.yaml:6: faults.events[0].node is 'follower'; leader-elected allows: nodes of n1 to n5 such "
            "as n1,n3"},
        Refused{
            "version: 1\nnodes: 3\nfaults:\n  events:\n    - when: before-sync\n      for: 1s\n"
            "      node: n4\n      fault: kill",
            "plan.yaml:7: faults.events[0].node is 'n4'; before-sync allows: leader, follower, candidate, "
            "learner, or nodes of n1 to n3 such as n1,n3"},
        Refused{"version: 1\nfaults:\n  events:\n    - when: leader-elected\n      for: 1s\n      count: 0\n"
                "      fault: kill",
                "plan.yaml:6: faults.events[0].count is 0; allowed: 1 to 1000000"},
        Refused{
            "version: 1\nfaults:\n  events:\n    - {when: leader-elected, after: 59500ms, for: 1s, fault: "
            "kill}",
            "plan.yaml:4: faults.events[0] lasts until 60500ms, beyond time_limit 1m"},
        Refused{"version: 1\nfaults:\n  events:\n    - {at: 1s, for: 1s, fault: kill, target: that-node}",
                "plan.yaml:4: faults.events[0] is invalid: unknown target 'that-node'; allowed: leader, "
                "follower, minority, majority, one, all, or nodes such as n1,n3"}));

TEST(Plan, ReadsTriggersBackAsTheyWerePrinted) {
  const Plan plan = parsed(
      "version: 1\nfaults:\n  events:\n"
      "    - {when: leader-elected, for: 1s, fault: kill, target: that-node}\n"
      "    - {when: before-sync, node: follower, count: 7, after: 20us, at: 2s, for: 1s, fault: power, "
      "target: that-node}\n"
      "    - {when: vote-granted, node: \"n2,n4\", for: 1s, fault: partition, shape: isolate-one, target: "
      "leader}\n");
  ASSERT_EQ(plan.fault_events.size(), 3U);
  EXPECT_EQ(plan.fault_events[0].trigger, FaultTrigger{NodeEventKind::kLeaderElected});
  EXPECT_EQ(plan.fault_events[0].at, Duration());
  EXPECT_EQ(plan.fault_events[1].trigger,
            (FaultTrigger{NodeEventKind::kBeforeSync, "follower", 7, microseconds(20)}));
  EXPECT_EQ(plan.fault_events[2].trigger, (FaultTrigger{NodeEventKind::kVoteGranted, "n2,n4"}));
  EXPECT_EQ(parsed(print_plan(plan)), plan);
}

TEST(Plan, SaysWhatAPlaceCannotDoAndWhere) {
  const WhyNot why_not = [](const std::string& fault,
                            const std::string& shape) -> std::optional<std::string> {
    if (fault == "power") return "nobody can";
    if (shape == "clog") return "only delay";
    return std::nullopt;
  };
  const auto problem = [&](const std::string& event) {
    const std::string text = "version: 1\nfaults:\n  events:\n    - at: 0s\n      for: 1s\n" + event;
    const auto found = find_problem_of_place(parsed(text), why_not);
    return found ? fmt::format("{}: {} {}", line_in_plan(text, found->path), found->path, found->message)
                 : std::string();
  };
  EXPECT_EQ(problem("      fault: kill\n      when: leader-elected\n"), "");
  EXPECT_EQ(problem("      fault: kill\n      when: before-sync\n"),
            "7: faults.events[0].when is before-sync, an event that only the simulator can observe. Use "
            "`ordeal sim`");
  EXPECT_EQ(problem("      fault: power\n      when: leader-elected\n"),
            "6: faults.events[0].fault is power, which cannot be done here: nobody can");
  EXPECT_EQ(problem("      fault: packets\n      shape: clog\n"),
            "6: faults.events[0].fault is packets clog, which cannot be done here: only delay");
  EXPECT_EQ(problem("      fault: packets\n      shape: delay\n"), "");
  EXPECT_EQ(problem("      fault: transfer\n      target: follower\n"), "");
  EXPECT_EQ(problem("      fault: members\n      shape: demote\n      target: leader\n"), "");
}

TEST(Plan, SyntaxErrorsNameTheLine) {
  EXPECT_THAT(refusal("version: 1\nnodes: [1, 2\nname: x"), StartsWith("plan.yaml:3: not YAML: "));
  EXPECT_THAT(refusal("version: 1\n\tnodes: 3"), StartsWith("plan.yaml:2: not YAML: "));
  EXPECT_THAT(refusal(std::string_view("version: 1\n\0", 12)), StartsWith("plan.yaml:"));
}

TEST(Plan, HostileTextsAreRefusedInTime) {
  EXPECT_THAT(refusal(std::string(2'000'000, 'a')), HasSubstr("larger than 1048576 bytes"));
  EXPECT_THAT(refusal("version: 1\nname: " + std::string(100'000, '[')), StartsWith("plan.yaml:"));
  std::string laughs = "version: 1\na0: &a0 [x, x]\n";
  for (int i = 1; i < 40; ++i) laughs += fmt::format("a{0}: &a{0} [*a{1}, *a{1}]\n", i, i - 1);
  EXPECT_THAT(refusal(laughs), HasSubstr("more than 200000 values"));
  EXPECT_THAT(refusal("version: 1\nplants: &p [*p]"), StartsWith("plan.yaml:"));
}

// --- Print, and plans that flags change -------------------------------------------------------------------

TEST(Plan, PrintsWhatItReads) {
  Plan plan = default_plan();
  EXPECT_EQ(parsed(print_plan(plan)), plan);
  plan.seed = 7;
  plan.stop_at_violation = true;
  plan.plants = {"R5"};
  plan.node_flags = {{"read-mode", "lease"}, {"log-level", "debug"}};
  plan.fault_events = {{milliseconds(1500), nanoseconds(1'500'000'001), {"partition", "halves", "n1,n3"}},
                       {seconds(7), seconds(2), {"kill", "", ""}}};
  EXPECT_EQ(parsed(print_plan(plan)), plan);
  plan.random_faults.reset();
  plan.fault_events.clear();
  plan.expect_faults = 0;
  EXPECT_EQ(parsed(print_plan(plan)), plan);
}

TEST(Plan, CheckHoldsFlagsToTheSameRules) {
  Plan plan = default_plan();
  EXPECT_TRUE(check_plan(plan).ok());
  plan.load.concurrency = 100;
  EXPECT_THAT(check_plan(plan).error().message, StartsWith("plan: load.concurrency is 100, but"));
}

TEST(Plan, DefaultPlanFitsClustersOfOtherSizes) {
  Plan plan = default_plan();
  for (plan.nodes = 2; plan.nodes <= 25; ++plan.nodes) EXPECT_TRUE(check_plan(plan).ok()) << plan.nodes;
  plan.nodes = 1;
  EXPECT_THAT(check_plan(plan).error().message, HasSubstr("has partition, but no combination of its shapes"));
}

TEST(PlanDuration, ReadsEveryUnitExactly) {
  EXPECT_EQ(*parse_duration("500ms"), milliseconds(500));
  EXPECT_EQ(*parse_duration("1.5s"), milliseconds(1500));
  EXPECT_EQ(*parse_duration("1m"), seconds(60));
  EXPECT_EQ(*parse_duration("2h"), seconds(7200));
  EXPECT_EQ(*parse_duration("0s"), Duration());
  EXPECT_EQ(*parse_duration("0.000000001s"), nanoseconds(1));
  EXPECT_EQ(*parse_duration("7us"), microseconds(7));
  EXPECT_EQ(*parse_duration("1h2m3.5s"), milliseconds(3'723'500));
  EXPECT_EQ(*parse_duration("1 min 30 sec"), seconds(90));
  EXPECT_EQ(*parse_duration(".25S"), milliseconds(250));
  EXPECT_EQ(*parse_duration("7\xc2\xb5s"), microseconds(7));
  EXPECT_EQ(*parse_duration("0"), Duration());
}

TEST(PlanDuration, RefusesWhatIsNone) {
  for (const char* wrong : {"", "s", "5", "-5s", "1.s", ".s", "1.5.5s", "1e3s", "0.0000000001s",
                            "99999999999h", "1s1s", "30s1m", "1m30", "5M", "1 0s", "876000h1s"}) {
    EXPECT_FALSE(parse_duration(wrong).ok()) << wrong;
  }
}

TEST(PlanDuration, PrintsWhatItReads) {
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    Rng rng(seed);
    Duration duration(rng.between(0, 1'000'000));
    for (std::int64_t unit : {1'000, 1'000'000}) duration = rng.chance(1, 2) ? duration * unit : duration;
    EXPECT_EQ(*parse_duration(print_duration(duration)), duration)
        << "seed " << seed << ": " << print_duration(duration);
  }
}

}  // namespace
}  // namespace ordeal
