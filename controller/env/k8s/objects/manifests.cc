#include "controller/env/k8s/objects/manifests.h"

#include "controller/env/addresses.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/job/shard_job.h"
#include "controller/env/k8s/objects/build_check.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "os/sha256.h"

#include <fmt/format.h>

#include <cstdlib>

namespace ordeal::env::k8s {
namespace {

using Texts = std::vector<std::string>;

/// A pod that asks for nothing gets the processor last, is evicted first, and is refused under a quota.
constexpr const char* kResources = R"({"requests": {"cpu": "100m", "memory": "64Mi"}})";

/// Braces would mean a copy to one compiler and a list to another.
json::array list_of(json::object only) {
  json::array list;
  list.emplace_back(std::move(only));
  return list;
}

json::object labels_of(const std::string& run) {
  return {{kManagerLabel, "ordeal"}, {kInstanceLabel, run}};
}

std::string manifest(const Owner& owner, json::object fields, const std::string& controller = {}) {
  json::object metadata = {{"name", owner.name}, {"labels", labels_of(owner.name)}};
  if (!owner.uid.empty())
    metadata["ownerReferences"] =
        list_of({{"apiVersion", "v1"}, {"kind", "Secret"}, {"name", owner.name}, {"uid", owner.uid}});
  if (!controller.empty()) metadata["annotations"].emplace_object()[docker::kControllerLabel] = controller;
  fields["metadata"] = std::move(metadata);
  return json::serialize(fields);
}

/// Of a Job or a StatefulSet. Policies that demand a label of pods often demand it of their owners too.
std::string workload_manifest(const Owner& owner, const Settings& settings, const json::object& spec) {
  json::object workload = read_json(manifest(owner, {{"spec", spec}})).as_object();
  apply_pod_metadata(settings.pods, workload);
  apply_pod_settings(settings.pods, workload.at("spec").at("template").as_object());
  return json::serialize(workload);
}

/// With the volumes of pod_template.
json::object pod_container(const std::string& name, const std::string& image, const Texts& command,
                           const Texts& capabilities = {}) {
  json::object container = bare_container(name, image, command, capabilities);
  container["env"] =
      json::parse(R"([{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}])");
  container["resources"] = json::parse(kResources);
  json::array& mounts = container["volumeMounts"].emplace_array();
  for (const auto& [volume, path] :
       {std::pair("bundle", kBundleFolder), std::pair("shared", kSharedFolder),
        std::pair("programs", kCopiedPrograms), std::pair<const char*, const char*>("data", "/data")})
    mounts.push_back(json::object{{"name", volume}, {"mountPath", path}});
  return container;
}

json::object install_container(const std::string& image) {
  return pod_container(kInstallContainer, image, {"ordeal", "image", "--copy-to", kCopiedPrograms});
}

Texts follow_orders(const std::string& key, bool copied) {
  return {copied ? fmt::format("{}/ordeal-supervisor", kCopiedPrograms) : "ordeal-supervisor", "--orders",
          fmt::format("{}/{}", kBundleFolder, key)};
}

/// The Prometheus Operator finds a port by its name, and ignores annotations.
json::object with_metrics_port(json::object container, int port) {
  container["ports"] = list_of({{"name", "metrics"}, {"containerPort", port}});
  return container;
}

json::object scrape_annotations(int port) {
  return {{"prometheus.io/scrape", "true"}, {"prometheus.io/port", std::to_string(port)}};
}

/// A claim of the name "data" takes the place of that volume.
json::object pod_template(const std::string& run, int metrics_port, json::object spec) {
  spec["enableServiceLinks"] = false;  // ETCD_PORT and the like would be taken for settings
  spec["volumes"] = json::parse(R"([{"name": "shared", "emptyDir": {"medium": "Memory"}},
                                    {"name": "programs", "emptyDir": {}}, {"name": "data", "emptyDir": {}}])");
  spec["volumes"].as_array().push_back(
      json::object{{"name", "bundle"}, {"secret", json::object{{"secretName", run}}}});
  const json::object scrape = scrape_annotations(metrics_port);
  return {{"metadata", json::object{{"labels", labels_of(run)}, {"annotations", scrape}}},
          {"spec", std::move(spec)}};
}

json::object node_pod(const std::string& image, const System& system, bool traces) {
  const bool foreign = !system.image.empty();
  json::array first;
  if (foreign) first.push_back(install_container(image));
  json::object agent =
      pod_container(kAgentContainer, image, follow_orders("$(POD).agent", false), agent_capabilities(traces));
  // A sidecar ends after the node, so the partition of a pod that is deleted holds to the last.
  agent["restartPolicy"] = "Always";
  first.push_back(std::move(agent));
  const Texts to_change_user = {"SETUID", "SETGID", "CHOWN", "FOWNER", "DAC_OVERRIDE", "KILL"};
  json::object node =
      pod_container(kNodeContainer, foreign ? system.image : image, follow_orders("$(POD).node", foreign),
                    system.user.empty() ? Texts() : to_change_user);
  // The agent's port is declared here, because not every tool looks at the ports of init containers.
  node = with_metrics_port(std::move(node), kAgentPort);
  if (is_built_in(system))
    node["ports"].as_array().push_back(json::object{{"name", "node-metrics"}, {"containerPort", kApiPort}});
  return {{"shareProcessNamespace", true},
          {"automountServiceAccountToken", false},
          {"terminationGracePeriodSeconds", 5},
          {"initContainers", first},
          {"containers", list_of(node)}};
}

}  // namespace

json::object bare_container(const std::string& name, const std::string& image, const Texts& command,
                            const Texts& capabilities) {
  const json::object kept = {{"drop", json::value_from(Texts{"ALL"})},
                             {"add", json::value_from(capabilities)}};
  const json::object security = {
      {"runAsUser", 0}, {"runAsNonRoot", false}, {"allowPrivilegeEscalation", false}, {"capabilities", kept}};
  return {{"name", name},
          {"image", image},
          {"command", json::value_from(command)},
          {"securityContext", security}};
}

Texts agent_capabilities(bool traces) {
  Texts capabilities = {"NET_ADMIN", "NET_RAW", "KILL", "DAC_OVERRIDE"};
  if (traces) capabilities.insert(capabilities.end(), {"SYS_PTRACE", "CHOWN"});
  return capabilities;
}

Result<Owner> create_owner(Api& api, const std::string& run, const Bundle& bundle,
                           const std::string& controller) {
  const auto data = bundle.data();
  if (!data.ok()) return data.error();
  json::object secret = read_json(manifest({run}, {{"data", read_json(*data)}}, controller)).as_object();
  if (const char* named = std::getenv(kOwnerPodVariable)) {  // NOLINT(concurrency-mt-unsafe): set before exec
    const std::string pod = named;
    const std::size_t slash = pod.find('/');
    secret["metadata"].as_object()["ownerReferences"] = list_of({{"apiVersion", "v1"},
                                                                 {"kind", "Pod"},
                                                                 {"name", pod.substr(0, slash)},
                                                                 {"uid", pod.substr(slash + 1)}});
  }
  const auto made = api.ask({"POST", api.path("secrets"), json::serialize(secret)});
  if (!made.ok()) return made.error();
  return Owner{run, text_at(read_json(*made), "/metadata/uid")};
}

bool is_built_in(const System& system) {
  return system.name == "ordeal" && system.folder.empty();
}

std::string run_selector(const std::string& run) {
  return fmt::format("{}={}", kInstanceLabel, run);
}

std::string service_manifest(const Owner& owner, int metrics_port) {
  json::object spec = {
      {"clusterIP", "None"}, {"publishNotReadyAddresses", true}, {"selector", labels_of(owner.name)}};
  if (metrics_port == 0) return manifest(owner, {{"spec", spec}});
  // A pod's annotations can name only one port, which is the agent's.
  spec["ports"] = list_of({{"name", "api"}, {"port", metrics_port}});
  json::value service = read_json(manifest(owner, {{"spec", spec}}));
  service.at("metadata").as_object()["annotations"] = scrape_annotations(metrics_port);
  return json::serialize(service);
}

std::string stateful_set_manifest(const Owner& owner, const Settings& settings, const System& system,
                                  std::uint32_t nodes, bool traces) {
  json::object spec = {
      {"replicas", nodes},
      {"serviceName", owner.name},
      {"podManagementPolicy", "Parallel"},
      {"selector", json::object{{"matchLabels", labels_of(owner.name)}}},
      {"persistentVolumeClaimRetentionPolicy", json::object{{"whenDeleted", "Delete"}}},
      {"template", pod_template(owner.name, kAgentPort, node_pod(settings.image, system, traces))}};
  if (settings.storage_class != kNoStorage) {
    json::value claim = json::parse(R"({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {}}})");
    claim.at("resources").at("requests").as_object()["storage"] =
        settings.storage_size.empty() ? kStorageSize : settings.storage_size;
    if (!settings.storage_class.empty()) claim.as_object()["storageClassName"] = settings.storage_class;
    spec["volumeClaimTemplates"] = list_of({{"metadata", json::object{{"name", "data"}}}, {"spec", claim}});
  }
  return workload_manifest(owner, settings, spec);
}

std::string scout_manifest(const std::string& run, const Settings& settings, std::string_view like) {
  json::object container = bare_container(kAgentContainer, settings.image, {"ordeal", "serve"}, {});
  container["resources"] = json::parse(kResources);
  json::object spec = {{"restartPolicy", "Never"},
                       {"activeDeadlineSeconds", 300},
                       {"terminationGracePeriodSeconds", 0},
                       {"automountServiceAccountToken", false},
                       {"containers", list_of(container)}};
  add_build_check(spec, settings.image);
  const json::value model = read_json(like);
  for (const std::string field : {"nodeName", "tolerations", "imagePullSecrets", "serviceAccountName"}) {
    if (const json::value& value = part_at(model, "/spec/" + field); !value.is_null()) spec[field] = value;
  }
  PodSettings wanted = settings.pods;
  // It stands in for a container of that pod, which neither pull secrets nor a node selector reach.
  if (!like.empty()) wanted.pull_secrets.clear();
  json::object pod = read_json(manifest({run}, {{"spec", spec}})).as_object();
  apply_pod_settings(wanted, pod);
  if (!like.empty()) pod.at("spec").as_object().erase("nodeSelector");
  return json::serialize(pod);
}

std::string ephemeral_patch(const EphemeralAgent& agent) {
  Texts capabilities = {"NET_ADMIN"};
  if (agent.duplicates) capabilities.emplace_back("NET_RAW");
  if (!agent.target.empty()) capabilities.emplace_back("SYS_PTRACE");
  if (agent.opens_memory) capabilities.emplace_back("DAC_OVERRIDE");
  json::object container = bare_container(agent.name, agent.image, agent.command, capabilities);
  if (!agent.target.empty()) container["targetContainerName"] = agent.target;
  // Everybody who may list pods reads their specs. A reference to a Secret would not work before Kubernetes
  // 1.33, whose kubelet may not read a Secret that only an ephemeral container names.
  container["env"] = list_of({{"name", "ORDEAL_AGENT_TOKEN"}, {"value", os::sha256_digest(agent.token)}});
  json::object patch;
  patch["spec"].emplace_object()["ephemeralContainers"] = list_of(container);
  if (!agent.version.empty()) patch["metadata"].emplace_object()["resourceVersion"] = agent.version;
  return json::serialize(patch);
}

std::string empty_manifest(const Owner& owner) {
  return manifest(owner, {});
}

std::string role_manifest(const Owner& owner, const Rights& rights) {
  json::array rules;
  for (const Right& right : rights) rules.push_back(read_json(rule_of(right)));
  return manifest(owner, {{"rules", rules}});
}

std::string binding_manifest(const Owner& owner) {
  return manifest(owner, {{"roleRef", json::object{{"kind", "Role"}, {"name", owner.name}}},
                          {"subjects", list_of({{"kind", "ServiceAccount"}, {"name", owner.name}})}});
}

std::string bundle_key_of(const SecretSource& source) {
  return "secret-" + source.name;
}

std::string job_manifest(const Owner& owner, const Settings& settings, Duration limit,
                         const std::vector<SecretSource>& secrets) {
  const bool foreign = !settings.client_image.empty();
  json::array containers =
      list_of(pod_container(kControllerContainer, foreign ? settings.client_image : settings.image,
                            follow_orders(kControllerContainer, foreign)));
  for (const SecretSource& source : secrets) {
    const bool local = source.secret.empty();
    const json::object key = {{"name", local ? owner.name : source.secret},
                              {"key", local ? bundle_key_of(source) : source.key}};
    containers.front().at("env").as_array().push_back(
        json::object{{"name", std::string(kSecretVariablePrefix) + source.name},
                     {"valueFrom", json::object{{"secretKeyRef", key}}}});
  }
  containers.push_back(with_metrics_port(
      pod_container(kStoreContainer, settings.image, {"ordeal", kJobStoreCommand}), kStorePort));
  for (json::value& container : containers)
    container.at("env").as_array().push_back(json::object{{"name", kJobVariable}, {"value", owner.name}});
  json::object pod = {{"restartPolicy", "Never"},
                      {"serviceAccountName", owner.name},
                      {"terminationGracePeriodSeconds", 90},  // to heal, and to remove what it has made
                      {"containers", containers}};
  if (foreign) pod["initContainers"] = list_of(install_container(settings.image));
  add_build_check(pod, settings.image);
  const json::object spec = {{"backoffLimit", 0},
                             {"activeDeadlineSeconds", limit.ms() / 1000},
                             {"template", pod_template(owner.name, kStorePort, pod)}};
  return workload_manifest(owner, settings, spec);
}

}  // namespace ordeal::env::k8s
