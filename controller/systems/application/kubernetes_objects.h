#pragma once
// An application from a Helm chart or from manifests. kubernetes_objects.cc turns the files into objects, and
// kubernetes_rules.cc decides which of them a private copy gets.

#include "common/yaml/document.h"
#include "controller/env/application/application.h"
#include "controller/systems/external/description.h"

#include <boost/json/value.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

struct KubernetesObject {
  boost::json::value body;
  YamlNode yaml;
  std::string origin;  ///< "k8s/web.yaml:", or a longer text for what a tool has printed

  /// Where a part such as "spec.template.spec.hostNetwork" stands.
  [[nodiscard]] std::string place_of(std::string_view path) const;
};

/// The documents of a YAML stream, with types as Kubernetes reads them. `origin` is followed by a line
/// number.
[[nodiscard]] Result<std::vector<KubernetesObject>> parse_kubernetes_objects(std::string_view text,
                                                                             const std::string& origin);

/// Errors as of read_application.
[[nodiscard]] Result<Application> application_of_objects(const std::vector<KubernetesObject>& objects,
                                                         const ApplicationSource& source,
                                                         const Rendering& rendering);

/// Requires: the source's paths are absolute. Errors as of read_application.
[[nodiscard]] Result<Application> read_kubernetes_application(const ApplicationSource& source,
                                                              const std::string& name,
                                                              const Rendering& rendering);

}  // namespace ordeal::env
