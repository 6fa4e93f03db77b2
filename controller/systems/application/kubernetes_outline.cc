#include "controller/systems/application/outlines.h"

#include "controller/env/k8s/api/pod_spec.h"
#include "os/json.h"

#include <boost/json.hpp>

#include <algorithm>

namespace ordeal::env {
namespace {

namespace json = boost::json;

/// Whether a backend somewhere in this part of an Ingress or a route names this port of the Service.
bool leads_to(const json::value& part, const std::string& service, const json::value& port) {
  const auto leads = [&](const json::value& below) { return leads_to(below, service, port); };
  const auto names_service = [&](const char* key) { return os::text_at(part, key) == service; };
  if (std::ranges::none_of(std::array{"/name", "/serviceName", "/host"}, names_service))
    return std::ranges::any_of(os::list_at(part, ""), leads) ||
           std::ranges::any_of(os::object_at(part, ""),
                               [&](const auto& each) { return leads(each.value()); });
  for (const char* key : {"/port/number", "/port/name", "/port", "/servicePort"}) {
    const json::value& wanted = os::part_at(part, key);
    if (!wanted.is_null())
      return wanted == os::part_at(port, "/port") || wanted == os::part_at(port, "/name");
  }
  return true;
}

OutlinePort::Access access_of(const json::value& service, const json::value& port,
                              const std::vector<KubernetesObject>& objects) {
  for (const KubernetesObject& route : objects) {
    const std::string kind = os::text_at(route.body, "/kind");
    if ((kind == "Ingress" || kind == "VirtualService" || kind.ends_with("Route")) &&
        leads_to(os::part_at(route.body, "/spec"), os::text_at(service, "/metadata/name"), port))
      return OutlinePort::Access::kRouted;
  }
  const std::string type = os::text_at(service, "/spec/type");
  if (type == "LoadBalancer" || type == "NodePort") return OutlinePort::Access::kPublished;
  return os::text_at(service, "/spec/clusterIP") == "None" ? OutlinePort::Access::kHeadless
                                                           : OutlinePort::Access::kInner;
}

void add_service_ports(const json::value& service, const json::value& pod,
                       const std::vector<KubernetesObject>& objects, Outline& outline) {
  for (const json::value& port : os::list_at(service, "/spec/ports")) {
    const json::value& target = os::part_at(port, "/targetPort");
    const std::uint16_t number = port_number(pod, target.is_null() ? os::part_at(port, "/port") : target);
    if (number == 0 || os::text_at(port, "/protocol") == "UDP") continue;
    outline.ports.push_back(
        {number, access_of(service, port, objects),
         protocol_named(os::text_at(port, "/name") + " " + os::text_at(port, "/appProtocol") + " " +
                        os::text_at(target, "")),
         static_cast<std::uint16_t>(os::number_at(port, "/port"))});
  }
}

/// With the ConfigMaps that the pod uses.
std::string settings_of_pod(const json::value& pod, const std::vector<KubernetesObject>& objects) {
  std::string settings;
  for (const json::value& container : os::list_at(pod, "/spec/containers")) {
    for (const json::value& variable : os::list_at(container, "/env"))
      settings += "\n" + os::text_at(variable, "/value") + "\n";
    for (const char* words : {"/command", "/args"}) {
      for (const json::value& word : os::list_at(container, words)) settings += " " + os::text_at(word, "");
    }
  }
  const std::string spec = json::serialize(os::part_at(pod, "/spec"));
  for (const KubernetesObject& object : objects) {
    const std::string use = R"("name":)" + json::serialize(os::part_at(object.body, "/metadata/name"));
    if (os::text_at(object.body, "/kind") != "ConfigMap" || spec.find(use) == std::string::npos) continue;
    for (const auto& file : os::object_at(object.body, "/data"))
      settings += "\n" + os::text_at(file.value(), "");
  }
  return settings;
}

}  // namespace

Outline outline_of_workload(const json::value& workload, const std::vector<KubernetesObject>& objects) {
  const json::value& pod = os::part_at(workload, "/spec/template");
  const json::value& container = default_container(pod);
  Outline outline{os::text_at(workload, "/metadata/name"), os::text_at(container, "/image")};
  outline.settings = settings_of_pod(pod, objects);
  for (const KubernetesObject& service : objects) {
    if (os::text_at(service.body, "/kind") != "Service" || !selects_pod(service.body, pod)) continue;
    const std::string name = os::text_at(service.body, "/metadata/name");
    outline.hosts.insert(name);
    add_service_ports(service.body, pod, objects, outline);
    // A chart calls its main Service by its own name, and adds a word for each other one.
    outline.is_namesake =
        outline.is_namesake || std::ranges::any_of(objects, [&](const KubernetesObject& other) {
          return os::text_at(other.body, "/kind") == "Service" && !selects_pod(other.body, pod) &&
                 os::text_at(other.body, "/metadata/name").starts_with(name + "-") &&
                 !os::text_at(service.body, "/metadata/labels/app.kubernetes.io~1instance").empty();
        });
  }
  for (const json::value& port : os::list_at(container, "/ports")) {
    if (outline.hosts.empty() && os::text_at(port, "/protocol") != "UDP")
      outline.ports.push_back({port_number(pod, os::part_at(port, "/containerPort")),
                               OutlinePort::Access::kHeadless, protocol_named(os::text_at(port, "/name"))});
  }
  for (const char* probe : {"/livenessProbe/httpGet", "/readinessProbe/httpGet"}) {
    const json::value& get = os::part_at(container, probe);
    if (get.is_null()) continue;
    const std::string path = os::text_at(get, "/path");
    outline.health = {"", port_number(pod, os::part_at(get, "/port")),
                      path.starts_with('/') ? path : "/" + path, os::text_at(get, "/scheme") == "HTTPS"};
  }
  return outline;
}

}  // namespace ordeal::env
