// What is read before a run: kubeconfigs, and the pods that are to be joined.

#include "controller/env/k8s/attach/target.h"

#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/copy/application_pods.h"
#include "controller/env/k8s/objects/bundle.h"
#include "controller/env/replica_end.h"
#include "tests/paths.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>

namespace ordeal::env::k8s {
namespace {

using ::testing::HasSubstr;

/// A recorded pod with one more field.
std::string pod_with(const std::string& field, const std::string& after = R"("spec":{)") {
  std::string pod = test::read_file(std::string(ORDEAL_SOURCE_DIR) + "/tests/k8s/replies/pod").substr(4);
  return pod.insert(pod.find(after) + after.size(), field + ",");
}

template <class Outcome>
std::string complaint(const Outcome& outcome) {
  return outcome.ok() ? "" : outcome.error().message;
}

TEST(KubernetesTarget, NoFaultReachesThePodsMachine) {
  Target target;
  EXPECT_THAT(complaint(add_pod(target, pod_with(R"("hostNetwork":true)"))), HasSubstr("whole machine"));
  EXPECT_TRUE(support_of(target).check("kill", "").ok());
  ASSERT_TRUE(add_pod(target, pod_with(R"("hostPID":true)")).ok());
  for (const char* fault : {"kill", "pause"})
    EXPECT_THAT(complaint(support_of(target).check(fault, "")), HasSubstr("hostPID"));
}

TEST(KubernetesTarget, OnlyARecentRestartMeetsTheBackOff) {
  Container container;
  container.start = "1970-01-01T00:01:00Z";
  EXPECT_FALSE(container.meets_back_off(WallTime(seconds(100).ns())));
  container.restarts = 1;
  EXPECT_TRUE(container.meets_back_off(WallTime(seconds(100).ns())));
  EXPECT_FALSE(container.meets_back_off(WallTime(seconds(700).ns())));
}

TEST(KubernetesCopy, AnArgumentThatNamesAScriptKeepsItsPath) {
  const json::value pod =
      read_json(R"({"spec": {"containers": [{"name": "a", "args": ["celery", "worker"]}]}})");
  const auto command = [&](const std::string& read) {
    return parse_entrypoint(pod, R"({"stop": 15, "command": )" + read + "}").value_or(Entrypoint()).command;
  };
  EXPECT_THAT(command(R"(["python3", "/bin/celery"])"),
              testing::ElementsAre("python3", "/bin/celery", "worker"));
  EXPECT_THAT(command(R"(["/entry", "celery"])"), testing::ElementsAre("/entry", "celery", "worker"));
}

TEST(KubernetesTarget, OnlyDeletingPodsNeedsNoAgent) {
  Plan plan;
  plan.fault_events.emplace_back().request.fault = "delete-pod";
  EXPECT_FALSE(needs_agents(plan));
  plan.random_faults.emplace().kinds = {"delete-pod", "pause"};
  EXPECT_TRUE(needs_agents(plan));
}

TEST(KubernetesTarget, APodThatHoldsDataIsNeverDeleted) {
  Target target;
  ASSERT_TRUE(add_pod(target, pod_with(R"("volumes":[{"name":"data","emptyDir":{}}])")).ok());
  EXPECT_THAT(target.why_no_deletion, HasSubstr("emptyDir data"));
}

TEST(KubernetesTarget, SaysWhenAKillErasesTheData) {
  for (const std::string kind : {"configMap", "persistentVolumeClaim"}) {
    std::string pod = pod_with(R"("volumeMounts":[{"name":"v"}])", R"("containers":[{)");
    pod.insert(pod.find(R"("containers":[{)"), R"("volumes":[{"name":"v",")" + kind + R"(":{}}],)");
    Target target;
    ASSERT_EQ(complaint(add_pod(target, pod)), "");
    EXPECT_EQ(support_of(target).kinds["kill"].detail.find("ERASES") != std::string::npos,
              kind == "configMap");
  }
}

TEST(KubernetesTarget, AnAgentThatIsOnlyStartingHoldsThePodToo) {
  Target target;
  EXPECT_THAT(complaint(add_pod(target, pod_with(R"("ephemeralContainers":[{"name":"ordeal-1-1"}])"))),
              HasSubstr("another run"));
  EXPECT_EQ(complaint(add_pod(target, pod_with(R"("ephemeralContainers":[{"name":"debugger"}])"))), "");
}

TEST(KubernetesTarget, APauseMustEndBeforeTheLivenessProbeGivesUp) {
  Target target;
  ASSERT_TRUE(
      add_pod(target,
              pod_with(R"("livenessProbe":{"periodSeconds":2,"failureThreshold":3,"timeoutSeconds":1})",
                       R"("containers":[{)"))
          .ok());
  Plan plan = default_plan();
  plan.random_faults->kinds = {"pause"};
  plan.random_faults->duration_max = seconds(4);
  EXPECT_TRUE(check_pauses(target, plan).ok());
  plan.random_faults->duration_max = seconds(5);
  EXPECT_THAT(complaint(check_pauses(target, plan)), HasSubstr("does not respond for about 5.000s"));
}

TEST(KubernetesTarget, OnlyKillsAndPausesNeedTheRightToTrace) {
  Plan plan = default_plan();
  EXPECT_TRUE(strikes_processes(plan));
  plan.random_faults->kinds = {"partition"};
  EXPECT_FALSE(strikes_processes(plan));
}

TEST(KubernetesTarget, TracedFaultsArePlayedOnlyByTheirNames) {
  Plan plan = default_plan();
  RandomFaults& random = plan.random_faults.value();
  EXPECT_FALSE(opens_memory(plan));
  random.kinds = {"gray"};
  EXPECT_FALSE(strikes_processes(plan) || opens_memory(plan));
  random.other_shapes["gray"] = {"slow-cpu"};
  EXPECT_TRUE(strikes_processes(plan));
  EXPECT_FALSE(opens_memory(plan));
  random.other_shapes["gray"] = {"slow-sync"};
  EXPECT_TRUE(opens_memory(plan));
  random.kinds = {"clock"};
  EXPECT_TRUE(strikes_processes(plan) && opens_memory(plan));
}

TEST(KubernetesTarget, ARefusedFaultNamesTheCapabilityThatItLacks) {
  Target target;
  EXPECT_TRUE(support_of(target).check("gray", "slow-sync").ok());
  EXPECT_THAT(complaint(support_of(target).check("disk", "full")), HasSubstr("only the shape slow"));
  EXPECT_THAT(complaint(support_of(target).check("clock", "freeze")),
              HasSubstr("only the shapes jump-forward"));
  target.may_open_memory = false;
  EXPECT_THAT(complaint(support_of(target).check("clock", "strobe")), HasSubstr("DAC_OVERRIDE"));
  EXPECT_TRUE(support_of(target).check("cpu", "").ok());
}

constexpr const char* kKubeconfig = R"(
current-context: a
contexts: [{name: a, context: {cluster: c, user: u, namespace: shop}}, {name: b, context: {cluster: c, user: v}}]
clusters: [{name: c, cluster: {server: "https://127.0.0.1:1/", certificate-authority: ca.pem}}]
users:
- {name: v, user: {as: another}}
- name: u
  user:
    client-key-data: a2V5
    exec:
      command: sh
      args: [-c, 'echo noise >&2; printf "{\"status\":{\"token\":\"%s\"}}" "$WORD"']
      env: [{name: WORD, value: fresh}]
)";

TEST(Kubeconfig, TheFirstFileDecidesAndItsPluginGivesTheToken) {
  const test::TemporaryDirectory folder;
  static_cast<void>(folder.write("ca.pem", "authority"));
  auto access = read_kubeconfig(
      {folder.write("first", kKubeconfig),
       folder.write("second",
                    "{current-context: b, users: null, clusters: [{name: c, cluster: {server: other}}]}")},
      "");
  ASSERT_EQ(complaint(access), "");
  EXPECT_EQ(access->server, "https://127.0.0.1:1");
  EXPECT_EQ(access->name_space, "shop");
  EXPECT_EQ(access->authority, "authority");
  EXPECT_EQ(access->key, "key");
  EXPECT_EQ(complaint(refresh_credentials(*access)), "");
  EXPECT_EQ(access->token, "fresh");
}

TEST(Kubeconfig, SaysWhatIsWrong) {
  const test::TemporaryDirectory folder;
  const std::string file = folder.write("config", kKubeconfig);
  EXPECT_THAT(complaint(read_kubeconfig({file}, "a")), HasSubstr("ca.pem: No such file"));
  EXPECT_THAT(complaint(read_kubeconfig({file}, "b")), HasSubstr("`as` in the kubeconfig is not supported"));
  EXPECT_THAT(complaint(read_kubeconfig({file}, "c")), HasSubstr("no context 'c'"));
  std::string viewed = kKubeconfig;
  viewed.insert(viewed.find("certificate-authority"), "certificate-authority-data: DATA+OMITTED, ");
  EXPECT_THAT(complaint(read_kubeconfig({folder.write("viewed", viewed)}, "")), HasSubstr("view --raw"));
  for (const char* text : {"{", "word", "users: [1]"})
    EXPECT_THAT(complaint(read_kubeconfig({folder.write("bad", text)}, "")),
                HasSubstr("is not a valid kubeconfig"))
        << text;
  for (const char* name : {"", "../x", "a?b", "Shop", "-a"})
    EXPECT_FALSE(check_name("--namespace", name).ok()) << name;
}

TEST(KubernetesBundle, HoldsAFileOnceAndNoMoreThanASecretDoes) {
  Bundle bundle;
  Orders orders{{"true"}};
  orders.files["/a"] = std::string(600'000, 'a');
  for (const char* key : {"one", "two"}) bundle.add_orders(key, orders);
  EXPECT_EQ(complaint(bundle.data()), "");
  orders.files["/a"][0] = 'b';
  bundle.add_orders("three", orders);
  EXPECT_THAT(complaint(bundle.data()), HasSubstr("Put large files into the image"));
}

TEST(KubernetesLog, TellsACrashFromAKillAndFromWhatASystemPrints) {
  const auto end = [](const std::string& line) {
    return replica_death(NodeId(1), read_end_record(line), "");
  };
  EXPECT_FALSE(
      end(R"(2026-01-01T00:00:00.000Z info replica 41 ended ordeal-end={"signal":11})").value().outside);
  EXPECT_TRUE(end(R"(ordeal-supervisor: replica 41 ended ordeal-end={"signal":9})").value().outside);
  EXPECT_FALSE(end("2026-01-01T00:00:00.000Z info replica 2 ended with signal 11").has_value());
}

}  // namespace
}  // namespace ordeal::env::k8s
