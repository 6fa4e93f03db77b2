// Ordeal's pods in a namespace with quotas, taints and Secrets. The refusals are in the words of
// Kubernetes 1.34.

#include "controller/env/k8s/objects/pod_settings.h"

#include "controller/env/k8s/objects/image.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/obstacles.h"
#include "os/clocks.h"
#include "tests/controller/env/k8s/answering_server.h"

#include <gmock/gmock.h>

namespace ordeal::env::k8s {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ServerReply = AnsweringServer::Reply;

constexpr const char* kLimitsMissing =
    R"(pods "job-b2x7k" is forbidden: failed quota: q: must specify limits.cpu for: controller,store)";

Settings fenced_settings() {
  Settings settings;
  settings.image = "ordeal:1";
  settings.client_image = "python:3";
  settings.pods = {
      {"memory=100Mi"}, {"cpu=50m", "memory=1Gi"}, {"pool=tests:NoSchedule", "spot"}, {"pool=tests"},
      {"registry"},     {"team=storage"},          {"example.com/note=a=b, \"c\""}};
  return settings;
}

TEST(PodSettings, ReachEveryContainerOfEveryPod) {
  const Settings settings = fenced_settings();
  System system;
  system.image = "etcd:1";
  const json::value job = read_json(job_manifest({"run"}, settings, seconds(1)));
  const json::value set = read_json(stateful_set_manifest({"run"}, settings, system, 3));
  std::size_t containers = 0;
  for (const json::value& pod : {part_at(job, "/spec/template"), part_at(set, "/spec/template"),
                                 read_json(scout_manifest("run", settings))}) {
    for (const char* kind : {"/spec/containers", "/spec/initContainers"}) {
      for (const json::value& container : list_at(pod, kind)) {
        ++containers;
        EXPECT_EQ(part_at(container, "/resources"),
                  read_json(R"({"requests": {"cpu": "50m", "memory": "100Mi"},
                                                                  "limits": {"cpu": "50m", "memory": "1Gi"}})"));
      }
    }
    EXPECT_EQ(part_at(pod, "/spec/tolerations"),
              read_json(R"([{"key": "pool", "operator": "Equal", "value": "tests", "effect": "NoSchedule"},
                            {"key": "spot", "operator": "Exists"}])"));
    EXPECT_EQ(text_at(pod, "/spec/nodeSelector/pool"), "tests");
    EXPECT_EQ(text_at(pod, "/spec/imagePullSecrets/0/name"), "registry");
    EXPECT_EQ(text_at(pod, "/metadata/labels/team"), "storage");
    EXPECT_EQ(text_at(pod, "/metadata/labels/app.kubernetes.io~1instance"), "run");
    EXPECT_EQ(text_at(pod, "/metadata/annotations/example.com~1note"), "a=b, \"c\"");
  }
  EXPECT_EQ(containers, 9U);
  EXPECT_EQ(text_at(job, "/metadata/labels/team"), "storage");
}

TEST(PodSettings, DoNotHelpAProbePullWhatTheTargetCannot) {
  const json::value pod =
      read_json(scout_manifest("run", fenced_settings(), R"({"spec": {"nodeName": "m1"}})"));
  EXPECT_TRUE(part_at(pod, "/spec/imagePullSecrets").is_null());
  EXPECT_TRUE(part_at(pod, "/spec/nodeSelector").is_null());
  EXPECT_EQ(text_at(pod, "/spec/containers/0/resources/limits/memory"), "1Gi");
}

TEST(PodSettings, AreChecked) {
  for (const char* good : {"cpu=1", "cpu=0.5", "cpu=250m", "memory=1.5Gi", "ephemeral-storage=2G"})
    EXPECT_TRUE(check_resource(good).ok()) << good;
  for (const char* bad : {"", "cpu", "cpu=", "mem=1Gi", "memory=1GB", "memory=512m", "cpu=-1", "cpu=1.2.3"})
    EXPECT_FALSE(check_resource(bad).ok()) << bad;
  for (const char* good : {"a", "a.b/c=d", "a:NoExecute", "a=:NoSchedule"})
    EXPECT_TRUE(check_toleration(good).ok()) << good;
  for (const char* bad : {"", "a:", "a=b:noschedule", ":NoSchedule", "a=b c"})
    EXPECT_FALSE(check_toleration(bad).ok()) << bad;
  for (const char* bad : {"team", "=x", "a=b=c", "a/b/c=d", "app.kubernetes.io/instance=x"})
    EXPECT_FALSE(check_pod_label(bad).ok()) << bad;
  EXPECT_FALSE(check_object_name("../x").ok());
}

Status try_job_pod(const ServerReply& reply) {
  const AnsweringServer server([&](const std::string& line, const std::string& body) {
    EXPECT_THAT(line, HasSubstr("/pods?dryRun=All"));
    EXPECT_THAT(body, AllOf(HasSubstr("controller"), Not(HasSubstr("serviceAccountName"))));
    return reply;
  });
  Api api(server.access());
  return try_pods_of(api, job_manifest({"job"}, Settings(), seconds(1)));
}

TEST(PodAdmission, GivesTheQuotasWordsAndTheFlag) {
  EXPECT_THAT(try_job_pod(AnsweringServer::refusal(403, kLimitsMissing)).error().message,
              AllOf(HasSubstr("must specify limits.cpu"), HasSubstr("--limits")));
}

TEST(PodAdmission, IsNotAskedOfWhoMayNotCreatePods) {
  EXPECT_TRUE(try_job_pod(AnsweringServer::refusal(403, R"(User "a" cannot create resource "pods")")).ok());
}

TEST(PodAdmission, CountsAllNodesAgainstTheQuota) {
  const AnsweringServer server([](const std::string&, const std::string& body) {
    const json::value pod = read_json(body);
    return list_at(pod, "/spec/containers").size() + list_at(pod, "/spec/initContainers").size() > 6
               ? AnsweringServer::refusal(403, "exceeded quota: q")
               : ServerReply{201, body};
  });
  Api api(server.access());
  const std::string set = stateful_set_manifest({"run"}, Settings(), System(), 3);
  EXPECT_TRUE(try_pods_of(api, set, 3).ok());
  EXPECT_EQ(try_pods_of(api, set, 4).error().code, ErrorCode::kResourceExhausted);
}

Status look_at_event(const std::string& message) {
  const AnsweringServer server([&](const std::string& line, const std::string&) {
    EXPECT_THAT(line, HasSubstr("FailedCreate"));
    return ServerReply{200, fmt::format(R"({{"items": [{}]}})", AnsweringServer::refusal(0, message).body)};
  });
  Api api(server.access());
  return ObstacleWatch(api, "job", [](const std::string&) {}).look(PodWatch(api, "a=b"));
}

TEST(Obstacles, EndTheWaitOnlyIfTheyLast) {
  EXPECT_THAT(look_at_event(std::string("Error creating: ") + kLimitsMissing).error().message,
              AllOf(HasSubstr("--limits"), Not(HasSubstr("b2x7k"))));
  EXPECT_TRUE(look_at_event(R"(pods "j" is forbidden: exceeded quota: q, requested: limits.cpu=2)").ok());
  EXPECT_TRUE(look_at_event(R"(pods "j" is forbidden: error looking up service account a/j)").ok());
}

TEST(Obstacles, OfAPodNameTheFlag) {
  Pod pod;
  pod.uid = "1";
  pod.containers["controller"].waiting = "ContainerCreating";
  EXPECT_FALSE(obstacle_of(pod));
  for (const auto& [waiting, flag, lasting] :
       {std::tuple(R"(CreateContainerConfigError: secret "db" not found)", "--secret", true),
        {"CreateContainerConfigError: couldn't find key pw in Secret a/db", "--secret", true},
        {"CreateContainerConfigError: failed to sync secret cache", "cache", false},
        {"ErrImagePull: 401 Unauthorized", "--pull-secret", true}}) {
    pod.containers["controller"].waiting = waiting;
    EXPECT_THAT(obstacle_of(pod).value().text, HasSubstr(flag));
    EXPECT_EQ(obstacle_of(pod).value().lasting, lasting) << waiting;
  }
  pod.unscheduled = "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) had untolerated taint {a: b}.";
  EXPECT_THAT(obstacle_of(pod).value().text, AllOf(HasSubstr("--toleration"), HasSubstr("--requests")));
  EXPECT_FALSE(obstacle_of(pod).value().lasting);
}

TEST(Obstacles, AFailedPullLastsOnlyIfItGoesOnAndNoOtherPodHasTheImage) {
  Pod pod;
  pod.uid = "1";
  Container& shard = pod.containers["shard"];
  shard.waiting = "ErrImagePull: pull QPS exceeded";
  shard.pull_failed = os::monotonic_now();
  EXPECT_FALSE(obstacle_of(pod).value().lasting);
  shard.pull_failed = os::monotonic_now() - seconds(3600);
  EXPECT_TRUE(obstacle_of(pod).value().lasting);
  EXPECT_FALSE(obstacle_of(pod, {"shard"}).value().lasting);
}

TEST(PodSettings, SelectTheArchitectureOfThisBuildUnlessTheyNameAnother) {
  const auto architecture = [](const Settings& settings) {
    return text_at(read_json(job_manifest({"run"}, settings, seconds(1))),
                   "/spec/template/spec/nodeSelector/kubernetes.io~1arch");
  };
  Settings settings;
  EXPECT_EQ(architecture(settings), kArchitecture);
  settings.pods.node_selector = {"kubernetes.io/arch=riscv64"};
  EXPECT_EQ(architecture(settings), "riscv64");
}

TEST(SecretSources, AreParsedWithoutQuotingAValue) {
  const auto source = parse_secret_source("DB_PASSWORD=db.main/admin-password");
  ASSERT_TRUE(source.ok());
  EXPECT_EQ(source->name + " " + source->secret + " " + source->key, "DB_PASSWORD db.main admin-password");
  for (const char* bad : {"A=hunter2", "=a/b", "A=/b", "A=a/", "A=../b", "A=a/b/c", "a/b", ""})
    EXPECT_THAT(parse_secret_source(bad).error().message, Not(HasSubstr("hunter2"))) << bad;
}

Result<SecretSource> read_from(const ServerReply& reply) {
  const AnsweringServer server([&](const std::string&, const std::string&) { return reply; });
  Api api(server.access());
  SecretSource source{"PASSWORD", "db", "pw"};
  if (const Status read = read_secret_value(api, source); !read.ok()) return read.error();
  return source;
}

TEST(SecretSources, AreReadWhereThatIsAllowed) {
  EXPECT_EQ(read_from({200, R"({"data": {"pw": "aHVudGVyMg=="}})"})->value, "hunter2");
  EXPECT_THAT(read_from({200, R"({"data": {"other": "aHVudGVyMg=="}})"}).error().message,
              HasSubstr("has no key pw. Its keys are: other"));
  EXPECT_THAT(read_from({404, "{}"}).error().message, HasSubstr("has no Secret db"));
  EXPECT_THAT(check_secrets_read({*read_from({403, "{}"})}).error().message, HasSubstr("--controller job"));
}

TEST(SecretSources, ReachAJobOnlyByReference) {
  const std::vector<SecretSource> secrets = secrets_for_job({{"key", "from-a-file"}, {"password", "hunter2"}},
                                                            {{"DB_PASSWORD", "db", "pw", "hunter2"}});
  const std::string job = job_manifest({"job"}, Settings(), seconds(1), secrets);
  EXPECT_THAT(job, AllOf(Not(HasSubstr("hunter2")), Not(HasSubstr("from-a-file"))));
  const json::value variables = part_at(read_json(job), "/spec/template/spec/containers/0/env");
  EXPECT_EQ(text_at(variables, "/1/name"), "ORDEAL_SECRET_key");
  EXPECT_EQ(part_at(variables, "/1/valueFrom/secretKeyRef"),
            read_json(R"({"name": "job", "key": "secret-key"})"));
  EXPECT_EQ(part_at(variables, "/2/valueFrom/secretKeyRef"), read_json(R"({"name": "db", "key": "pw"})"));
}

}  // namespace
}  // namespace ordeal::env::k8s
