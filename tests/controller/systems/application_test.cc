// What a private copy of an application gets and refuses, and the names of its parts. No tool runs here.

#include "controller/plan/components.h"
#include "controller/plan/round_choice.h"
#include "controller/systems/application/compose_file.h"
#include "controller/systems/application/kubernetes_objects.h"
#include "controller/systems/application/system_components.h"
#include "controller/systems/external/foreign.h"
#include "controller/systems/external/system_plan.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>

namespace ordeal::env {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

Application of_services(const std::string& services, const std::string& rest = "") {
  return parse_compose_model(R"({"services": {)" + services + "}" + rest + "}",
                             {ApplicationSource::Kind::kCompose, {"/absent/compose.yaml"}})
      .value();
}

Application of_manifests(const std::string& text, const std::vector<std::string>& left_out = {}) {
  const ApplicationSource source{
      .kind = ApplicationSource::Kind::kManifests, .paths = {}, .left_out = left_out};
  return application_of_objects(parse_kubernetes_objects(text, "app.yaml:").value(), source, {"copy"})
      .value();
}

/// `pod` stands on line 7.
std::string deployment_with(const std::string& pod) {
  return "kind: Deployment\nmetadata: {name: web}\nspec:\n  template:\n    spec:\n"
         "      containers: [{name: web, image: web}]\n      " +
         pod + "\n";
}

TEST(AttachedApplication, LosesRepliesOnlyInAPlanOfTheUsersOwn) {
  const test::TemporaryDirectory folder;
  static_cast<void>(folder.write("system.yaml", "version: 1\nname: shop\nentry: web\n"));
  Plan plan;
  plan.system.folder = folder.path();
  const SystemDescription system = peek_at_system(plan).value();
  ASSERT_NE(apply_system_plan(system, "", 1, plan).value(), "");
  std::vector<std::string>& kinds = plan.random_faults.value().kinds;
  std::vector<std::string> harmless = kinds;
  ASSERT_EQ(std::erase(harmless, "request"), 1U);
  const std::vector<Replica> attached = {{"web", "web-1"}};
  ASSERT_TRUE(assign_components(system, attached, plan).ok());
  EXPECT_EQ(kinds, harmless);

  kinds = {"kill", "request"};
  ASSERT_TRUE(assign_components(system, attached, plan).ok());
  EXPECT_THAT(kinds, ElementsAre("kill", "request"));
}

TEST(Application, OfOneReplicaMustLoseNoRequestUnlessItsDescriptionRelaxesThat) {
  const auto lossless_replicas = [](const std::string& line) {
    const std::string text = "version: 1\nname: shop\nentry: web\n" + line;
    return foreign_system(parse_system(text, "system.yaml").value(), {}, {}, 1, {}).lossless_replicas;
  };
  EXPECT_EQ(lossless_replicas(""), 1U);
  EXPECT_EQ(lossless_replicas("lossless_replicas: 2\n"), 2U);
}

TEST(ComposeFile, HonoursReplicasJobsPoliciesAndHealthChecks) {
  const Application shop = of_services(R"(
      "migrate": {"image": "m"}, "off": {"image": "o", "scale": 0},
      "web": {"image": "w", "deploy": {"replicas": 2}, "restart": "on-failure:3", "stop_grace_period": "20s",
              "depends_on": {"migrate": {"condition": "service_completed_successfully"}},
              "healthcheck": {"test": ["CMD-SHELL", "curl -f http://localhost:81/up?x=1 || exit 1"]}})");
  EXPECT_EQ(shop.refusal, "");
  ASSERT_EQ(shop.replicas().size(), 2U);
  EXPECT_EQ(shop.replicas()[1].name, "web-2");
  const Component& web = shop.components.back();
  EXPECT_EQ(web.restart, RestartPolicy::kOnFailure);
  EXPECT_EQ(web.grace, seconds(20));
  EXPECT_EQ(shop.entries.front().port, 81);
  EXPECT_EQ(shop.entries.front().path, "/up");
}

TEST(ComposeFile, OnlyAStatedWeakerPolicyMeansThatAServiceEnds) {
  const Application shop =
      of_services(R"("a": {"restart": "always"}, "b": {"restart": "on-failure"}, "c": {})");
  EXPECT_FALSE(shop.components[0].may_finish);
  EXPECT_TRUE(shop.components[1].may_finish);
  EXPECT_FALSE(shop.components[2].may_finish);
}

TEST(ComposeFile, NamesEachKeyThatItLeavesOut) {
  const Application shop = of_services(R"(
      "a": {"build": {"context": ".", "ssh": ["default"]}, "network_mode": "none", "of_tomorrow": 1},
      "b": {"depends_on": {"a": {"required": false}}, "volumes": [{"type": "tmpfs", "of_tomorrow": "x"}]},
      "c": {"depends_on": {"a": {"required": true}}, "tty": false, "dns": [], "deploy": {"placement": {}},
            "networks": {"default": null}, "environment": {"dns": "x"}, "x-own": 1,
            "labels": {"a": "b"}, "ports": [{"target": 80}], "logging": {"driver": "none"}})");
  EXPECT_THAT(shop.notes, ElementsAre("a runs without `build.ssh`, `network_mode`, `of_tomorrow`",
                                      "b runs without `depends_on.*.required`, `volumes.of_tomorrow`"));
}

TEST(ComposeFile, SaysWhatReplacesAHookAndThatSystemPathsStayMasked) {
  const Application shop = of_services(R"("a": {"pre_start": [{"command": ["migrate"]}]},
      "b": {"security_opt": ["no-new-privileges", "systempaths=unconfined"]})");
  EXPECT_THAT(shop.notes,
              ElementsAre(HasSubstr("a runs without `pre_start`. Put such a step under `prepare`"),
                          "b runs without `systempaths=unconfined`"));
}

TEST(ComposeFile, RefusesWhatCannotBeIsolated) {
  const auto mount = [](const std::string& type, const std::string& source) {
    return R"("volumes": [{"type": ")" + type + R"(", "target": "/x", "source": ")" + source + R"("}])";
  };
  for (const auto& [member, reason] : std::vector<std::pair<std::string, std::string>>{
           {R"("privileged": true)", "is privileged"},
           {R"("devices": [{"source": "/dev/kvm"}])", "uses devices"},
           {R"("network_mode": "host")", "network_mode: host"},
           {R"("pid": "host")", "pid: host"},
           {R"("cap_add": ["CAP_NET_ADMIN"])", "has the capability"},
           {mount("bind", "/var/run/docker.sock"), "a socket"},
           {mount("bind", "/"), "a part of this machine"}})
    EXPECT_THAT(of_services(R"("a": {"image": "a", )" + member + "}").refusal, HasSubstr(reason));
  EXPECT_EQ(
      of_services(R"("a": {"image": "a", "privileged": false, )" + mount("bind", "/srv/a") + "}").refusal,
      "");
}

TEST(ComposeFile, ReplacesWhatAFreshPrivateThingCanDo) {
  const Application copy = of_services(
      R"("a": {"image": "a", "volumes": [{"type": "volume", "source": "old", "target": "/x"},
                                         {"type": "bind", "source": "/dev/shm", "target": "/dev/shm"}]})",
      R"(, "volumes": {"old": {"external": true}})");
  EXPECT_EQ(copy.refusal, "");
  EXPECT_THAT(copy.components[0].spec, Not(HasSubstr("/dev/shm")));
  EXPECT_THAT(copy.notes, ElementsAre(HasSubstr("/dev/shm of its own"), HasSubstr("your volume old")));
}

TEST(ComposeFile, ANeededServiceLosesOnlyItsPowerOverTheMachine) {
  const std::string socket = R"("volumes": [{"type": "bind", "source": "/e.sock", "target": "/e.sock"}])";
  const std::string model =
      R"({"services": {"db": {"cap_add": ["CHOWN", "NET_ADMIN"]}, "spy": {"privileged": true},
      "proxy": {"ports": [{"target": 80}], )" +
      socket + R"(},
      "web": {"depends_on": {"db": {}, "proxy": {}}, "pid": "host", )" +
      socket + "}}}";
  ApplicationSource source{ApplicationSource::Kind::kCompose, {"/absent/compose.yaml"}};
  const std::set<std::string> dispensable = parse_compose_model(model, source).value().dispensable;
  EXPECT_THAT(dispensable, ElementsAre("db:cap_add", "proxy", "spy", "web:/e.sock", "web:pid"));
  source.left_out.assign(dispensable.begin(), dispensable.end());
  const Application copy = parse_compose_model(model, source).value();
  EXPECT_EQ(copy.refusal, "");
  EXPECT_EQ(copy.components[0].spec, R"({"cap_add":["CHOWN"]})");
  for (const char* gone : {"e.sock", "pid"}) EXPECT_THAT(copy.components[1].spec, Not(HasSubstr(gone)));
  source.left_out = {"web:pdi"};
  EXPECT_THAT(parse_compose_model(model, source).error().message, HasSubstr("not a key or a mount"));
}

TEST(ComposeFile, AServiceThatNamesItsStoreIsNotLeftOutForItsSocket) {
  const Application all = of_services(R"("db": {}, "docs": {"expose": ["80"]},
      "web": {"environment": {"ROWS": "db:5432"},
              "volumes": [{"type": "bind", "source": "/e.sock", "target": "/e.sock"}]})");
  EXPECT_THAT(all.dispensable, ElementsAre("web:/e.sock"));
}

TEST(ComposeFile, AServiceWithADeviceLosesOnlyThatMount) {
  const Application all = of_services(R"("docs": {"expose": ["80"]},
      "api": {"expose": ["80"], "volumes": [{"type": "bind", "source": "/dev/dri", "target": "/dev/dri"}]})");
  EXPECT_THAT(all.dispensable, ElementsAre("api:/dev/dri"));
}

TEST(Manifests, GetSharedMemoryOfTheirOwn) {
  const Application copy = of_manifests(deployment_with("volumes: [{name: a, hostPath: {path: /dev/shm}}]"));
  EXPECT_EQ(copy.refusal, "");
  EXPECT_THAT(copy.components.at(0).spec, HasSubstr(R"([{"name":"a","emptyDir":{"medium":"Memory"}}])"));
}

TEST(Manifests, OneFixedNamespaceBecomesTheCopys) {
  const std::string objects =
      "kind: Namespace\nmetadata: {name: shop}\n---\nkind: Service\nmetadata: {name: db, namespace: "
      "shop}\n---\n"
      "kind: Secret\nmetadata: {name: key, namespace: shop}\ndata: {host: ZGIuc2hvcA==}\n---\n"
      "kind: Deployment\nmetadata: {name: web, namespace: shop}\nspec: {template: {spec: {containers: "
      "[{image: web,\n"
      "  args: ['db.shop:1', db-0.db.shop.svc, my.shop, db.shop.example.com, shop]}]}}}\n";
  const Application copy = of_manifests(objects);
  EXPECT_EQ(copy.refusal, "");
  EXPECT_THAT(copy.shared, Not(HasSubstr("shop")));
  EXPECT_THAT(copy.shared, HasSubstr("ZGIuY29weQ=="));
  EXPECT_THAT(copy.components.at(0).spec,
              HasSubstr(R"(["db.copy:1","db-0.db.copy.svc","my.shop","db.shop.example.com","shop"])"));
  EXPECT_THAT(of_manifests(objects + "---\nkind: Job\nmetadata: {name: a, namespace: other}\n").refusal,
              HasSubstr("is in the namespace"));
}

TEST(Manifests, ExistingStorageBecomesFreshClaims) {
  const Application copy = of_manifests(deployment_with("volumes: [{name: a, hostPath: {path: /srv}}, {name: "
                                                        "b, persistentVolumeClaim: {claimName: old}}]") +
                                        "---\nkind: PersistentVolumeClaim\nmetadata: {name: bound}\nspec: "
                                        "{volumeName: live, storageClassName: nfs}\n");
  EXPECT_EQ(copy.refusal, "");
  for (const char* gone : {"hostPath", "live", "nfs"})
    EXPECT_THAT(copy.shared + copy.components.at(0).spec, Not(HasSubstr(gone)));
  EXPECT_THAT(copy.shared, HasSubstr(R"("name":"old")"));
  EXPECT_THAT(copy.notes, ::testing::SizeIs(3));
}

TEST(Manifests, CanDoWithoutWhatServesTheMachineOrTheCluster) {
  const std::string objects =
      deployment_with("initContainers: [{name: tune, securityContext: {privileged: true}}]") +
      "---\nkind: CustomResourceDefinition\nmetadata: {name: a}\n---\nkind: Certificate\nmetadata: {name: "
      "a}\n";
  const std::set<std::string> dispensable = of_manifests(objects).dispensable;
  EXPECT_THAT(dispensable, ElementsAre("Certificate", "CustomResourceDefinition", "web:tune"));
  const Application copy = of_manifests(objects, {dispensable.begin(), dispensable.end()});
  EXPECT_EQ(copy.refusal, "");
  EXPECT_THAT(copy.components.at(0).spec, Not(HasSubstr("privileged")));
  EXPECT_THAT(
      of_manifests(deployment_with("") + "---\nkind: Database\nmetadata: {name: a}\nspec: {instances: 3}\n")
          .dispensable,
      ::testing::IsEmpty());
}

TEST(Manifests, RefuseWithTheLine) {
  for (const auto& [pod, reason] : std::vector<std::pair<std::string, std::string>>{
           {"hostNetwork: true", "shares a namespace"},
           {"volumes: [{name: a, hostPath: {path: /proc}}]", "mounts a volume of the type hostPath"},
           {"volumes: [{name: a, secret: {secretName: key}}]\n"
            "      initContainers: [{name: a, volumeMounts: [{name: a}]}]",
            "needs the Secret key"},
           {"initContainers: [{name: a, securityContext: {privileged: true}}]", "is privileged"}})
    EXPECT_THAT(of_manifests(deployment_with(pod)).refusal,
                HasSubstr("app.yaml:7: Deployment web " + reason));
  EXPECT_EQ(of_manifests(deployment_with("volumes: [{name: a, secret: {secretName: unmounted}}]")).refusal,
            "");
  const std::string role = deployment_with("") + "---\nkind: ClusterRole\nmetadata: {name: all}\n";
  EXPECT_THAT(of_manifests(role).refusal,
              HasSubstr("app.yaml:9: ClusterRole all belongs to the whole cluster"));
  EXPECT_EQ(of_manifests(role, {"ClusterRole"}).refusal, "");
}

TEST(Manifests, LoseWhatLeadsInFromOutside) {
  const Application copy = of_manifests(deployment_with("") +
                                        "---\nkind: Service\nmetadata: {name: web}\nspec: {type: "
                                        "LoadBalancer, ports: [{port: 80, nodePort: 30080}]}\n"
                                        "---\nkind: Ingress\nmetadata: {name: front}\n");
  EXPECT_THAT(copy.shared, HasSubstr(R"("port":80)"));
  for (const char* gone : {"LoadBalancer", "30080", "Ingress"})
    EXPECT_THAT(copy.shared, Not(HasSubstr(gone)));
  EXPECT_THAT(copy.notes, ElementsAre("the copy has no Ingress"));
}

TEST(Manifests, KeepTheBudgetAndTheAutoscalersLeastReplicas) {
  const Application copy =
      of_manifests(deployment_with("") +
                   "---\nkind: PodDisruptionBudget\napiVersion: policy/v1\nmetadata: {name: web}\n"
                   "---\nkind: HorizontalPodAutoscaler\napiVersion: autoscaling/v2\nmetadata: {name: web}\n"
                   "spec: {minReplicas: 3, scaleTargetRef: {kind: Deployment, name: web}}\n");
  EXPECT_THAT(copy.shared, HasSubstr("PodDisruptionBudget"));
  EXPECT_EQ(copy.components.at(0).replicas, 3U);
}

TEST(Manifests, AreReadAsKubernetesReadsThem) {
  const Application copy = of_manifests(deployment_with("activeDeadlineSeconds: 1e+06") +
                                        "---\nkind: Job\nmetadata: {generateName: web-}\nspec: {template: "
                                        "{spec: {containers: [{image: web}]}}}\n");
  EXPECT_EQ(copy.refusal, "");
  ASSERT_EQ(copy.components.size(), 2U);
  EXPECT_THAT(copy.components[0].spec + copy.components[1].spec, HasSubstr(":1000000"));
  EXPECT_THAT(of_manifests(deployment_with("") +
                           "---\nkind: Service\napiVersion: serving.knative.dev/v1\nmetadata: {name: web}\n")
                  .refusal,
              HasSubstr("Service.serving.knative.dev web"));
}

TEST(Components, OneMayBeCalledMachine) {
  for (const auto& [name, expected] : {std::pair("machine", "n1"), {"web", "machine"}}) {
    Plan plan;
    plan.fault_events.emplace_back().request = {"kill", "", "machine"};
    ASSERT_FALSE(resolve_names({{name, std::string(name) + "-1"}}, plan));
    EXPECT_EQ(plan.fault_events.front().request.target, expected);
  }
}

TEST(Components, NamesInAPlanBecomeNodes) {
  const std::vector<Replica> replicas = {{"db", "db-1"}, {"web", "web-1"}, {"web", "web-2"}};
  const auto resolved = [&](const std::string& target) {
    Plan plan;
    plan.fault_events.emplace_back().request = {"kill", "", target};
    const std::optional<PlanProblem> problem = resolve_names(replicas, plan);
    return problem ? problem->message : plan.fault_events.front().request.target;
  };
  EXPECT_EQ(resolved("web"), "n2,n3");
  EXPECT_EQ(resolved("web-2>db"), "n3>n1");
  EXPECT_EQ(resolved("leader"), "leader");
  EXPECT_THAT(resolved("web>db"), HasSubstr("several replicas"));
  EXPECT_THAT(resolved("wbe"), HasSubstr("web-1"));
}

TEST(Components, APlanCountsThePodsOfAStatefulSetFromOne) {
  Application application;
  application.components.emplace_back().name = "db";
  application.components.front().replicas = 3;
  application.components.front().first_ordinal = 0;
  EXPECT_EQ(application.replicas().front().name, "db-0");
  for (const auto& [target, node, notes] :
       {std::tuple("db-1", "n1", 1), {"db-3", "n3", 0}, {"db-0", "n1", 0}, {"pod/db-1", "n2", 0}}) {
    Plan plan;
    plan.fault_events.emplace_back().request = {"kill", "", target};
    EXPECT_EQ(std::ssize(notes_on_names(application.replicas(), plan)), notes) << target;
    ASSERT_FALSE(resolve_names(application.replicas(), plan)) << target;
    EXPECT_EQ(plan.fault_events.front().request.target, node) << target;
  }
}

TEST(Components, RandomFaultsCutTheAllowedHostsAndForceAFailover) {
  Plan plan;
  plan.nodes = 3;
  plan.system.allowed_hosts = {"api-server"};
  RandomFaults& random = plan.random_faults.emplace();
  random.kinds = {"partition"};
  random.follows_dependencies = true;
  random.outage = seconds(40);
  const Roles roles = {{"db", {NodeId(1), NodeId(2)}}, {"web", {NodeId(3)}}};
  EXPECT_THAT(deck_of(plan, roles, {}), ElementsAre(FaultRequest{"partition", "", "all", {}, "api-server"}));
  const std::vector<FaultRequest> outages = chosen_outages(plan, roles, {{"db", "db"}, {"web", "db"}});
  ASSERT_EQ(outages.size(), 2U);
  EXPECT_EQ(name_of_outage(outages[0]), "long kill db");
  EXPECT_EQ(name_of_outage(outages[1]), "long partition db");
  EXPECT_EQ(outages[1].hosts, plan.system.allowed_hosts);
}

TEST(KubernetesObjects, AnEmptyValueOfASecretKeepsItsKey) {
  const auto objects =
      parse_kubernetes_objects("kind: Secret\nmetadata:\n  labels:\ndata:\n  password:\n", "");
  const boost::json::value& secret = objects.value().at(0).body;
  EXPECT_TRUE(secret.at("data").at("password").as_string().empty());
  EXPECT_TRUE(secret.at("metadata").as_object().empty());
}

TEST(Components, RandomFaultsFollowTheDependencies) {
  Plan plan;
  plan.nodes = 2;
  RandomFaults& random = plan.random_faults.emplace();
  random.kinds = {"partition", "packets", "kill"};
  random.follows_dependencies = true;
  random.targets = {"one"};
  std::vector<std::string> cards;
  for (const FaultRequest& card : deck_of(plan, {{"db", {NodeId(1)}}, {"web", {NodeId(2)}}}, {{"web", "db"}}))
    cards.push_back(card.fault + " " + card.role + ">" + card.to + (card.reject ? " reject" : ""));
  EXPECT_THAT(cards, ElementsAre("partition web>db", "partition web>db reject", "packets web>db", "kill db>",
                                 "kill web>"));
}

TEST(StandIn, MeetsNoKillAndStatusesOnlyOverPlainHttp) {
  Plan plan;
  plan.nodes = 3;
  plan.system.node_names = {"bank-1", "mail-1", "web-1"};
  plan.system.roles = {{"web", {NodeId(3)}}};
  RandomFaults& random = plan.random_faults.emplace();
  random.kinds = {"kill", "request"};
  random.follows_dependencies = true;
  random.targets = {"one"};
  std::vector<std::string> cards;
  for (FaultRequest& card :
       deck_of(plan, roles_in_use(plan), {{"web", "bank"}, {"web", "bank:80"}, {"web", "mail"}}))
    cards.push_back(card.shape + " " + card.role + ">" + card.to + " " +
                    std::to_string(card.figures["status"]));
  EXPECT_THAT(cards,
              ElementsAre(" web> 0", "lose-reply web>bank 0", "lose-reply web>mail 0", "delay web>bank 0",
                          "status web>bank:80 429", "status web>bank:80 503", "delay web>mail 0"));
}

TEST(StandIn, IsRefusedWithTheReason) {
  for (const auto& [value, reason] :
       std::vector<std::pair<std::string, std::string>>{{"[web]", "is an entry too"},
                                                        {"{mail: 'a.test:25'}", "without a port"},
                                                        {"{a: a.test, b: a.test}", "stand-in already"}})
    EXPECT_THAT(
        parse_system("version: 1\nname: a\ncompose: a\nentry: web\nstand_ins: " + value, "system.yaml")
            .error()
            .message,
        HasSubstr(reason));
}

}  // namespace
}  // namespace ordeal::env
