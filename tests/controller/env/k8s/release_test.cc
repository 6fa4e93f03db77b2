// What a planned change reads from the objects of a release, and where the load goes meanwhile.

#include "controller/env/k8s/api/workloads.h"
#include "controller/env/k8s/cluster/service_entry.h"
#include "controller/env/k8s/copy/application_pods.h"
#include "controller/env/k8s/copy/installer.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace ordeal::env::k8s {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

std::string pods_asked(ServiceRoutes& routes, const std::set<std::string>& nodes, Duration at) {
  std::set<std::string> asked;
  for (int request = 0; request < 6; ++request) {
    if (const auto end = routes.choose("web", "a", nodes, MonotonicTime() + at)) asked.insert(end->pod);
  }
  std::string names;
  for (const std::string& pod : asked) names += pod;
  return names;
}

TEST(ServiceRoutes, APodGetsRequestsForASecondAfterItsRemoval) {
  ServiceRoutes routes;
  routes.update({{"web", "10.0.0.1", "a"}, {"web", "10.0.0.2", "b"}}, MonotonicTime());
  EXPECT_EQ(pods_asked(routes, {"a", "b"}, seconds(1)), "a");
  routes.update({{"web", "10.0.0.2", "b"}}, MonotonicTime() + seconds(5));
  EXPECT_EQ(pods_asked(routes, {"a", "b"}, milliseconds(5999)), "a");
  EXPECT_EQ(pods_asked(routes, {"a", "b"}, seconds(6)), "b");
  routes.update({}, MonotonicTime() + seconds(7));
  EXPECT_EQ(pods_asked(routes, {"a", "b"}, seconds(8)), "");
}

TEST(ServiceRoutes, APodThatIsNoNodeGetsItsShareAtOnce) {
  ServiceRoutes routes;
  routes.update({{"web", "10.0.0.1", "a"}, {"web", "10.0.0.2", "b"}, {"web", "10.0.0.3", "c"}},
                MonotonicTime());
  EXPECT_EQ(pods_asked(routes, {"a", "b"}, Duration()), "ac");
}

TEST(Services, LeadToThePortOfTheEntryByItsNumberOrItsName) {
  const json::value pod = json::parse(R"({"metadata": {"labels": {"app": "web"}},
      "spec": {"containers": [{"ports": [{"name": "http", "containerPort": 8080}]}]}})");
  const auto service = [](const char* address, const char* app, const char* target) {
    return fmt::format(R"({{"metadata": {{"name": "web", "namespace": "shop"}}, "spec": {{"clusterIP": "{}",
        "selector": {{"app": "{}"}}, "ports": [{{"protocol": "TCP", "port": 80, "targetPort": {}}}]}}}})",
                       address, app, target);
  };
  const auto find = [&](const std::string& items) {
    return find_service_address(json::parse(R"({"items":[)" + items + "]}"), pod, 8080);
  };
  const std::string headless = service("None", "web", "8080");
  EXPECT_EQ(find(headless), "web.shop.svc:8080");
  EXPECT_EQ(find(headless + "," + service("10.0.0.1", "web", R"("http")")), "10.0.0.1:80");
  EXPECT_EQ(find(service("10.0.0.2", "web", "9090") + "," + service("10.0.0.3", "db", "8080")), "");

  const json::value later =
      json::parse(R"({"items":[)" + headless + "," + service("10.0.0.1", "other", "9090") + "]}");
  for (const char* kept : {"10.0.0.1:80", "web.shop.svc:8080"})
    EXPECT_TRUE(offers_address(later, kept)) << kept;
  for (const char* withdrawn : {"10.0.0.1:81", "10.0.0.2:80", "web.shop.svc:8081", "old.shop.svc:8080"})
    EXPECT_FALSE(offers_address(later, withdrawn)) << withdrawn;
}

TEST(ServiceEntry, MayNameThePortOfANativeSidecar) {
  const json::value pod = json::parse(R"({"metadata":{"labels":{"app":"web"}},"spec":{"containers":[{}],
      "initContainers":[{"restartPolicy":"Always","ports":[{"name":"proxy","containerPort":4143}]}]}})");
  const json::value services =
      json::parse(R"({"items":[{"spec":{"clusterIP":"10.0.0.1","selector":{"app":"web"},
      "ports":[{"port":80,"protocol":"TCP","targetPort":"proxy"}]}}]})");
  EXPECT_EQ(find_service_address(services, pod, 4143), "10.0.0.1:80");
}

TEST(Workloads, OnlyADeploymentRolls) {
  const auto is_rolling = [](const char* kind, const char* strategy) {
    return read_workload(json::parse(fmt::format(R"({{"kind":"{}","spec":{{"strategy":{{"type":"{}"}}}}}})",
                                                 kind, strategy)))
        .is_rolling;
  };
  EXPECT_TRUE(is_rolling("Deployment", "RollingUpdate"));
  EXPECT_FALSE(is_rolling("Deployment", "Recreate"));
  EXPECT_FALSE(is_rolling("StatefulSet", ""));
}

TEST(CopyPods, GetTheirOwnCommandAndHookBackForAChange) {
  const json::value workload =
      json::parse(R"({"kind": "Deployment", "spec": {"template": {"spec": {"containers": [
      {"name": "web", "command": ["web", "--", "-v"], "lifecycle": {"preStop": {"exec": {"command": ["kill", "1"]}}}}]}}}})");
  const Entrypoint entrypoint{{"web", "--", "-v"}, 15};
  const json::value supervised = copy_template(workload, {}, &entrypoint, nullptr);
  for (const json::value& spec : {json::value(unsupervised_spec(supervised, workload, {})),
                                  copy_template(workload, {}, nullptr, nullptr).at("spec")}) {
    for (const std::string part : {"/containers/0/command", "/containers/0/lifecycle"}) {
      EXPECT_EQ(part_at(spec, part), part_at(workload, "/spec/template/spec" + part));
      EXPECT_NE(part_at(spec, part), part_at(supervised, "/spec" + part));
    }
    EXPECT_FALSE(flag_at(spec, "/shareProcessNamespace"));
    EXPECT_EQ(text_at(spec, "/initContainers/0/name"), kCopyAgent);
  }
}

TEST(Workloads, AScalingIsUndoneUnlessSomebodyHasScaledSince) {
  json::value scaled = json::parse(scale_patch(2, 5));
  EXPECT_THAT(unscale_patch(scaled).value(), HasSubstr(R"("replace","path":"/spec/replicas","value":2)"));
  scaled.at("spec").at("replicas") = 7;
  EXPECT_THAT(unscale_patch(scaled).value(), Not(HasSubstr("replicas")));
  EXPECT_EQ(unscale_patch(json::parse(R"({"spec":{"replicas":5}})")), std::nullopt);
}

TEST(Workloads, ABudgetBlocksForGoodOnlyIfAllItsPodsAreHealthy) {
  const auto budget = [](const char* app, int healthy, int desired) {
    return fmt::format(
        R"({{"metadata":{{"name":"{0}"}},"spec":{{"selector":{{"matchLabels":{{"app":"{0}"}}}}}},
        "status":{{"disruptionsAllowed":0,"expectedPods":2,"currentHealthy":{1},"desiredHealthy":{2}}}}})",
        app, healthy, desired);
  };
  const auto why = [](const std::string& items) {
    Pod pod;
    pod.labels = {{"app", "web"}};
    return why_blocked_for_good(json::parse(R"({"items":[)" + items + "]}"), pod);
  };
  EXPECT_EQ(why(budget("web", 2, 2)), "the PodDisruptionBudget web needs all 2 pods to stay");
  EXPECT_EQ(why(budget("web", 1, 1)), "");
  EXPECT_EQ(why(budget("db", 2, 2)), "");
  EXPECT_THAT(why(budget("web", 1, 1) + "," + budget("web", 1, 1)), HasSubstr("works with only one"));
}

TEST(Installer, TakesHooksByWeightAndOtherObjectsByKind) {
  const auto object = [](const char* kind, const char* name, const char* hook, const char* weight) {
    return json::parse(fmt::format(
        R"({{"kind":"{}","metadata":{{"name":"{}","annotations":{{"helm.sh/hook":"{}","helm.sh/hook-weight":"{}"}}}}}})",
        kind, name, hook, weight));
  };
  const std::vector<json::value> objects = {
      object("Job", "a", "pre-install,pre-upgrade", "10"), object("Deployment", "b", "", ""),
      object("Secret", "c", "pre-install", "-5"), object("Job", "d", "pre-install", "9"),
      object("Secret", "e", "", "")};
  const auto names = [&](const char* event) {
    std::vector<std::string> all;
    for (const json::value& each : objects_at(objects, event)) all.push_back(text_at(each, "/metadata/name"));
    return all;
  };
  EXPECT_THAT(names("pre-install"), ElementsAre("c", "d", "a"));
  EXPECT_THAT(names("pre-upgrade"), ElementsAre("a"));
  EXPECT_THAT(names(""), ElementsAre("e", "b"));
}

}  // namespace
}  // namespace ordeal::env::k8s
