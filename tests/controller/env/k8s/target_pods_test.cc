// Which pods --attach chooses, and which pod a node follows, against a mock API server.

#include "controller/env/k8s/attach/target_pods.h"

#include "controller/env/k8s/attach/extra_agents.h"
#include "controller/env/k8s/cluster/succession.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/places.h"
#include "os/percent.h"
#include "tests/controller/env/k8s/routed_api.h"

#include <fmt/ranges.h>
#include <gmock/gmock.h>

namespace ordeal::env::k8s {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// `owner`: a ReplicaSet with the hash 7d, or a whole reference. `more`: further members of the metadata.
std::string web_pod(const std::string& name, std::string owner = "web-7d", const std::string& more = "") {
  if (!owner.empty() && owner.front() != '{')
    owner = fmt::format(
        R"({{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"{0}","uid":"{0}","controller":true}})",
        owner);
  return fmt::format(
      R"({{"metadata":{{"name":"{0}","uid":"{0}","labels":{{"pod-template-hash":"7d"}},"ownerReferences":[{1}]{2}}},
      "spec":{{"containers":[{{"name":"app"}},{{"name":"proxy"}}]}},
      "status":{{"podIPs":[{{"ip":"127.0.0.1"}}],"containerStatuses":[
        {{"name":"app","state":{{"running":{{}}}}}},{{"name":"proxy","state":{{"running":{{}}}}}}]}}}})",
      name, owner, more);
}
constexpr const char* kBeingDeleted = R"(,"deletionTimestamp":"2026-01-01T00:00:00Z")";

struct Shop {
  std::vector<std::string> pods = {web_pod("web-7d-b"), web_pod("web-7d-a")};
  int updated = 2;
  bool may_delete = true;

  [[nodiscard]] Result<Target> find(const std::string& what) const {
    RoutedApi server(
        {{"POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
          fmt::format(R"(201 {{"status":{{"allowed":{}}}}})", may_delete)},
         {"GET /apis/apps/v1/namespaces/shop/deployments/web",
          fmt::format(R"(200 {{"spec":{{"replicas":2,"selector":{{"matchLabels":{{"app":"web"}}}}}},
                               "status":{{"replicas":2,"updatedReplicas":{}}}}})",
                      updated)},
         {"GET /api/v1/namespaces/shop/pods/app", "200 {}"},
         {"GET /api/v1/namespaces/shop/pods?labelSelector=" + os::percent_encode("app=web"),
          fmt::format(R"(200 {{"items":[{}]}})", fmt::join(pods, ","))}});
    Api api(server.access());
    return find_target(api, what);
  }
  /// The pods, or the refusal.
  [[nodiscard]] std::string outcome(const std::string& what) const {
    const Result<Target> target = find(what);
    return target.ok() ? fmt::format("{}", fmt::join(target->pods, " ")) : target.error().message;
  }
  [[nodiscard]] std::string why_no_deletion() const {
    const Status possible = support_of(find("pods/app=web").value()).check("delete-pod", "");
    return possible.ok() ? "" : possible.error().message;
  }
};

TEST(AttachText, TakesTheSpellingsOfKubectl) {
  for (const auto& [text, what] : {std::pair("sts/db", "statefulset/db"),
                                   {"statefulset:db:a", "statefulset/db:a"},
                                   {"statefulset.apps/db", "statefulset/db"},
                                   {"deploy/web:a,b", "deployment/web:a,b"},
                                   {"Deployments.v1.apps/web", "deployment/web"},
                                   {"po/example.org/tier in (a,b)", "pods/example.org/tier in (a,b)"},
                                   {"compose:deployment:web", "deployment:web"}}) {
    const Result<Attachment> found = find_attachment(text);
    ASSERT_TRUE(found.ok()) << text;
    EXPECT_EQ(found->what, what);
  }
  for (const char* text : {"deployment", "deploy/", "service/web"})
    EXPECT_FALSE(find_attachment(text).ok()) << text;
}

TEST(AttachText, SaysWhatIsWrong) {
  for (const auto& [what, words] : {std::pair("pods/:app", "selector is empty"),
                                    {"pods/ ", "selector is empty"},
                                    {"deployment/app=web", "write --attach pods/app=web"},
                                    {"deployment/../secrets", "not a valid Kubernetes name"},
                                    {"deployment/web:a,,b", "not a valid Kubernetes name"},
                                    {"deployment/web:a,a", "twice"},
                                    {"deployment/web:a,b,c,d,e,f,g,h,i", "at most 8"}}) {
    const Result<TargetText> text = parse_target(what);
    ASSERT_FALSE(text.ok()) << what;
    EXPECT_THAT(text.error().message, HasSubstr(words));
  }
}

TEST(TargetPods, ADeploymentHasOnlyItsOwnLivePods) {
  Shop shop;
  shop.pods.push_back(web_pod("web-canary-7d-a", "web-canary-7d"));
  shop.pods.push_back(web_pod("debug", ""));
  shop.pods.push_back(web_pod("web-7d-0", "web-7d", kBeingDeleted));
  EXPECT_EQ(shop.outcome("deployment/web"), "web-7d-a web-7d-b");
  EXPECT_THAT(shop.outcome("deployment/other"), HasSubstr("has no Deployment other"));
  shop.pods.erase(shop.pods.begin());
  EXPECT_THAT(shop.outcome("deployment/web"), HasSubstr("has 1 of its 2 pods"));
}

TEST(TargetPods, ARolloutIsRefusedUnderEitherName) {
  Shop shop;
  shop.updated = 1;
  for (const char* what : {"deployment/web", "pods/app=web"})
    EXPECT_THAT(shop.outcome(what), HasSubstr("is being rolled out")) << what;
}

TEST(TargetPods, ASelectorNumbersItsPodsNaturallyAndSparesOurOwn) {
  Shop shop;
  shop.pods = {web_pod("db-10", ""), web_pod("db-9", ""),
               R"({"metadata":{"name":"ordeal-1","labels":{"app.kubernetes.io/managed-by":"ordeal"}}})"};
  EXPECT_EQ(shop.outcome("pods/app=web"), "db-9 db-10");
  shop.pods.clear();
  EXPECT_THAT(shop.outcome("pods/app=web"), HasSubstr("no pod in namespace shop matches"));
}

TEST(TargetPods, TheNameOfAPodIsNotTakenForALabel) {
  const Shop shop;
  EXPECT_THAT(shop.outcome("pods/app"), HasSubstr("app is the name of a pod"));
}

TEST(TargetPods, EveryContainerThatIsNamedMustExist) {
  const Shop shop;
  const Target target = shop.find("deployment/web:proxy,app").value();
  EXPECT_EQ(target.container, "proxy");
  EXPECT_THAT(target.more_containers, ElementsAre("app"));
  EXPECT_THAT(shop.outcome("deployment/web:app,cache"), HasSubstr("no container 'cache'"));
}

TEST(TargetPods, OnlyPodsThatComeBackAreDeleted) {
  Shop shop;
  EXPECT_EQ(shop.why_no_deletion(), "");
  shop.may_delete = false;
  EXPECT_THAT(shop.why_no_deletion(), HasSubstr("RBAC"));
  shop.may_delete = true;
  shop.pods.push_back(web_pod("debug", ""));
  EXPECT_THAT(shop.why_no_deletion(), HasSubstr("debug has no controller"));
  shop.pods.back() = web_pod(
      "db-0", R"({"apiVersion":"example.org/v1","kind":"StatefulSet","name":"db","controller":true})");
  EXPECT_EQ(shop.why_no_deletion(), "") << "its operator replaces it";
  EXPECT_THAT(shop.find("pods/app=web").value().why_no_deletion, HasSubstr("db might not replace"))
      << "a kill does not delete it";
  shop.pods.back() =
      web_pod("load", R"({"apiVersion":"batch/v1","kind":"Job","name":"load","controller":true})");
  EXPECT_THAT(shop.why_no_deletion(), HasSubstr("Job load might not replace"));
}

TEST(TargetPods, AWorkloadThatCannotChangeLeavesTheOthersToIt) {
  Shop shop;
  const std::string job =
      web_pod("load", R"({"apiVersion":"batch/v1","kind":"Job","name":"load","controller":true})");
  shop.pods.push_back(job);
  const FaultSupport mixed = support_of(shop.find("pods/app=web").value());
  EXPECT_TRUE(mixed.check("scale", "").ok());
  EXPECT_THAT(mixed.kinds.at("rollout").detail, HasSubstr("Job load is left alone"));
  shop.pods = {job};
  EXPECT_FALSE(support_of(shop.find("pods/app=web").value()).check("rollout", "").ok());
}

TEST(TargetPods, OtherEnvironmentsSayWhereAPodCanBeDeleted) {
  FaultSupport support;
  support.kinds["kill"].available = true;
  const Status possible = support.check("delete-pod", "");
  ASSERT_FALSE(possible.ok());
  EXPECT_THAT(possible.error().message, HasSubstr("only on attached pods"));
}

TEST(TargetPods, OnlyAPlanThatDuplicatesPacketsNeedsRawSockets) {
  Plan plan = default_plan();
  plan.fault_events = {{seconds(1), seconds(1), {"packets", "delay", ""}}};
  EXPECT_FALSE(duplicates_packets(plan));
  plan.fault_events.front().request.shape = "duplicate";
  EXPECT_TRUE(duplicates_packets(plan));
  plan.fault_events.clear();
  plan.random_faults->kinds = {"packets"};
  EXPECT_TRUE(duplicates_packets(plan));
  EphemeralAgent agent;
  EXPECT_THAT(ephemeral_patch(agent), Not(HasSubstr("NET_RAW")));
  agent.duplicates = true;
  EXPECT_THAT(ephemeral_patch(agent), HasSubstr("NET_RAW"));
}

TEST(AttachedAgent, GetsNeitherTheTokenNorASecret) {
  EphemeralAgent agent;
  agent.token = "tangerine";
  const std::string patch = ephemeral_patch(agent);
  EXPECT_THAT(patch, HasSubstr("sha256:"));
  EXPECT_THAT(patch, Not(HasSubstr("tangerine")));
  EXPECT_THAT(patch, Not(HasSubstr("secretKeyRef")));
}

std::map<std::string, Pod> watched(const std::vector<std::string>& pods) {
  std::map<std::string, Pod> all;
  for (const std::string& text : pods) all[parse_pod(text).name] = parse_pod(text);
  return all;
}

TEST(PodSuccession, ANodeFollowsANewPodOnceItsOwnHasEnded) {
  Succession succession(watched({web_pod("a"), web_pod("b")}));
  auto pods = watched({web_pod("a", "web-7d", kBeingDeleted), web_pod("b"), web_pod("c")});
  EXPECT_EQ(succession.take_successor("a", pods), std::nullopt);
  for (auto& [name, container] : pods.at("a").containers) container.running = false;
  EXPECT_EQ(succession.take_successor("a", pods), "c");
  pods.erase("b");
  EXPECT_EQ(succession.take_successor("b", pods), std::nullopt) << "c is taken";
  EXPECT_EQ(succession.take_successor("c", watched({web_pod("d")})), "d");
}

TEST(PodSuccession, NoNodeFollowsAPodOfAnotherTemplate) {
  Succession succession(watched({web_pod("a"), web_pod("bare", "")}));
  const auto pods = watched({web_pod("b", "web-8e"), web_pod("other", "")});
  EXPECT_EQ(succession.take_successor("a", pods), std::nullopt);
  EXPECT_EQ(succession.take_successor("bare", pods), std::nullopt);
}

TEST(PodSuccession, ANodeFollowsItsWorkloadIntoARolloutOfOurOwn) {
  Succession succession(watched({web_pod("a")}));
  std::map<std::string, Pod> pods = watched({web_pod("b")});
  pods.at("b").lineage = "another template";
  EXPECT_EQ(succession.take_successor("a", pods, {"Deployment", "api"}), std::nullopt);
  EXPECT_EQ(succession.take_successor("a", pods, {"Deployment", "web"}), "b");
}

TEST(FurtherContainers, GetAnAgentAtEachStartWhoseNameHasItsPort) {
  RoutedApi server(std::map<std::string, std::string>{{"PATCH /added", "200 {}"}});
  Api api(server.access());
  std::vector<std::string> added;
  const auto name = [&] { return fmt::format("ordeal-1-{}", added.size()); };
  const auto patch = [&](const Pod&, const ExtraAgents::Addition& addition) {
    added.push_back(addition.name);
    return Question{"PATCH", "/added", "{}"};
  };
  ExtraAgents agents(api, {"proxy"}, {name, patch});
  Pod pod = parse_pod(web_pod("a"));
  for (const char* start : {"first", "second"}) {
    pod.containers["proxy"].id = start;
    ASSERT_FALSE(agents.provide(pod).ok());
    EXPECT_EQ(port_of_agent(added.back()), 61702);
    pod.containers[added.back()].running = true;
    while (!agents.provide(pod).ok()) api.wait();
  }
  EXPECT_EQ(added.size(), 2U);
  EXPECT_EQ(port_of_agent("ordeal-1-7"), 61700);
}

}  // namespace
}  // namespace ordeal::env::k8s
