// What Agents asks of the nodes, against nodes on loopback that say what the test wants them to say.

#include "controller/env/faults/agents.h"

#include "os/clocks.h"
#include "tests/controller/env/fake_server.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

const NodeId kN1(1);
const NodeId kN2(2);
const NodeId kN3(3);

/// Three nodes and what they were asked for. Status answers come from `leader` and `members`.
class FakeCluster {
 public:
  /// Of a POST, called with the lock held; may change the members below.
  using Control = std::function<std::optional<std::string>(FakeCluster& cluster, const std::string& body)>;

  explicit FakeCluster(Control control) : control_(std::move(control)) {
    for (const NodeId node : {kN1, kN2, kN3}) {
      nodes_.push_back(std::make_unique<FakeNode>(
          [this, node](const std::string& request) { return answer(node, request); }));
    }
  }

  [[nodiscard]] std::vector<Endpoint> endpoints() const {
    std::vector<Endpoint> endpoints;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      Endpoint endpoint;
      endpoint.node = NodeId(static_cast<std::uint32_t>(i + 1));
      endpoint.ipv4 = "127.0.0.1";
      endpoint.api_port = nodes_[i]->port();
      endpoint.agent_port = nodes_[i]->port();
      endpoints.push_back(endpoint);
    }
    return endpoints;
  }
  [[nodiscard]] std::vector<std::string> asked() {
    const std::scoped_lock lock(mutex_);
    return asked_;
  }

  // Guarded by the lock.
  NodeId leader = kN1;
  std::string members = R"({"voters":["n1","n2","n3"],"learners":[]})";

 private:
  std::optional<std::string> answer(NodeId node, const std::string& request) {
    const std::scoped_lock lock(mutex_);
    if (request.starts_with("GET /v1/status")) {
      return http(200, fmt::format(R"({{"node":"{}","role":"{}","term":3,{})", node_name(node),
                                   node == leader ? "leader" : "follower", members.substr(1)));
    }
    asked_.push_back(request.substr(request.find("\r\n\r\n") + 4));
    return control_(*this, asked_.back());
  }

  std::mutex mutex_;
  Control control_;
  std::vector<std::string> asked_;
  std::vector<std::unique_ptr<FakeNode>> nodes_;  ///< last, so that their threads end first
};

/// Asks for all these at once; the results in the order of the requests.
std::vector<EnvironmentResult> apply(FakeCluster& cluster, const std::vector<FaultSpec>& specs) {
  Transport transport;
  std::map<EnvironmentRequestId, EnvironmentResult> results;
  Agents agents(cluster.endpoints(), "token", NodeApi::kOurs, transport,
                {[&](EnvironmentResult result) { results.emplace(result.id, std::move(result)); },
                 [](const Trouble&) {}});
  for (std::uint32_t i = 1; i <= specs.size(); ++i)
    agents.request({EnvironmentRequestId(i), ApplyFault{FaultId(i), specs[i - 1]}});
  const MonotonicTime give_up = os::monotonic_now() + seconds(30);
  while (results.size() < specs.size() && os::monotonic_now() < give_up) {
    transport.wait(std::min(give_up, agents.next_due().value_or(give_up)));
    agents.run_due(os::monotonic_now());
  }
  EXPECT_EQ(results.size(), specs.size());
  std::vector<EnvironmentResult> list;
  for (auto& [id, result] : results) list.push_back(std::move(result));
  return list;
}

std::optional<std::string> accept_members(FakeCluster& cluster, const std::string& body) {
  cluster.members = body;
  return http(200, R"({"accepted":true})");
}

TEST(Agents, AskForTheMembersThatAreWantedAfterTheWaitForTheStatuses) {
  FakeCluster cluster(&accept_members);
  const auto results = apply(cluster, {MembersFault{{kN1, kN2}, {}}, MembersFault{{kN1, kN3}, {}}});
  for (const EnvironmentResult& result : results)
    EXPECT_EQ(result.outcome, EnvironmentOutcome::kVerified) << result.reason;
  for (const std::string& body : cluster.asked()) EXPECT_EQ(body, R"({"voters":["n1"],"learners":[]})");
}

TEST(Agents, TakeATransferForDoneThoughTheAnswerToTheRequestWasLost) {
  FakeCluster cluster([](FakeCluster& it, const std::string&) -> std::optional<std::string> {
    it.leader = kN2;
    return std::nullopt;
  });
  const auto results = apply(cluster, {TransferFault{kN2}});
  EXPECT_EQ(results[0].outcome, EnvironmentOutcome::kVerified) << results[0].reason;
  EXPECT_THAT(cluster.asked(), ElementsAre(R"({"target":"n2"})"));
}

TEST(Agents, DoNotAskForATransferAgainThatTheClusterRefuses) {
  FakeCluster cluster([](FakeCluster&, const std::string&) -> std::optional<std::string> {
    return http(400, R"({"error":{"code":"bad_request","message":"no voter","outcome":"definite"}})");
  });
  const auto results = apply(cluster, {TransferFault{kN2}});
  EXPECT_EQ(results[0].outcome, EnvironmentOutcome::kDeclined);
  EXPECT_THAT(results[0].reason, HasSubstr("n1 refused the request: 400 bad_request: no voter"));
  EXPECT_THAT(cluster.asked(), ElementsAre(R"({"target":"n2"})"));
}

TEST(Agents, CallWhatTheProtocolDoesNotKnowUnsupported) {
  for (const FaultSpec& spec : {FaultSpec(TransferFault{kN2}), FaultSpec(MembersFault{{kN1, kN2}, {}})}) {
    FakeCluster cluster([](FakeCluster&, const std::string&) -> std::optional<std::string> {
      return http(400, R"({"error":{"code":"unsupported","message":"fixed","outcome":"definite"}})");
    });
    const auto results = apply(cluster, {spec});
    EXPECT_EQ(results[0].outcome, EnvironmentOutcome::kUnsupported);
    EXPECT_THAT(results[0].reason, HasSubstr("n1 refused the request: 400 unsupported: fixed"));
    EXPECT_EQ(cluster.asked().size(), 1U);
  }
}

/// One of each kind.
std::vector<FaultSpec> every_fault() {
  static_assert(std::variant_size_v<FaultSpec> == 15, "a new kind of fault belongs in this list");
  PacketFault late;
  late.links = {{kN1, kN2}};
  late.delay = milliseconds(50);
  DiskFault slow;
  slow.nodes = {kN2};
  slow.delay = milliseconds(300);
  return {PartitionFault{{{kN1, kN2}}},
          KillFault{{kN2}},
          PauseFault{{kN2}},
          PowerFault{{kN2}},
          ClockFault{{kN2}, seconds(30)},
          late,
          slow,
          CpuFault{{kN2}, 10},
          TransferFault{kN2},
          MembersFault{{kN1, kN2}, {}},
          MemoryFault{{kN2}},
          RequestFault{{kN2}, 30},
          CommandFault{"step-down", {kN2}},
          RemoteFault{{kN2}, "10.0.0.5"},
          ChangeFault{ChangeFault::Action::kRollout, {kN2}}};
}

class EveryFault : public testing::TestWithParam<FaultSpec> {};

/// Agents and nodes that know none of it: nothing was done, and nothing may be called verified.
TEST_P(EveryFault, IsUnsupportedWhereNobodyHasAMechanismForIt) {
  FakeCluster cluster([](FakeCluster&, const std::string& body) -> std::optional<std::string> {
    if (body.empty()) return http(200, R"({"fault":"f1","state":"absent","asked_ns":1,"done_ns":1})");
    const bool control = body.find("voters") != std::string::npos || body.find("target") != std::string::npos;
    return http(control ? 400 : 422,
                R"({"error":{"code":"unsupported","message":"no","outcome":"definite"}})");
  });
  const auto results = apply(cluster, {GetParam()});
  EXPECT_EQ(results[0].outcome, EnvironmentOutcome::kUnsupported) << results[0].reason;
  EXPECT_FALSE(results[0].reason.empty());
}

INSTANTIATE_TEST_SUITE_P(Agents, EveryFault, testing::ValuesIn(every_fault()), [](const auto& test) {
  return fmt::format("{}_{}", fault_kind(test.param), test.index);
});

}  // namespace
}  // namespace ordeal::env
