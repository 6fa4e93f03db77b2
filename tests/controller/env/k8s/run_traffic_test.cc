// NetworkPolicies against the traffic of a run, and the policies that are proposed.

#include "controller/env/k8s/preflight/run_traffic.h"

#include "os/json.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <boost/json/serialize.hpp>

#include <random>

namespace ordeal::env::k8s {
namespace {

using PolicySpecs = std::vector<std::string>;

constexpr const char* kDenyIngress = R"({"podSelector":{},"policyTypes":["Ingress"]})";
constexpr const char* kDenyEgress = R"({"podSelector":{},"policyTypes":["Egress"]})";

NetworkPolicies policies_of(const PolicySpecs& specs) {
  boost::json::array items;
  for (const std::string& spec : specs) {
    items.push_back(os::read_json(fmt::format(R"({{"metadata":{{"name":"p"}},"spec":{}}})", spec)));
    EXPECT_TRUE(items.back().is_object()) << spec;
  }
  std::map<std::string, std::string> labels;
  labels["team"] = "shop";
  return {items, labels};
}

std::string ingress_rule(const std::string& rule) {
  return fmt::format(R"({{"podSelector":{{"matchLabels":{{"app":"db"}}}},"policyTypes":["Ingress"],)"
                     R"("ingress":[{}]}})",
                     rule);
}

/// Three pods with a client port and a peer port, and a controller in a Job.
RunTraffic traffic_of_db() {
  RunTraffic traffic;
  for (int i = 0; i < 3; ++i) {
    add_traffic_node(traffic,
                     os::read_json(fmt::format(
                         R"({{"metadata":{{"labels":{{"app":"db","index":"{0}","pod-template-hash":"7d"}}}},
      "status":{{"podIPs":[{{"ip":"10.1.0.{0}"}}]}},
      "spec":{{"containers":[{{"ports":[{{"name":"client","protocol":"TCP","containerPort":2379}},
                                        {{"protocol":"TCP","containerPort":2380}}]}}]}}}})",
                         i)));
  }
  traffic.controller.labels["managed-by"] = "ordeal";
  return traffic;
}

std::vector<std::string> blocked_kinds(const PolicySpecs& specs,
                                       const RunTraffic& traffic = traffic_of_db()) {
  return find_blocked_traffic(policies_of(specs), traffic).kinds;
}

TEST(RunTrafficUnderPolicies, PodsThatNoPolicySelectsAreOpen) {
  EXPECT_TRUE(blocked_kinds({}).empty());
  EXPECT_TRUE(
      blocked_kinds({R"({"podSelector":{"matchLabels":{"app":"web"}},"policyTypes":["Ingress","Egress"]})"})
          .empty());
}

TEST(RunTrafficUnderPolicies, NamesEachKindThatIsBlocked) {
  EXPECT_THAT(blocked_kinds({kDenyIngress}),
              ::testing::ElementsAre("controller to agents (TCP 61700)", "agent to agent (UDP 61701)",
                                     "clients to nodes (TCP 2379, TCP 2380)"));
  EXPECT_THAT(blocked_kinds({kDenyEgress}), ::testing::Contains(::testing::HasSubstr("API server")));
  EXPECT_THAT(blocked_kinds({ingress_rule(R"({"ports":[{"protocol":"TCP"}]})")}),
              ::testing::ElementsAre("agent to agent (UDP 61701)"));
}

TEST(RunTrafficUnderPolicies, EachFurtherContainerNeedsAPort) {
  RunTraffic traffic = traffic_of_db();
  traffic.more_agent_ports.insert({"TCP", 61702});
  const std::string rule = R"({"ports":[{"port":1,"endPort":61700},{"protocol":"UDP"}]})";
  EXPECT_THAT(find_blocked_traffic(policies_of({ingress_rule(rule)}), traffic).kinds,
              ::testing::ElementsAre("controller to the agents of a further container (TCP 61702)"));
}

TEST(RunTrafficUnderPolicies, ReadsPeersAsTheApiDefinesThem) {
  const RunTraffic traffic = traffic_of_db();
  for (const auto& [peer, takes] : {
           std::pair(R"({"podSelector":{}})", true),
           {R"({"podSelector":{"matchLabels":{"app":"web"}}})", false},
           {R"({"podSelector":{"matchExpressions":[{"key":"app","operator":"In","values":["db"]}]}})", true},
           {R"({"podSelector":{"matchExpressions":[{"key":"app","operator":"NotIn","values":["db"]}]}})",
            false},
           {R"({"podSelector":{"matchExpressions":[{"key":"x","operator":"NotIn","values":["db"]}]}})", true},
           {R"({"podSelector":{"matchExpressions":[{"key":"x","operator":"Exists"}]}})", false},
           {R"({"podSelector":{"matchExpressions":[{"key":"x","operator":"DoesNotExist"}]}})", true},
           {R"({"namespaceSelector":{"matchLabels":{"team":"shop"}}})", true},
           {R"({"namespaceSelector":{"matchLabels":{"team":"bank"}},"podSelector":{}})", false},
           {R"({"ipBlock":{"cidr":"10.1.0.0/16"}})", true},
           {R"({"ipBlock":{"cidr":"10.2.0.0/16"}})", false},
           {R"({"ipBlock":{"cidr":"0.0.0.0/0","except":["10.1.0.1/32"]}})", false},
           {R"({"ipBlock":{"cidr":"::/0"}})", false},
       }) {
    EXPECT_EQ(policies_of({ingress_rule(fmt::format(R"({{"from":[{}]}})", peer))})
                  .allows(traffic.nodes[0], TrafficDirection::kIngress, traffic.nodes[1], {"TCP", 80}),
              takes)
        << peer;
  }
}

TEST(RunTrafficUnderPolicies, ReadsPortsAsTheApiDefinesThem) {
  const RunTraffic traffic = traffic_of_db();
  for (const auto& [port, takes] : {std::pair(R"({"port":2379})", true),
                                    {R"({"port":2379,"protocol":"UDP"})", false},
                                    {R"({"port":"client"})", true},
                                    {R"({"port":"peer"})", false},
                                    {R"({"port":2000,"endPort":2379})", true},
                                    {R"({"port":2000,"endPort":2378})", false}}) {
    EXPECT_EQ(policies_of({ingress_rule(fmt::format(R"({{"ports":[{}]}})", port))})
                  .allows(traffic.nodes[0], TrafficDirection::kIngress, traffic.controller, {"TCP", 2379}),
              takes)
        << port;
  }
}

TEST(RunTrafficUnderPolicies, AControllerOutsideMatchesOnlyByAddress) {
  RunTraffic traffic = traffic_of_db();
  traffic.controller = {false, {}, "192.168.0.9"};
  const BlockedTraffic blocked =
      find_blocked_traffic(policies_of({ingress_rule(R"({"from":[{"namespaceSelector":{}}]})")}), traffic);
  EXPECT_EQ(blocked.kinds.size(), 2U);
  EXPECT_THAT(blocked_traffic_text(blocked, "shop"), ::testing::HasSubstr(R"("cidr":"192.168.0.9/32")"));
}

TEST(RunTrafficUnderPolicies, AClosedPortBesideAnOpenOneIsOnlyANote) {
  const BlockedTraffic blocked = find_blocked_traffic(
      policies_of(
          {ingress_rule(R"({"ports":[{"port":2379},{"port":61700},{"port":61701,"protocol":"UDP"}]})")}),
      traffic_of_db());
  EXPECT_TRUE(blocked.specs.empty());
  EXPECT_THAT(blocked_traffic_text(blocked, "shop"),
              ::testing::AllOf(::testing::StartsWith("note:"), ::testing::HasSubstr("TCP 2380")));
}

TEST(RunTrafficUnderPolicies, TheProposalAllowsTheRunAndIsolatesNobodyNew) {
  const PolicySpecs choices = {
      kDenyIngress,
      kDenyEgress,
      ingress_rule(R"({"from":[{"podSelector":{"matchLabels":{"app":"db"}}}],"ports":[{"port":2380}]})"),
      ingress_rule(R"({"ports":[{"port":9121}]})"),
      R"({"podSelector":{"matchLabels":{"index":"1"}},"policyTypes":["Ingress","Egress"]})",
      R"({"podSelector":{"matchExpressions":[{"key":"app","operator":"DoesNotExist"}]},"policyTypes":["Egress"]})",
      R"({"podSelector":{},"policyTypes":["Egress"],"egress":[{"ports":[{"port":53,"protocol":"UDP"}]}]})"};
  for (unsigned seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    PolicySpecs specs;
    for (const std::string& choice : choices) {
      if (random() % 3 == 0) specs.push_back(choice);
    }
    RunTraffic traffic = traffic_of_db();
    traffic.starts_nodes = random() % 2 == 0;
    if (random() % 2 == 0) traffic.more_agent_ports.insert({"TCP", 61702});
    if (random() % 2 == 0) traffic.declared_ports.clear();
    if (random() % 3 == 0) traffic.controller = {false, {}, "192.168.0.9"};
    const NetworkPolicies before = policies_of(specs);
    for (const boost::json::object& spec : find_blocked_traffic(before, traffic).specs) {
      specs.push_back(boost::json::serialize(spec));
      EXPECT_THAT(specs.back(), ::testing::Not(::testing::HasSubstr("pod-template-hash")));
    }
    const NetworkPolicies after = policies_of(specs);
    EXPECT_THAT(find_blocked_traffic(after, traffic).kinds, ::testing::IsEmpty());
    traffic.nodes.push_back(traffic.controller);
    for (const TrafficEnd& pod : traffic.nodes) {
      for (const auto direction : {TrafficDirection::kIngress, TrafficDirection::kEgress})
        EXPECT_EQ(after.isolating(pod, direction).empty(), before.isolating(pod, direction).empty());
    }
  }
}

}  // namespace
}  // namespace ordeal::env::k8s
