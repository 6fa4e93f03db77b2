#pragma once
// The objects of a copy, ready to be installed: the workloads with Ordeal in their templates, and the Secret
// with the agents' orders. This reads the entrypoints that only the images know.

#include "controller/env/k8s/copy/application_pods.h"
#include "controller/env/k8s/objects/obstacles.h"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// Whether the plan has planned changes, and no fault that needs Ordeal's supervisor. Then no pod gets one.
[[nodiscard]] bool keeps_process_one(const ClusterOptions& options);

class CopyObjects {
 public:
  /// The references must outlive this. `releases`: the first, and each that an upgrade installs.
  CopyObjects(const Settings& settings, const ClusterOptions& options,
              const std::vector<Application>& releases);

  /// What the pods that read the entrypoints need: the pull secrets and the default account.
  [[nodiscard]] std::vector<json::value> prerequisites() const;
  /// Starts such a pod for each program that is to be supervised, and waits for all.
  [[nodiscard]] Status read_entrypoints(Api& api, PodWatch& watch, ObstacleWatch& obstacles, Duration limit);
  /// `agent_command`: the command line of an agent at a site, with or without the shim.
  [[nodiscard]] Result<json::value> bundle(
      const std::string& token,
      const std::function<std::vector<std::string>(const NodeSite&, bool)>& agent_command) const;
  /// Requires: the release is one of those given, but for its values, and the entrypoints are read.
  [[nodiscard]] Result<std::vector<json::value>> objects_of(const Application& release) const;

 private:
  const Settings& settings_;
  const ClusterOptions& options_;
  const bool supervises_;
  std::vector<json::value> workloads_;  ///< of all releases
  std::vector<json::value> shared_;     ///< their other objects
  std::vector<std::string> allowed_;
  std::map<std::string, Entrypoint> entrypoints_;  ///< by the image, command and arguments
};

}  // namespace ordeal::env::k8s
