// Which objects a private copy gets, which it does without, and which it cannot be isolated from.

#include "controller/systems/application/kubernetes_objects.h"

#include "common/user_text.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/plan/yaml_tree.h"
#include "controller/systems/application/read_application.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal::env {
namespace {

namespace json = boost::json;
using Kinds = std::set<std::string_view>;

const Kinds kWorkloadKinds = {"Deployment", "StatefulSet", "Job"};
const Kinds kSupportKinds = {"ConfigMap",
                             "Secret",
                             "Service",
                             "ServiceAccount",
                             "Role",
                             "RoleBinding",
                             "PersistentVolumeClaim",
                             "PodDisruptionBudget"};
/// They lead traffic to the application, watch it, or would change its pods during a run.
const Kinds kNeedlessKinds = {"CronJob",        "Gateway",
                              "GRPCRoute",      "HorizontalPodAutoscaler",
                              "HTTPRoute",      "Ingress",
                              "LimitRange",     "NetworkPolicy",
                              "PodMonitor",     "PrometheusRule",
                              "ResourceQuota",  "Route",
                              "ServiceMonitor", "VerticalPodAutoscaler"};
const Kinds kClusterKinds = {"APIService",
                             "ClusterRole",
                             "ClusterRoleBinding",
                             "CustomResourceDefinition",
                             "IngressClass",
                             "MutatingWebhookConfiguration",
                             "Namespace",
                             "PersistentVolume",
                             "PriorityClass",
                             "StorageClass",
                             "ValidatingWebhookConfiguration"};
/// A copy cannot reach the API server, and has no machines of its own.
const Kinds kDispensableKinds = {"ClusterRole", "ClusterRoleBinding", "DaemonSet",
                                 "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"};
const Kinds kPrivateVolumes = {"name",      "configMap", "downwardAPI",           "emptyDir",
                               "ephemeral", "image",     "persistentVolumeClaim", "projected",
                               "secret"};

/// A custom resource may be called Service too. It gets its group, as in Service.serving.knative.dev.
std::string kind_of(const json::value& object) {
  static const Kinds kOwnGroups = {"apps", "batch", "extensions", "policy", "rbac.authorization.k8s.io"};
  const std::string kind = os::text_at(object, "/kind");
  const std::string version = os::text_at(object, "/apiVersion");
  const std::string group = version.substr(0, version.find('/'));
  const bool is_usual = kWorkloadKinds.contains(kind) || kSupportKinds.contains(kind);
  return is_usual && group != version && !kOwnGroups.contains(group) ? kind + "." + group : kind;
}

/// Of an object that gets a new name at each installation, the part that stays.
std::string name_of(const json::value& object) {
  const std::string name = os::text_at(object, "/metadata/name");
  const std::string prefix = os::text_at(object, "/metadata/generateName");
  return name.empty() ? prefix.substr(0, prefix.find_last_not_of("-.") + 1) : name;
}

/// Nothing outside the cluster can reach it.
json::value private_service(json::value service) {
  json::object* spec = service.as_object()["spec"].if_object();
  if (spec == nullptr) return service;
  if (os::text_at(service, "/spec/type") != "ExternalName") spec->erase("type");
  if (os::text_at(service, "/spec/clusterIP") != "None") spec->erase("clusterIP");
  for (const char* key :
       {"allocateLoadBalancerNodePorts", "clusterIPs", "externalIPs", "externalTrafficPolicy",
        "healthCheckNodePort", "loadBalancerClass", "loadBalancerIP", "loadBalancerSourceRanges"})
    spec->erase(key);
  if (json::array* ports = spec->contains("ports") ? spec->at("ports").if_array() : nullptr) {
    for (json::value& port : *ports) {
      if (port.is_object()) port.as_object().erase("nodePort");
    }
  }
  return service;
}

/// `port` is a number, or the name of one of the container's ports.
std::uint16_t port_number(const json::value& container, const json::value& port) {
  for (const json::value& named : os::list_at(container, "/ports")) {
    if (port.is_string() && os::part_at(named, "/name") == port)
      return static_cast<std::uint16_t>(os::number_at(named, "/containerPort"));
  }
  return static_cast<std::uint16_t>(os::number_at(port, ""));
}

class ObjectRules {
 public:
  ObjectRules(const std::vector<KubernetesObject>& objects, const ApplicationSource& source,
              const Rendering& rendering)
      : objects_(objects), source_(source), name_space_(rendering.name_space), is_upgrade_(rendering.next) {}

  Result<Application> apply() && {
    if (!source_.jobs.empty())
      return invalid_argument("`jobs` applies only to a compose file. On Kubernetes, each Job runs once");
    for (const std::string& name : source_.left_out) {
      if (!is_upgrade_ && std::ranges::none_of(objects_, [&](const KubernetesObject& object) {
            return is_named(object.body, name);
          }))
        return invalid_argument(
            fmt::format("`leave_out` in system.yaml has '{}', which is neither the name nor the "
                        "kind of an object",
                        terminal_text(name)));
    }
    for (const KubernetesObject& object : objects_) {
      if (is_wanted(object.body)) add(object);
    }
    application_.refusal = refusal_text(refusals_);
    if (!needless_.empty())
      application_.notes.push_back(fmt::format("the copy has no {}", fmt::join(needless_, " and no ")));
    std::ranges::sort(application_.components, {}, &Component::name);
    application_.shared = json::serialize(support_);
    return std::move(application_);
  }

 private:
  static bool is_named(const json::value& object, const std::string& name) {
    return name == name_of(object) || name == kind_of(object) || name == os::text_at(object, "/kind") ||
           name == kind_of(object) + "/" + name_of(object);
  }
  [[nodiscard]] bool is_wanted(const json::value& object) const {
    // Hooks for a test, a rollback or a deletion never run.
    const std::string hooks = helm_hooks(object);
    const bool runs = hooks.empty() || hooks.find(is_upgrade_ ? "-upgrade" : "-install") != std::string::npos;
    return runs && std::ranges::none_of(source_.left_out,
                                        [&](const std::string& name) { return is_named(object, name); });
  }
  [[nodiscard]] bool has(std::string_view kind, const std::string& name) const {
    return std::ranges::any_of(objects_, [&](const KubernetesObject& object) {
      // What a hook of the installation made is still there for an upgrade.
      return kind_of(object.body) == kind && name_of(object.body) == name &&
             (is_wanted(object.body) || (is_upgrade_ && !helm_hooks(object.body).empty()));
    });
  }

  void refuse(const KubernetesObject& object, std::string_view path, const std::string& what) {
    refusals_.push_back(fmt::format("{}: {} {} {}", object.place_of(path),
                                    terminal_text(kind_of(object.body)), terminal_text(name_of(object.body)),
                                    terminal_text(what, 1000)));
  }

  void add(const KubernetesObject& object) {
    const std::string kind = kind_of(object.body);
    const std::string name_space = os::text_at(object.body, "/metadata/namespace");
    if (kDispensableKinds.contains(kind)) application_.dispensable.insert(kind);
    if (kind.empty() || name_of(object.body).empty()) {
      refusals_.push_back(object.place_of("") +
                          ": this is not a Kubernetes object, which has a kind and a name");
    } else if (kNeedlessKinds.contains(kind)) {
      needless_.insert(kind);
    } else if (kClusterKinds.contains(kind)) {
      refuse(object, "kind", "belongs to the whole cluster");
    } else if (!name_space.empty() && name_space != name_space_) {
      refuse(object, "metadata.namespace",
             fmt::format("is in the namespace {}, but a copy gets a fresh one", name_space));
    } else if (kWorkloadKinds.contains(kind)) {
      add_workload(object);
    } else if (kSupportKinds.contains(kind)) {
      check_claim(object, "spec");
      support_.push_back(kind == "Service" ? private_service(object.body) : object.body);
    } else {
      refuse(object, "kind",
             "is of a kind that Ordeal cannot confine. It starts Deployments, StatefulSets and Jobs");
    }
  }

  void check_claim(const KubernetesObject& object, const std::string& path) {
    for (const char* key : {"volumeName", "dataSource", "dataSourceRef"}) {
      const std::string part = fmt::format("{}.{}", path, key);
      if (find_in_yaml(object.yaml, part).found) refuse(object, part, "claims a volume that exists already");
    }
  }

  void add_workload(const KubernetesObject& object) {
    const json::value& pod = os::part_at(object.body, "/spec/template");
    const json::value& container = default_container(pod);
    Component component;
    component.name = name_of(object.body);
    component.is_job = kind_of(object.body) == "Job";
    if (os::part_at(object.body, "/spec/replicas").is_number())
      component.replicas = static_cast<std::uint32_t>(os::count_at(object.body, "/spec/replicas"));
    if (component.replicas == 0) return;
    json::value body = object.body;
    for (const KubernetesObject& scaler : objects_) {
      const json::value& target = os::part_at(scaler.body, "/spec/scaleTargetRef");
      if (kind_of(scaler.body) != "HorizontalPodAutoscaler" || !is_wanted(scaler.body) ||
          container.is_null() || os::text_at(target, "/kind") != kind_of(body) ||
          os::text_at(target, "/name") != component.name)
        continue;
      const auto least = static_cast<std::uint32_t>(os::count_at(scaler.body, "/spec/minReplicas"));
      body.at("spec").as_object()["replicas"] = component.replicas = std::max(component.replicas, least);
    }
    // Several objects may have one generateName, and it may be the name of a workload.
    if (os::text_at(body, "/metadata/name").empty()) {
      if (!component.is_job) return refuse(object, "metadata", "has only a generateName. Give it a name");
      component.name += fmt::format(".{}", application_.components.size() + 1);
    }
    if (os::text_at(container, "/image").empty())
      return refuse(object, "spec.template", "has no container with an image");
    component.restart = RestartPolicy::kAlways;
    const json::value& grace = os::part_at(pod, "/spec/terminationGracePeriodSeconds");
    component.grace = seconds(grace.is_number() ? os::number_at(grace, "") : 30);
    component.image = os::text_at(container, "/image");
    component.spec = json::serialize(body);
    find_port(pod, container, component);
    check_pod(object, os::part_at(pod, "/spec"));
    for (std::size_t i = 0; i < os::list_at(object.body, "/spec/volumeClaimTemplates").size(); ++i)
      check_claim(object, fmt::format("spec.volumeClaimTemplates[{}].spec", i));
    application_.components.push_back(std::move(component));
  }

  void find_port(const json::value& pod, const json::value& container, Component& component) const {
    for (const KubernetesObject& service : objects_) {
      if (kind_of(service.body) != "Service" || !selects_pod(service.body, pod)) continue;
      const json::value& target = os::part_at(service.body, "/spec/ports/0/targetPort");
      if (component.port == 0)
        component.port = port_number(
            container, target.is_null() ? os::part_at(service.body, "/spec/ports/0/port") : target);
      const std::string type = os::text_at(service.body, "/spec/type");
      const std::string quoted = json::serialize(json::value(name_of(service.body)));
      const auto leads_here = [&](const KubernetesObject& route) {
        const std::string kind = kind_of(route.body);
        return (kind == "Ingress" || kind.ends_with("Route")) &&
               json::serialize(os::part_at(route.body, "/spec")).find(quoted) != std::string::npos;
      };
      component.is_published = component.is_published || type == "LoadBalancer" || type == "NodePort" ||
                               std::ranges::any_of(objects_, leads_here);
    }
    for (const char* probe : {"/livenessProbe/httpGet", "/readinessProbe/httpGet"}) {
      const json::value& get = os::part_at(container, probe);
      if (get.is_null()) continue;
      component.port = port_number(container, os::part_at(get, "/port"));
      component.path = os::text_at(get, "/path");
      if (!component.path.starts_with('/')) component.path.insert(0, "/");
      component.uses_tls = os::text_at(get, "/scheme") == "HTTPS";
    }
  }

  void check_pod(const KubernetesObject& object, const json::value& spec) {
    const std::string top = "spec.template.spec.";
    for (const std::string key : {"hostNetwork", "hostPID", "hostIPC"}) {
      if (os::flag_at(spec, "/" + key))
        refuse(object, top + key, fmt::format("shares a namespace with its machine ({})", key));
    }
    std::size_t index = 0;
    for (const json::value& volume : os::list_at(spec, "/volumes")) {
      const std::string path = fmt::format("{}volumes[{}]", top, index++);
      for (const auto& member : os::object_at(volume, "")) {
        if (!kPrivateVolumes.contains(std::string(member.key())))
          refuse(object, path, fmt::format("mounts a volume of the type {}", std::string(member.key())));
      }
      const std::string claim = os::text_at(volume, "/persistentVolumeClaim/claimName");
      if (!claim.empty() && !has("PersistentVolumeClaim", claim))
        refuse(object, path, "mounts the existing claim " + claim);
    }
    for (const std::string list : {"initContainers", "containers"}) {
      index = 0;
      for (const json::value& container : os::list_at(spec, "/" + list)) {
        const std::string path = fmt::format("{}{}[{}].securityContext", top, list, index++);
        if (os::flag_at(container, "/securityContext/privileged"))
          refuse(object, path + ".privileged", "is privileged");
        for (const json::value& added : os::list_at(container, "/securityContext/capabilities/add")) {
          if (escapes_isolation(os::text_at(added, "")))
            refuse(object, path + ".capabilities", "has the capability " + os::text_at(added, ""));
        }
      }
    }
    check_references(object, spec, "spec.template.spec");
  }

  /// A pod would wait for ever for what only the user's own namespace has.
  void check_references(const KubernetesObject& object, const json::value& part, const std::string& path) {
    static const std::map<std::string, std::string> kReferences = {
        {"secret", "Secret"},       {"secretRef", "Secret"},       {"secretKeyRef", "Secret"},
        {"configMap", "ConfigMap"}, {"configMapRef", "ConfigMap"}, {"configMapKeyRef", "ConfigMap"}};
    std::size_t index = 0;
    for (const json::value& item : os::list_at(part, ""))
      check_references(object, item, fmt::format("{}[{}]", path, index++));
    for (const auto& member : os::object_at(part, "")) {
      const std::string key(member.key());
      const std::string below = fmt::format("{}.{}", path, key);
      const std::string name =
          os::text_at(member.value(), "/name") + os::text_at(member.value(), "/secretName");
      const auto kind = kReferences.find(key);
      if (kind == kReferences.end()) {
        check_references(object, member.value(), below);
      } else if (!os::flag_at(member.value(), "/optional") && name != "kube-root-ca.crt" &&
                 !has(kind->second, name) && missing_.emplace(kind->second, name).second) {
        refuse(object, below,
               fmt::format("needs the {} {}, which a fresh namespace lacks", kind->second, name));
      }
    }
  }

  const std::vector<KubernetesObject>& objects_;
  const ApplicationSource& source_;
  std::string name_space_;
  bool is_upgrade_;
  std::vector<std::string> refusals_;
  std::set<std::string> needless_;
  std::set<std::pair<std::string, std::string>> missing_;
  json::array support_;
  Application application_;
};

}  // namespace

Result<Application> application_of_objects(const std::vector<KubernetesObject>& objects,
                                           const ApplicationSource& source, const Rendering& rendering) {
  return ObjectRules(objects, source, rendering).apply();
}

}  // namespace ordeal::env
