#include "controller/env/k8s/copy/copy_namespace.h"

#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/objects/manifests.h"
#include "os/clocks.h"
#include "os/percent.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <poll.h>

#include <filesystem>
#include <set>

namespace ordeal::env::k8s {
namespace {

constexpr const char* kNamespaces = "/api/v1/namespaces";
constexpr const char* kLoanBinding = "ordeal-shard";
constexpr Duration kEmptyLimit = seconds(120);

json::object controller_annotation() {
  return {{docker::kControllerLabel, docker::controller_name()}};
}

/// The agents need NET_ADMIN, which only the level `privileged` admits.
std::string namespace_manifest(const std::string& name, const std::string& job) {
  json::object labels = {{kManagerLabel, "ordeal"}, {"pod-security.kubernetes.io/enforce", "privileged"}};
  if (!job.empty()) labels[kInstanceLabel] = job;
  return json::serialize(json::object{
      {"metadata",
       json::object{{"name", name}, {"labels", labels}, {"annotations", controller_annotation()}}}});
}

Status ask_of_lent_namespaces(Api& api, const std::string& job, const char* method, const std::string& body) {
  const auto list =
      api.get(fmt::format("{}?labelSelector={}", kNamespaces, os::percent_encode(run_selector(job))));
  // Who may not list namespaces has lent none.
  if (!list.ok()) return list.error().code == ErrorCode::kPermissionDenied ? Status() : list.error();
  for (const json::value& each : list_at(*list, "/items")) {
    if (!text_at(each, "/metadata/deletionTimestamp").empty()) continue;
    const Status done =
        api.tell(method, fmt::format("{}/{}", kNamespaces, text_at(each, "/metadata/name")), body);
    if (!done.ok() && done.error().code != ErrorCode::kNotFound) return done.error();
  }
  return {};
}

}  // namespace

Status try_namespace(Api& api) {
  const auto tried = api.ask(
      {"POST", fmt::format("{}?dryRun=All", kNamespaces), namespace_manifest(docker::draw_run_name(), "")});
  if (tried.ok()) return {};
  return Error{
      tried.error().code,
      fmt::format("{}. A copy of an application needs a namespace of its own. Ask for the permission to "
                  "create and delete namespaces, or install the application and use --attach",
                  tried.error().message)};
}

Status create_namespace(Api& api, const std::string& job) {
  return api.tell("POST", kNamespaces, namespace_manifest(api.access().name_space, job));
}

Status remove_namespace(Api& api) {
  const auto answer = api.ask({"DELETE", fmt::format("{}/{}", kNamespaces, api.access().name_space)});
  if (!answer.ok()) return answer.error().code == ErrorCode::kNotFound ? Status() : answer.error();
  // Ignored: the pods then only take their whole grace periods.
  static_cast<void>(api.ask({"DELETE", api.path("pods"), R"({"gracePeriodSeconds":1})"}).ok());
  return {};
}

std::string retained_volumes_text(Api& api) {
  const json::value claims = api.get_or_null("persistentvolumeclaims");
  std::vector<std::string> names;
  for (const json::value& claim : list_at(claims, "/items")) {
    const std::string name = text_at(claim, "/spec/volumeName");
    if (name.empty()) continue;
    const json::value volume = api.get_or_null("/api/v1/persistentvolumes/" + os::percent_encode(name));
    if (text_at(volume, "/spec/persistentVolumeReclaimPolicy") == "Retain") names.push_back(name);
  }
  if (names.empty()) return {};
  return fmt::format("the storage class retains the copy's volumes. Remove them with `kubectl delete pv {}`",
                     fmt::join(names, " "));
}

Status empty_namespace(Api& api) {
  constexpr int kLookEveryMs = 300;
  const std::string others =
      "?fieldSelector=" +
      os::percent_encode(fmt::format(
          "metadata.name!={},metadata.name!=default,metadata.name!=kube-root-ca.crt", kLoanBinding));
  const MonotonicTime end = os::monotonic_now() + kEmptyLimit;
  // What makes pods goes first, and what they use goes last.
  for (const char* kind : {"deployments", "replicasets", "statefulsets", "jobs", "pods",
                           "poddisruptionbudgets", "persistentvolumeclaims", "services", "configmaps",
                           "secrets", "rolebindings", "roles", "serviceaccounts"}) {
    for (;; ::poll(nullptr, 0, kLookEveryMs)) {
      const auto left = api.get(kind + others);
      if (!left.ok()) return left.error();
      if (list_at(*left, "/items").empty()) break;
      if (os::monotonic_now() > end)
        return not_yet(
            fmt::format("the {} of an earlier run are still in namespace {}", kind, api.access().name_space));
      const Status removed =
          api.tell("DELETE", kind + others, R"({"propagationPolicy":"Background","gracePeriodSeconds":1})");
      if (!removed.ok() && removed.error().code != ErrorCode::kNotFound) return removed.error();
    }
  }
  return {};
}

Rendering rendering_for(const std::string& name_space, Api& api) {
  // Ignored if the cluster does not say: Helm then has its defaults.
  Rendering rendering{name_space, text_at(api.get_or_null("/version"), "/gitVersion")};
  std::vector<std::string> versions = {"v1"};
  const json::value groups = api.get_or_null("/apis");
  for (const json::value& group : list_at(groups, "/groups")) {
    for (const json::value& version : list_at(group, "/versions"))
      versions.push_back(text_at(version, "/groupVersion"));
  }
  std::set<std::string> apis(versions.begin(), versions.end());
  for (const std::string& version : versions) {
    const json::value offered = api.get_or_null((version == "v1" ? "/api/" : "/apis/") + version);
    for (const json::value& resource : list_at(offered, "/resources"))
      apis.insert(version + "/" + text_at(resource, "/kind"));
  }
  rendering.apis.assign(apis.begin(), apis.end());
  return rendering;
}

Result<Application> application_in(const Rendering& rendering, const Application& application,
                                   const Settings& settings, Api& own) {
  Result<Application> copy = application.render(rendering);
  if (!copy.ok()) return copy;
  if (!copy->refusal.empty()) return invalid_argument(copy->refusal);
  std::set<std::string> names(settings.pods.pull_secrets.begin(), settings.pods.pull_secrets.end());
  for (const Component& component : copy->components) {
    const json::value workload = read_json(component.spec);
    for (const json::value& secret : list_at(workload, "/spec/template/spec/imagePullSecrets"))
      names.insert(text_at(secret, "/name"));
  }
  json::array objects = read_json(copy->shared).as_array();
  for (const json::value& object : objects) {
    if (text_at(object, "/kind") == "Secret") names.erase(text_at(object, "/metadata/name"));
  }
  // The kubelet reports one that is missing.
  for (const std::string& name : names) {
    const json::value secret = own.get_or_null("secrets/" + os::percent_encode(name));
    if (text_at(secret, "/type").starts_with("kubernetes.io/docker")) objects.push_back(secret);
  }
  copy->shared = json::serialize(objects);
  return copy;
}

Result<Application> upgrade_in(Rendering first, const NextRelease& next, std::size_t index, bool is_installed,
                               const Application& application, const Settings& settings, Api& own) {
  first.next = next;
  first.revision = static_cast<std::uint32_t>(index + 2);
  first.cluster = cluster_flags(own.access(), settings, "--kube-context=");
  Result<Application> rendered = application_in(first, application, settings, own);
  if (rendered.ok() || is_installed) return rendered;
  // Many charts refuse an upgrade if they cannot look up the passwords that they generated.
  first.cluster.reset();
  return application_in(first, application, settings, own);
}

std::vector<std::string> cluster_flags(const Access& access, const Settings& settings,
                                       const std::string& context_flag) {
  std::vector<std::string> flags;
  if (!access.context.empty()) flags.push_back(context_flag + access.context);
  if (!settings.kubeconfig.empty())
    flags.push_back("--kubeconfig=" + std::filesystem::absolute(settings.kubeconfig).string());
  return flags;
}

Status lend_namespace(Api& own, const std::string& job, const std::string& name_space) {
  Access access = own.access();
  access.name_space = name_space;
  Api api(std::move(access));
  if (Status made = create_namespace(api, job); !made.ok()) return made;
  const json::object account = {
      {"kind", "ServiceAccount"}, {"name", job}, {"namespace", own.access().name_space}};
  const json::object binding = {{"metadata", json::object{{"name", kLoanBinding}}},
                                {"roleRef", json::object{{"kind", "ClusterRole"}, {"name", "admin"}}},
                                {"subjects", json::array{json::value(account)}}};
  const auto bound = api.ask({"POST", api.path("rolebindings"), json::serialize(binding)});
  if (bound.ok()) return {};
  return Error{bound.error().code, bound.error().message +
                                       ". Each pod needs the role admin in the namespace of its copy. "
                                       "Ask for that role, or use --jobs in place of --parallel"};
}

Status adopt_lent_namespaces(Api& api, const std::string& job) {
  const json::object patch = {{"metadata", json::object{{"annotations", controller_annotation()}}}};
  return ask_of_lent_namespaces(api, job, "PATCH", json::serialize(patch));
}

Status remove_lent_namespaces(Api& api, const std::string& job) {
  return ask_of_lent_namespaces(api, job, "DELETE", "");
}

}  // namespace ordeal::env::k8s
