#include "controller/env/k8s/job/shard_job.h"

#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/copy/copy_namespace.h"
#include "controller/env/k8s/job/job.h"
#include "controller/env/k8s/job/mailbox.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/pod_settings.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

/// Kubernetes would leave a pod on a dead machine for five minutes.
constexpr int kDeadMachineSeconds = 20;
constexpr int kEndedJobSeconds = 600;
constexpr int kNobody = 65532;

/// A simulation then passes the Pod Security level `restricted`. Files outside the volume need root.
bool shard_needs_root(const ShardWork& work) {
  return work.starts_nodes || std::any_of(work.orders.files.begin(), work.orders.files.end(),
                                          [](const auto& file) { return !file.first.starts_with("/data/"); });
}

json::object shard_container(const ShardWork& work, const char* name, const std::string& image,
                             const std::vector<std::string>& command) {
  json::object container = json::parse(R"({
    "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
            {"name": "ORDEAL_SHARD_JOB",
             "valueFrom": {"fieldRef": {"fieldPath": "metadata.labels['app.kubernetes.io/instance']"}}},
            {"name": "POD_UID", "valueFrom": {"fieldRef": {"fieldPath": "metadata.uid"}}}],
    "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]},
                        "seccompProfile": {"type": "RuntimeDefault"}}})")
                               .as_object();
  container["name"] = name;
  container["image"] = image;
  container["command"] = json::value_from(command);
  json::object& security = container["securityContext"].as_object();
  security["runAsUser"] = shard_needs_root(work) ? 0 : kNobody;
  security["runAsNonRoot"] = !shard_needs_root(work);
  // A simulation keeps its cores busy. With a smaller request the scheduler would put all pods on few nodes.
  json::object& requests = container["resources"].emplace_object()["requests"].emplace_object();
  requests["cpu"] = work.starts_nodes ? "100m" : std::to_string(work.cores);
  requests["memory"] = fmt::format("{}Mi", 256 * work.cores);
  json::array& mounts = container["volumeMounts"].emplace_array();
  for (const auto& [volume, path] :
       {std::pair("bundle", kBundleFolder), std::pair("programs", kCopiedPrograms),
        std::pair<const char*, const char*>("data", "/data")})
    mounts.push_back(json::object{{"name", volume}, {"mountPath", path}});
  return container;
}

json::object shard_pod_spec(const std::string& name, const ShardWork& work) {
  const Settings& settings = work.settings;
  json::object spec = json::parse(R"({"restartPolicy": "Never", "enableServiceLinks": false,
    "volumes": [{"name": "programs", "emptyDir": {}}, {"name": "data", "emptyDir": {}}]})")
                          .as_object();
  spec["volumes"].as_array().push_back(
      json::object{{"name", "bundle"}, {"secret", json::object{{"secretName", name}}}});
  spec["serviceAccountName"] = name;
  spec["terminationGracePeriodSeconds"] = work.starts_nodes ? 90 : 5;  // A real run removes its nodes first.
  json::array& tolerations = spec["tolerations"].emplace_array();
  for (const char* taint : {"node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready"})
    tolerations.push_back(json::object{{"key", taint},
                                       {"operator", "Exists"},
                                       {"effect", "NoExecute"},
                                       {"tolerationSeconds", kDeadMachineSeconds}});
  const bool foreign = !settings.client_image.empty();
  if (foreign)
    spec["initContainers"].emplace_array().push_back(shard_container(
        work, kInstallContainer, settings.image, {"ordeal", "image", "--copy-to", kCopiedPrograms}));
  spec["containers"].emplace_array().push_back(
      shard_container(work, kShardContainer, foreign ? settings.client_image : settings.image,
                      {foreign ? fmt::format("{}/ordeal-supervisor", kCopiedPrograms) : "ordeal-supervisor",
                       "--orders", fmt::format("{}/{}", kBundleFolder, kShardContainer)}));
  return spec;
}

std::string shard_job_manifest(const Owner& owner, std::size_t pods, const ShardWork& work) {
  json::object job = read_json(empty_manifest(owner)).as_object();
  json::object pod;
  pod["metadata"].emplace_object()["labels"] = job["metadata"].at("labels");
  pod["spec"] = shard_pod_spec(owner.name, work);
  apply_pod_settings(work.settings.pods, pod);
  apply_pod_metadata(work.settings.pods, job);
  json::object& spec = job["spec"].emplace_object();
  spec["completionMode"] = "Indexed";
  spec["completions"] = pods;
  spec["parallelism"] = pods;
  spec["backoffLimitPerIndex"] = kPodsPerShardMax - 1;
  spec["maxFailedIndexes"] = 0;
  spec["ttlSecondsAfterFinished"] = kEndedJobSeconds;
  // It has no podFailurePolicy. With one, Kubernetes would replace a pod only when it has ended, and a pod on
  // a dead machine never does. So follow_shard_job tells crashes from disruptions.
  spec["template"] = std::move(pod);
  return json::serialize(job);
}

/// OpenShift gives each namespace a range of users, chooses one for a pod, and refuses any other.
std::string admitted_shard_job(Api& api, const Owner& owner, std::size_t pods, const ShardWork& work) {
  std::string fixed = shard_job_manifest(owner, pods, work);
  if (shard_needs_root(work)) return fixed;
  json::value job = read_json(fixed);
  for (const char* kind : {"initContainers", "containers"}) {
    json::value* containers = job.at("spec").at("template").at("spec").as_object().if_contains(kind);
    if (containers != nullptr) containers->at(0).at("securityContext").as_object().erase("runAsUser");
  }
  std::string any_user = json::serialize(job);
  return admits_only_second(api, fixed, any_user) ? any_user : fixed;
}

/// The Secret owns the Job, and the Job owns the Secret. So all objects go when either does: the Job at the
/// end of its time to live, the Secret by `ordeal doctor --clean`.
Status tie_secret_to_job(Api& api, const std::string& name, const std::string& job_uid) {
  json::object patch;
  json::object& metadata = patch["metadata"].emplace_object();
  metadata["ownerReferences"].emplace_array().push_back(
      json::object{{"apiVersion", "batch/v1"}, {"kind", "Job"}, {"name", name}, {"uid", job_uid}});
  metadata["annotations"].emplace_object()[docker::kControllerLabel] = docker::controller_name();
  return api.tell("PATCH", "secrets/" + name, json::serialize(patch));
}

/// Gives each shard a namespace, and its orders the application for that one.
Status add_copies(Api& api, const ShardJob& job, const ShardWork& work, Orders& orders) {
  Rendering rendering = rendering_for("", api);
  for (const std::uint32_t shard : job.shards) {
    const std::string name_space = rendering.name_space = fmt::format("{}-{}", job.name, shard);
    Result<Application> copy = application_in(rendering, *work.application, work.settings, api);
    if (!copy.ok()) return copy.error();
    copy->lent_namespace = name_space;
    orders.files[application_file(shard)] = print_application(*copy);
    if (Status lent = lend_namespace(api, job.name, name_space); !lent.ok()) return lent;
  }
  return {};
}

}  // namespace

std::string application_file(std::uint32_t shard) {
  return fmt::format("/data/applications/{}.json", shard);
}

Status check_shard_job(Api& api, const ShardWork& work) {
  Rights rights = {{"jobs", {"create", "get", "delete"}},
                   {"secrets", {"create", "patch", "delete"}},
                   {"pods", {"list", "watch"}},
                   {"pods/log", {"get"}},
                   {"configmaps", {"create", "get"}},
                   {"serviceaccounts", {"create"}},
                   {"roles", {"create"}},
                   {"rolebindings", {"create"}}};
  if (work.starts_nodes && work.application == nullptr) {
    for (const Right& right : rights_to_start(work.settings)) rights.push_back(right);
  }
  Rights optional = rights_for_one_mailbox();
  optional.push_back({"pods", {"delete"}});  // those on a dead machine
  if (Status allowed = check_rights(api, rights, "ordeal-parallel", optional); !allowed.ok()) return allowed;
  Bundle bundle;
  bundle.add_orders(kShardContainer, work.orders);
  if (const auto data = bundle.data(); !data.ok()) return data.error();
  const Status admitted = try_pods_of(api, admitted_shard_job(api, {docker::draw_run_name()}, 1, work));
  return admitted.ok() ? try_mailbox(api) : admitted;
}

Status create_shard_job(Api& api, const ShardJob& job, const ShardWork& work) {
  Orders orders = work.orders;
  if (Status added = work.application == nullptr ? Status() : add_copies(api, job, work, orders); !added.ok())
    return added;
  Bundle bundle;
  bundle.add_orders(kShardContainer, orders);
  const auto owner = create_owner(api, job.name, bundle, docker::controller_name());
  if (!owner.ok()) return owner.error();
  const Result<Rights> rights = work.starts_nodes && work.application == nullptr
                                    ? rights_of_controller(api, work.settings, "", {})
                                    : Rights();
  if (!rights.ok()) return rights.error();
  const auto made =
      create_job_with_account(api, *owner, *rights, admitted_shard_job(api, *owner, job.shards.size(), work));
  if (!made.ok()) return made.error();
  return tie_secret_to_job(api, job.name, text_at(read_json(*made), "/metadata/uid"));
}

Result<bool> adopt_shard_job(Api& api, const std::string& name) {
  const auto answer = api.get("jobs/" + name);
  if (!answer.ok() && answer.error().code == ErrorCode::kNotFound) return false;
  if (!answer.ok()) return answer.error();
  const json::value& job = *answer;
  if (!text_at(job, "/metadata/deletionTimestamp").empty()) return false;
  for (const json::value& condition : list_at(job, "/status/conditions")) {
    if (text_at(condition, "/status") == "True" && text_at(condition, "/type") != "Suspended") return false;
  }
  const Status tied = tie_secret_to_job(api, name, text_at(job, "/metadata/uid"));
  if (!tied.ok() && tied.error().code != ErrorCode::kNotFound) return tied.error();
  if (Status adopted = tied.ok() ? adopt_lent_namespaces(api, name) : Status(); !adopted.ok())
    return adopted.error();
  return tied.ok();
}

Status remove_shard_job(Api& api, const std::string& name) {
  // The pods need their Role, which the Secret owns, until they have removed their nodes.
  const Status untied = api.tell("PATCH", "secrets/" + name, R"({"metadata":{"ownerReferences":null}})");
  if (!untied.ok() && untied.error().code != ErrorCode::kNotFound) return untied.error();
  if (Status removed = api.remove("jobs/" + name); !removed.ok()) return removed;
  const Status gone = PodWatch(api, run_selector(name)).wait_until_gone(seconds(120));
  Status removed = api.remove("secrets/" + name);
  if (removed.ok()) removed = remove_lent_namespaces(api, name);
  return removed.ok() ? gone : removed;
}

}  // namespace ordeal::env::k8s
