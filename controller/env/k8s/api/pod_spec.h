#pragma once
// Questions about a pod or a pod template, which both the reader of an application and its environment ask.

#include "os/json.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::env {

/// A member that the reader adds to a workload: for each outside host, the Service of its stand-in. The
/// installer turns it into `hostAliases`, because only the cluster knows the addresses of Services.
inline constexpr const char* kStandInServices = "x-stand-ins";

/// A container or a native sidecar of the pod. Null if it has none of this name.
[[nodiscard]] inline const boost::json::value& find_container(const boost::json::value& pod,
                                                              std::string_view name) {
  for (const char* list : {"/spec/containers", "/spec/initContainers"}) {
    for (const boost::json::value& container : os::list_at(pod, list)) {
      if (os::text_at(container, "/name") == name) return container;
    }
  }
  return os::part_at(pod, "/spec/containers/-");
}

/// The one that kubectl takes. Null if the pod has none.
[[nodiscard]] inline const boost::json::value& default_container(const boost::json::value& pod) {
  const boost::json::value& named =
      find_container(pod, os::text_at(pod, "/metadata/annotations/kubectl.kubernetes.io~1default-container"));
  return named.is_null() ? os::part_at(pod, "/spec/containers/0") : named;
}

/// `port` is a number, or the name of a port of a container or a native sidecar. 0: there is none of that
/// name.
[[nodiscard]] inline std::uint16_t port_number(const boost::json::value& pod,
                                               const boost::json::value& port) {
  for (const char* list : {"/spec/containers", "/spec/initContainers"}) {
    for (const boost::json::value& container : os::list_at(pod, list)) {
      for (const boost::json::value& named : os::list_at(container, "/ports")) {
        if (port.is_string() && os::part_at(named, "/name") == port)
          return static_cast<std::uint16_t>(os::number_at(named, "/containerPort"));
      }
    }
  }
  return static_cast<std::uint16_t>(os::number_at(port, ""));
}

/// When Helm runs the object: "post-install,pre-upgrade". Empty: it is not a hook.
[[nodiscard]] inline std::string helm_hooks(const boost::json::value& object) {
  return os::text_at(object, "/metadata/annotations/helm.sh~1hook");
}

[[nodiscard]] inline bool selects_pod(const boost::json::value& service, const boost::json::value& pod) {
  const boost::json::object& selector = os::object_at(service, "/spec/selector");
  const boost::json::object& labels = os::object_at(pod, "/metadata/labels");
  return !selector.empty() && std::ranges::all_of(selector, [&](const auto& wanted) {
    return labels.contains(wanted.key()) && labels.at(wanted.key()) == wanted.value();
  });
}

}  // namespace ordeal::env
