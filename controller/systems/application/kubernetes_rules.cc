// Which objects a private copy gets, which it does without, and which it cannot be isolated from.

#include "controller/systems/application/kubernetes_objects.h"

#include "common/user_text.h"
#include "common/yaml/document.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/systems/application/kubernetes_changes.h"
#include "controller/systems/application/outlines.h"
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
const Kinds kClusterKinds = {"APIService",         "ClusterRole",
                             "ClusterRoleBinding", "CustomResourceDefinition",
                             "IngressClass",       "MutatingWebhookConfiguration",
                             "PersistentVolume",   "PriorityClass",
                             "StorageClass",       "ValidatingWebhookConfiguration"};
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

/// Whether an operator would start pods for this custom resource, as for a database.
bool describes_pods(const json::value& object) {
  return std::ranges::any_of(
      std::array{"containers", "image", "instances", "replicas", "storage", "template", "version"},
      [&](const char* key) { return os::object_at(object, "/spec").contains(key); });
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
      if (!is_upgrade_ && !part_named(name) &&
          std::ranges::none_of(objects_,
                               [&](const KubernetesObject& object) { return is_named(object.body, name); }))
        return invalid_argument(
            fmt::format("`leave_out` in system.yaml has '{}', which is neither the name nor the "
                        "kind of an object",
                        terminal_text(name)));
    }
    for (const KubernetesObject& object : objects_) {
      if (is_wanted(object.body)) add(object);
    }
    choose_entries();
    application_.refusal = refusal_text(refusals_);
    if (!needless_.empty())
      application_.notes.push_back(fmt::format("the copy has no {}", fmt::join(needless_, " and no ")));
    std::ranges::sort(application_.components, {}, &Component::name);
    application_.shared = json::serialize(support_);
    return std::move(application_);
  }

 private:
  /// What a workload would have to do without.
  struct Obstacles {
    std::set<std::string> parts;
    bool serves_machine = false;
  };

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
    if (kind.empty() || name_of(object.body).empty()) {
      refusals_.push_back(object.place_of("") +
                          ": this is not a Kubernetes object, which has a kind and a name");
    } else if (kNeedlessKinds.contains(kind)) {
      // A test is the same without what only watches it.
      if (!kind.ends_with("Monitor") && kind != "PrometheusRule") needless_.insert(kind);
    } else if (kind == "Namespace") {
      return;  // The copy has its own.
    } else if (kClusterKinds.contains(kind)) {
      refuse(object, "kind", "belongs to the whole cluster");
      application_.dispensable.insert(kind);
    } else if (!name_space.empty() && name_space != name_space_) {
      refuse(object, "metadata.namespace",
             fmt::format("is in the namespace {}, but a copy gets a fresh one", name_space));
      if (!kWorkloadKinds.contains(kind)) application_.dispensable.insert(kind + "/" + name_of(object.body));
    } else if (kWorkloadKinds.contains(kind)) {
      add_workload(object);
    } else if (kSupportKinds.contains(kind)) {
      support_.push_back(kind == "Service" ? private_service(object.body) : object.body);
    } else {
      refuse(object, "kind",
             "is of a kind that Ordeal cannot confine. It starts Deployments, StatefulSets and Jobs");
      // A copy has no machines of its own.
      if (kind == "DaemonSet" || !describes_pods(object.body)) application_.dispensable.insert(kind);
    }
  }

  void choose_entries() {
    const std::vector<Assessment> all = assess_components(std::move(outlines_));
    application_.entries = entries_among(all);
    for (const auto& [workload, obstacles] : obstacles_) {
      const std::string name = workload.substr(workload.find('/') + 1);
      if (obstacles.serves_machine && can_do_without(all, name, true)) {
        application_.dispensable.insert(workload);
        continue;
      }
      for (const std::string& part : obstacles.parts)
        application_.dispensable.insert(fmt::format("{}:{}", name, part));
    }
  }

  /// `part`: what `leave_out` can name to remove the cause.
  void refuse_power(const KubernetesObject& object, std::string_view path, const std::string& what,
                    const std::string& part, bool serves_machine = false) {
    refuse(object, path, what);
    Obstacles& obstacles = obstacles_[kind_of(object.body) + "/" + name_of(object.body)];
    obstacles.parts.insert(part);
    obstacles.serves_machine = obstacles.serves_machine || serves_machine;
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
    if (kind_of(body) == "StatefulSet")
      component.first_ordinal = static_cast<std::uint32_t>(os::count_at(body, "/spec/ordinals/start"));
    if (!component.is_job) outlines_.push_back(outline_of_workload(object.body, objects_));
    check_pod(object, os::part_at(pod, "/spec"));
    application_.components.push_back(std::move(component));
  }

  void check_pod(const KubernetesObject& object, const json::value& spec) {
    const std::string top = "spec.template.spec.";
    for (const std::string key : {"hostNetwork", "hostPID", "hostIPC"}) {
      if (os::flag_at(spec, "/" + key))
        refuse_power(object, top + key, fmt::format("shares a namespace with its machine ({})", key), key);
    }
    std::size_t index = 0;
    for (const json::value& volume : os::list_at(spec, "/volumes")) {
      const std::string path = fmt::format("{}volumes[{}]", top, index++);
      const std::string folder = os::text_at(volume, "/hostPath/path");
      for (const auto& member : os::object_at(volume, "")) {
        if (!kPrivateVolumes.contains(std::string(member.key())))
          refuse_power(object, path, fmt::format("mounts a volume of the type {}", std::string(member.key())),
                       os::text_at(volume, "/name"),
                       !why_not_copied(folder).empty() && !folder.starts_with("/dev/"));
      }
    }
    for (const std::string list : {"initContainers", "containers"}) {
      index = 0;
      for (const json::value& container : os::list_at(spec, "/" + list)) {
        const std::string path = fmt::format("{}{}[{}].securityContext", top, list, index++);
        // An init container that has no files of the pod can only be there to tune the machine.
        const bool tunes = list == "initContainers" && os::list_at(container, "/volumeMounts").empty();
        const auto part = [&](const char* privilege) {
          return tunes ? os::text_at(container, "/name") : privilege;
        };
        if (os::flag_at(container, "/securityContext/privileged"))
          refuse_power(object, path + ".privileged", "is privileged", part("privileged"));
        for (const json::value& added : os::list_at(container, "/securityContext/capabilities/add")) {
          if (escapes_isolation(os::text_at(added, "")))
            refuse_power(object, path + ".capabilities", "has the capability " + os::text_at(added, ""),
                         part("capabilities"));
        }
      }
    }
    check_references(object, without_unmounted_volumes(spec), "spec.template.spec");
  }

  /// The kubelet ignores such a volume. Null takes its place, so that the others keep their paths.
  static json::value without_unmounted_volumes(json::value spec) {
    std::set<std::string> mounted;
    for (const char* list : {"/initContainers", "/containers"}) {
      for (const json::value& container : os::list_at(spec, list)) {
        for (const json::value& mount : os::list_at(container, "/volumeMounts"))
          mounted.insert(os::text_at(mount, "/name"));
      }
    }
    if (os::list_at(spec, "/volumes").empty()) return spec;
    for (json::value& volume : spec.at("volumes").as_array()) {
      if (!mounted.contains(os::text_at(volume, "/name"))) volume = nullptr;
    }
    return spec;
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
  std::map<std::string, Obstacles> obstacles_;  ///< by KIND/NAME
  std::vector<Outline> outlines_;
  std::set<std::string> needless_;
  std::set<std::pair<std::string, std::string>> missing_;
  json::array support_;
  Application application_;
};

}  // namespace

Result<Application> application_of_objects(const std::vector<KubernetesObject>& objects,
                                           const ApplicationSource& source, const Rendering& rendering) {
  std::vector<std::string> notes;
  const Result<std::vector<KubernetesObject>> fitted = fit_objects_to_copy(objects, source, rendering, notes);
  if (!fitted.ok()) return fitted.error();
  Result<Application> application = ObjectRules(*fitted, source, rendering).apply();
  if (application.ok()) application->notes.insert(application->notes.end(), notes.begin(), notes.end());
  return application;
}

}  // namespace ordeal::env
