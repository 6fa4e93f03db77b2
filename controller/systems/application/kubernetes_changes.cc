#include "controller/systems/application/kubernetes_changes.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/systems/application/json_changes.h"
#include "controller/systems/application/read_application.h"
#include "os/json.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

namespace ordeal::env {
namespace {

namespace json = boost::json;
using Objects = std::vector<KubernetesObject>;

bool is_of_kind(const KubernetesObject& object, std::string_view kind) {
  return os::text_at(object.body, "/kind") == kind;
}

std::string object_name(const KubernetesObject& object) {
  return os::text_at(object.body, "/metadata/name");
}

/// Null unless the object is a workload.
json::object* pod_spec_of(KubernetesObject& object) {
  const bool is_workload =
      is_of_kind(object, "Deployment") || is_of_kind(object, "StatefulSet") || is_of_kind(object, "Job");
  return is_workload ? object_to_change(object.body, "/spec/template/spec") : nullptr;
}

/// Replaces the namespace in host names such as db.shop and db-0.db.shop.svc.cluster.local.
std::string with_namespace(std::string text, const std::string& old, const std::string& fresh,
                           const std::set<std::string>& services) {
  const auto is_in_label = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-'; };
  for (std::size_t at = 0; (at = text.find("." + old, at)) != std::string::npos; ++at) {
    std::size_t label = at;
    while (label > 0 && is_in_label(text[label - 1])) --label;
    const std::string_view rest = std::string_view(text).substr(at + 1 + old.size());
    const bool ends_here = rest.empty() || (!is_in_label(rest.front()) && rest.front() != '.');
    if (rest.starts_with(".svc") || (ends_here && services.contains(text.substr(label, at - label))))
      text.replace(at + 1, old.size(), fresh);
  }
  return text;
}

/// `change` gets each text with the key that it stands under.
template <class Change>
void change_texts(json::value& part, std::string_view key, const Change& change) {
  if (part.is_string()) part = change(key, os::text_at(part, ""));
  if (json::array* list = part.if_array()) {
    for (json::value& item : *list) change_texts(item, key, change);
  } else if (json::object* members = part.if_object()) {
    for (auto& member : *members) change_texts(member.value(), std::string(member.key()), change);
  }
}

/// If the workloads name several namespaces, they stay, and are refused.
void move_to_namespace(Objects& objects, const std::string& fresh, std::vector<std::string>& notes) {
  std::set<std::string> named;
  std::set<std::string> services;
  for (KubernetesObject& object : objects) {
    if (pod_spec_of(object) != nullptr) named.insert(os::text_at(object.body, "/metadata/namespace"));
    if (is_of_kind(object, "Service")) services.insert(object_name(object));
  }
  named.erase("");
  named.erase(fresh);
  if (named.size() != 1) return;
  const std::string& old = *named.begin();
  for (KubernetesObject& object : objects) {
    change_texts(object.body, "", [&](std::string_view key, const std::string& text) {
      if (key == "namespace" && text == old) return fresh;
      // Names and labels refer to each other, and are no host names.
      return key == "name" ? text : with_namespace(text, old, fresh, services);
    });
    json::object* encoded = is_of_kind(object, "Secret") ? object_to_change(object.body, "/data") : nullptr;
    if (encoded == nullptr) continue;
    for (auto& member : *encoded) {
      if (const std::optional<Bytes> text = decode_base64(os::text_at(member.value(), "")))
        member.value() = to_base64(with_namespace(*text, old, fresh, services));
    }
  }
  notes.push_back(fmt::format("the objects of the namespace {} move to the copy's own", terminal_text(old)));
}

/// `part` is a container, a volume or a privilege. False: the pod has none of this name.
bool remove_from_pod(json::object& pod, const std::string& part) {
  const json::object before = pod;
  const auto is_it = [&](const json::value& item) { return os::text_at(item, "/name") == part; };
  const auto escapes = [](const json::value& added) { return escapes_isolation(os::text_at(added, "")); };
  if (part.starts_with("host")) pod.erase(part);
  for (const char* list : {"volumes", "initContainers"}) {
    if (pod.contains(list)) erase_items(pod.at(list), "", is_it);
  }
  for (const char* list : {"initContainers", "containers"}) {
    if (!pod.contains(list)) continue;
    for (json::value& container : items_to_change(pod.at(list), "")) {
      erase_items(container, "/volumeMounts", is_it);
      if (part == "capabilities") erase_items(container, "/securityContext/capabilities/add", escapes);
      json::object* security = object_to_change(container, "/securityContext");
      if (part == "privileged" && security != nullptr) security->erase(part);
    }
  }
  return pod != before;
}

Status remove_parts(Objects& objects, const std::vector<std::string>& left_out, bool is_upgrade) {
  for (const std::string& word : left_out) {
    const auto part = part_named(word);
    bool is_found = is_upgrade || !part;
    for (KubernetesObject& object : objects) {
      if (json::object* pod = pod_spec_of(object);
          part && pod != nullptr && object_name(object) == part->first)
        is_found = remove_from_pod(*pod, part->second) || is_found;
      is_found = is_found || object_name(object) == word;
    }
    if (!is_found)
      return invalid_argument(
          fmt::format("`leave_out` in system.yaml has '{}', which is not an init container, a volume or a "
                      "privilege of that workload",
                      terminal_text(word)));
  }
  return {};
}

/// Gives a claim storage of the cluster's default class, unless it asks for a class that the cluster has.
bool unbind_claim(json::value& claim, const Objects& objects) {
  json::object* spec = object_to_change(claim, "/spec");
  if (spec == nullptr) return false;
  std::size_t bindings = 0;
  for (const char* key : {"volumeName", "dataSource", "dataSourceRef", "selector"})
    bindings += spec->erase(key);
  const json::value wanted = os::part_at(claim, "/spec/storageClassName");
  const auto provides_it = [&](const KubernetesObject& object) {
    return (is_of_kind(object, "StorageClass") && os::part_at(object.body, "/metadata/name") == wanted) ||
           (is_of_kind(object, "PersistentVolume") &&
            os::part_at(object.body, "/spec/storageClassName") == wanted);
  };
  if (bindings > 0 || std::ranges::any_of(objects, provides_it)) spec->erase("storageClassName");
  return bindings > 0;
}

/// Whether the volume is a hostPath to the machine's own files or sockets, and not to the application's data.
bool mounts_the_machine(const json::value& volume) {
  const std::string path = os::text_at(volume, "/hostPath/path");
  const std::string type = os::text_at(volume, "/hostPath/type");
  const auto is_below = [&](const char* top) { return (path + "/").starts_with(top); };
  return !path.empty() &&
         (!why_not_copied(path).empty() || !(type.empty() || type.starts_with("Directory")) ||
          std::ranges::any_of(
              std::array{"/etc/", "/lib/", "/run/", "/usr/", "/var/log/", "/var/run/", "/var/lib/kubelet/"},
              is_below));
}

/// In a cloud, a fresh claim is a disk that only one machine can mount. The original may have been shared.
void keep_users_together(const std::string& claim, Objects& objects) {
  constexpr const char* kRequired = "requiredDuringSchedulingIgnoredDuringExecution";
  const std::string label = fmt::format("ordeal.claim-{:x}", std::hash<std::string>()(claim));
  const auto is_it = [&](const json::value& volume) {
    return os::text_at(volume, "/persistentVolumeClaim/claimName") == claim;
  };
  for (KubernetesObject& object : objects) {
    if (pod_spec_of(object) == nullptr ||
        std::ranges::none_of(os::list_at(object.body, "/spec/template/spec/volumes"), is_it))
      continue;
    json::value& pod = object.body.at_pointer("/spec/template");
    // Pods that must stay apart could then never start.
    const auto is_strict = [](const json::value& rule) {
      return os::text_at(rule, "/whenUnsatisfiable") == "DoNotSchedule";
    };
    if (!os::list_at(pod, fmt::format("/spec/affinity/podAntiAffinity/{}", kRequired)).empty() ||
        std::ranges::any_of(os::list_at(pod, "/spec/topologySpreadConstraints"), is_strict))
      continue;
    json::object term = {{"topologyKey", "kubernetes.io/hostname"}};
    made_object(term["labelSelector"], {"matchLabels"})[label] = "mounted";
    made_object(pod, {"metadata", "labels"})[label] = "mounted";
    json::value& terms = made_object(pod, {"spec", "affinity", "podAffinity"})[kRequired];
    (terms.is_array() ? terms.get_array() : terms.emplace_array()).push_back(term);
  }
}

/// Claims, because an emptyDir would lose its data in a rollout.
void replace_storage(Objects& objects, std::vector<std::string>& notes) {
  std::map<std::string, std::string> wanted;  // By the name of the fresh claim: what it replaces.
  for (KubernetesObject& object : objects) {
    if (is_of_kind(object, "PersistentVolumeClaim") && unbind_claim(object.body, objects))
      notes.push_back(
          fmt::format("the claim {} gets a fresh, empty volume", terminal_text(object_name(object))));
    if (pod_spec_of(object) == nullptr) continue;
    for (json::value& claim : items_to_change(object.body, "/spec/volumeClaimTemplates"))
      unbind_claim(claim, objects);
    for (json::value& volume : items_to_change(object.body, "/spec/template/spec/volumes")) {
      if (const std::string claim = os::text_at(volume, "/persistentVolumeClaim/claimName"); !claim.empty())
        wanted[claim] = "the existing claim " + claim;
      const std::string path = os::text_at(volume, "/hostPath/path") + os::text_at(volume, "/nfs/path");
      if (os::text_at(volume, "/hostPath/path") == "/dev/shm") {
        volume.as_object().erase("hostPath");
        volume.as_object()["emptyDir"] = json::object{{"medium", "Memory"}};
        notes.push_back(terminal_text(object_name(object)) +
                        " gets a /dev/shm of its own, in place of its machine's");
        continue;
      }
      if (path.empty() || mounts_the_machine(volume)) continue;
      const std::string claim = fmt::format("fresh-{:x}", std::hash<std::string>()(path));
      wanted[claim] = "the folder " + path;
      volume = {{"name", os::text_at(volume, "/name")}, {"persistentVolumeClaim", {{"claimName", claim}}}};
    }
  }
  for (const auto& each : wanted) {
    const auto is_it = [&](const KubernetesObject& object) {
      return is_of_kind(object, "PersistentVolumeClaim") && object_name(object) == each.first;
    };
    if (std::ranges::any_of(objects, is_it)) continue;
    json::value claim = json::parse(R"({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "spec": {
        "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})");
    claim.as_object()["metadata"] = json::object{{"name", each.first}};
    objects.push_back({std::move(claim), {}, ""});
    keep_users_together(each.first, objects);
    notes.push_back("a fresh, empty volume replaces " + terminal_text(each.second));
  }
}

/// The cluster would refuse a pod whose class the copy lacks.
void drop_own_priorities(Objects& objects) {
  for (const KubernetesObject& priority : objects) {
    for (KubernetesObject& object : objects) {
      if (is_of_kind(priority, "PriorityClass") && pod_spec_of(object) != nullptr &&
          os::text_at(object.body, "/spec/template/spec/priorityClassName") == object_name(priority))
        pod_spec_of(object)->erase("priorityClassName");
    }
  }
}

/// Empty: no Service with an address selects its pods.
std::string service_of(const std::string& component, const Objects& objects) {
  for (const KubernetesObject& workload : objects) {
    for (const KubernetesObject& service : objects) {
      if (object_name(workload) == component && is_of_kind(service, "Service") &&
          os::text_at(service.body, "/spec/clusterIP") != "None" &&
          selects_pod(service.body, os::part_at(workload.body, "/spec/template")))
        return object_name(service);
    }
  }
  return {};
}

Status redirect_hosts(Objects& objects, const ApplicationSource& source) {
  json::object services;
  for (const auto& [component, hosts] : source.stand_ins) {
    const std::string service = service_of(component, objects);
    if (service.empty() && !hosts.empty())
      return invalid_argument(
          fmt::format("`stand_ins` in system.yaml has '{}', which is not a workload with a Service. Add a "
                      "Service that is not headless",
                      terminal_text(component)));
    for (const std::string& host : hosts) services[host] = service;
  }
  for (KubernetesObject& object : objects) {
    if (pod_spec_of(object) != nullptr && !services.empty())
      object.body.as_object()[kStandInServices] = services;
  }
  return {};
}

}  // namespace

Result<Objects> fit_objects_to_copy(Objects objects, const ApplicationSource& source,
                                    const Rendering& rendering, std::vector<std::string>& notes) {
  move_to_namespace(objects, rendering.name_space, notes);
  Status done = remove_parts(objects, source.left_out, rendering.next.has_value());
  if (done.ok()) done = redirect_hosts(objects, source);
  if (!done.ok()) return done.error();
  replace_storage(objects, notes);
  drop_own_priorities(objects);
  return objects;
}

}  // namespace ordeal::env
