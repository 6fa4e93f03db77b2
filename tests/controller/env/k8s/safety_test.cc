// The label that forbids attaching, and the Events of faults, against a mock API server.

#include "controller/env/k8s/attach/attach_label.h"
#include "controller/env/k8s/cluster/fault_events.h"
#include "os/clocks.h"
#include "os/json.h"
#include "tests/controller/env/k8s/routed_api.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <unistd.h>

#include <map>
#include <thread>

namespace ordeal::env::k8s {
namespace {

constexpr const char* kGetNamespace = "GET /api/v1/namespaces/shop";
constexpr const char* kGetPod = "GET /api/v1/namespaces/shop/pods/web-7d-x";
constexpr const char* kGetReplicaSet = "GET /apis/apps/v1/namespaces/shop/replicasets/web-7d";
constexpr const char* kGetDeployment = "GET /apis/apps/v1/namespaces/shop/deployments/web";
constexpr const char* kGetCustomOwner = "GET /apis/example.org/v2/namespaces/shop/proxies/front";
constexpr const char* kPostEvent = "POST /api/v1/namespaces/shop/events";

/// A pod of a Deployment that an operator's resource owns. `labelled`: the one that has the label.
std::map<std::string, std::string> owned_pod(const std::string& labelled,
                                             const std::string& value = "forbidden") {
  std::map<std::string, std::string> routes;
  for (const auto& [route, owner] :
       {std::pair(kGetNamespace, ""),
        {kGetPod, R"({"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-7d"})"},
        {kGetReplicaSet, R"({"apiVersion":"apps/v1","kind":"Deployment","name":"web"})"},
        {kGetDeployment, R"({"apiVersion":"example.org/v2","kind":"Proxy","name":"front"})"},
        {kGetCustomOwner, ""}}) {
    routes[route] = fmt::format(
        R"(200 {{"metadata":{{"labels":{{"pod-template-hash":"7d"{}}},"ownerReferences":[{}]}}}})",
        route == labelled ? fmt::format(R"(,"ordeal.attach":"{}")", value) : "", owner);
  }
  routes["GET /apis/example.org/v2"] = R"(200 {"resources":[
      {"name":"proxies/status","kind":"Proxy","namespaced":true},
      {"name":"proxies","kind":"Proxy","namespaced":true}]})";
  return routes;
}

/// The refusal. Empty: attaching is allowed.
std::string label_outcome(const std::map<std::string, std::string>& routes) {
  RoutedApi server(routes);
  Api api(server.access());
  const auto checked = check_attach_label(api, {"web-7d-x"});
  for (const RoutedApi::Seen& seen : server.finish())
    EXPECT_TRUE(seen.route.starts_with("GET ")) << seen.route;
  return checked.ok() ? "" : checked.error().message;
}

TEST(AttachLabel, ForbidsOnTheNamespaceThePodAndEveryOwner) {
  EXPECT_EQ(label_outcome(owned_pod("")), "");
  for (const auto& [route, name] : {std::pair(kGetNamespace, "namespace/shop"),
                                    {kGetPod, "pod/web-7d-x"},
                                    {kGetReplicaSet, "replicaset/web-7d"},
                                    {kGetDeployment, "deployment/web"},
                                    {kGetCustomOwner, "proxy/front"}})
    EXPECT_THAT(label_outcome(owned_pod(route)),
                ::testing::StartsWith(fmt::format("attaching is forbidden: {} ", name)));
}

TEST(AttachLabel, OnlyTheValueAllowedDoesNotForbid) {
  for (const char* value : {"forbiden", "false", ""})
    EXPECT_THAT(label_outcome(owned_pod(kGetNamespace, value)), ::testing::HasSubstr("is forbidden"));
  EXPECT_EQ(label_outcome(owned_pod(kGetNamespace, "allowed")), "");
}

TEST(AttachLabel, AllowedOverridesNothing) {
  auto routes = owned_pod(kGetNamespace, "allowed");
  routes[kGetDeployment] = owned_pod(kGetDeployment).at(kGetDeployment);
  EXPECT_THAT(label_outcome(routes), ::testing::HasSubstr("forbidden: deployment/web"));
}

TEST(AttachLabel, WhatMayNotBeReadAllowsNothing) {
  auto routes = owned_pod("");
  routes[kGetNamespace] = routes[kGetCustomOwner] = "403 {}";
  EXPECT_THAT(label_outcome(routes),
              ::testing::StartsWith("you may not read namespace/shop, proxy/front, so"));
}

TEST(AttachLabel, FindsTheDeploymentBehindAReplicaSetThatMayNotBeRead) {
  auto routes = owned_pod(kGetDeployment);
  routes[kGetNamespace] = routes[kGetReplicaSet] = "403 {}";
  EXPECT_THAT(label_outcome(routes), ::testing::HasSubstr("forbidden: deployment/web"));
}

TEST(AttachLabel, AServerThatFailsAllowsNothing) {
  for (const char* reply : {"500 {}", "200 <html>"}) {
    auto routes = owned_pod("");
    routes[kGetNamespace] = reply;
    EXPECT_THAT(label_outcome(routes), ::testing::HasSubstr("Kubernetes"));
  }
}

/// Answers each request at once.
class InstantInjector final : public FaultInjector {
 public:
  InstantInjector(Events events, const EnvironmentOutcome& outcome)
      : events_(std::move(events)), outcome_(outcome) {}
  void request(EnvironmentRequest request) override {
    EnvironmentResult result;
    result.id = request.id;
    result.outcome = outcome_;
    events_.result(result);
  }
  void run_due(MonotonicTime /*now*/) override {}
  [[nodiscard]] std::optional<MonotonicTime> next_due() const override { return std::nullopt; }

 private:
  Events events_;
  const EnvironmentOutcome& outcome_;
};

class FaultEvents : public ::testing::Test {
 protected:
  void begin(const Access& access) {
    const auto instant = [this](Transport& /*transport*/, FaultInjector::Events events) {
      return std::make_unique<InstantInjector>(std::move(events), outcome);
    };
    const auto pod_of = [this](NodeId node) {
      Pod pod;
      pod.name = fmt::format("db-{}", node.value() - 1);
      pod.uid = generation;
      return pod;
    };
    FaultInjector::Events events;
    events.result = [this](const EnvironmentResult& /*result*/) { ++results; };
    events.note = [this](const std::string& note) { notes.push_back(note); };
    injector = with_fault_events(instant, {access, "ordeal-1", pod_of})(transport, events);
  }
  void ask(decltype(EnvironmentRequest::verb) verb) { injector->request({++last_id, std::move(verb)}); }
  /// "REASON POD UID" of each.
  std::vector<std::string> end(RoutedApi& server) {
    injector.reset();
    std::vector<std::string> lines;
    for (const RoutedApi::Seen& seen : server.finish()) {
      const auto event = os::read_json(seen.body);
      lines.push_back(fmt::format("{} {} {}", os::text_at(event, "/reason"),
                                  os::text_at(event, "/involvedObject/name"),
                                  os::text_at(event, "/involvedObject/uid")));
    }
    return lines;
  }
  static ApplyFault pause_of(std::uint32_t node) { return {FaultId(node), PauseFault{{NodeId(node)}}}; }

  EnvironmentOutcome outcome = EnvironmentOutcome::kVerified;
  std::string generation = "a";
  EnvironmentRequestId last_id;
  int results = 0;
  std::vector<std::string> notes;
  Transport transport;
  std::unique_ptr<FaultInjector> injector;
};

std::map<std::string, std::string> event_route(const std::string& reply) {
  std::map<std::string, std::string> routes;
  routes[kPostEvent] = reply;
  return routes;
}

TEST_F(FaultEvents, GoToThePodsConcernedAndFollowAReplacement) {
  RoutedApi server(event_route("201 {}"));
  begin(server.access());
  ask(ApplyFault{FaultId(1), PartitionFault{{Cut{NodeId(1), NodeId(3)}}}});
  ask(ProbeFault{FaultId(1)});
  ask(pause_of(2));
  ask(RemoveFault{FaultId(1)});
  generation = "b";
  ask(HealAll{});
  ask(HealAll{});
  EXPECT_THAT(end(server),
              ::testing::ElementsAre("FaultInjected db-0 a", "FaultInjected db-2 a", "FaultInjected db-1 a",
                                     "FaultHealed db-0 a", "FaultHealed db-2 a", "FaultHealed db-1 b"));
  EXPECT_EQ(os::text_at(os::read_json(server.finish().at(2).body), "/message"),
            "Run ordeal-1 injected pause n2. This pod is n2.");
  EXPECT_TRUE(notes.empty());
}

TEST_F(FaultEvents, ClaimOnlyWhatWasVerified) {
  RoutedApi server(event_route("201 {}"));
  begin(server.access());
  outcome = EnvironmentOutcome::kUnsupported;
  ask(pause_of(1));
  outcome = EnvironmentOutcome::kUnverified;
  ask(pause_of(2));
  ask(RemoveFault{FaultId(2)});
  outcome = EnvironmentOutcome::kVerified;
  ask(HealAll{});
  EXPECT_THAT(end(server), ::testing::ElementsAre("FaultNotVerified db-1 a", "HealNotVerified db-1 a",
                                                  "FaultHealed db-1 a"));
}

TEST_F(FaultEvents, AMissingPermissionGivesOneNote) {
  RoutedApi server(event_route("403 {}"));
  begin(server.access());
  for (const std::uint32_t node : {1U, 2U, 3U}) ask(pause_of(node));
  EXPECT_EQ(end(server).size(), 1U);
  EXPECT_THAT(notes, ::testing::ElementsAre(::testing::HasSubstr("permission to create events")));
}

TEST_F(FaultEvents, ASilentServerHoldsUpNoResult) {
  Listener silent = listen_on_loopback();
  Access access;
  access.server = fmt::format("http://127.0.0.1:{}", silent.port);
  begin(access);
  ask(pause_of(1));
  injector->run_due(os::monotonic_now());
  ask(RemoveFault{FaultId(1)});
  EXPECT_EQ(results, 2);
  EXPECT_TRUE(injector->next_due().has_value());
  EXPECT_TRUE(notes.empty());
  silent.socket.close();
  injector.reset();
  EXPECT_EQ(notes.size(), 1U);
}

TEST(FaultEventsInAPodsHistory, DoNotCountAsTheKubelets) {
  Pod pod;
  pod.uid = "a";
  pod.containers["db"].probed = true;
  for (const std::string source : {"kubelet", kEventSource}) {
    std::map<std::string, std::string> routes;
    routes["GET /api/v1/namespaces/shop/events?fieldSelector=involvedObject.uid%3Da"] =
        fmt::format(R"(200 {{"items":[{{"count":50,"source":{{"component":"{}"}}}}]}})", source);
    RoutedApi server(routes);
    Api api(server.access());
    EXPECT_EQ(may_be_stopped_unseen(api, pod, "db"), source == "kubelet");
  }
}

}  // namespace
}  // namespace ordeal::env::k8s
