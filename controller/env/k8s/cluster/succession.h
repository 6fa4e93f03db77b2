#pragma once
// A StatefulSet replaces a pod under its old name. A Deployment, a DaemonSet or an operator may give the
// replacement a new name, and does not say which pod it replaces. This pairs them, so that a node can follow
// its pod.

#include "controller/env/k8s/api/pods.h"

#include <map>
#include <optional>
#include <string>

namespace ordeal::env::k8s {

class Succession {
 public:
  /// `pods`: all that exist when the run starts. None of them is a replacement.
  explicit Succession(const std::map<std::string, Pod>& pods);

  /// The pod that takes the place of `name`, once that has ended and one of its lineage is new. Each pod is
  /// given out once. The pods of a rollout have another lineage: nobody has examined their template.
  /// `rolled`: a workload whose pods all count, because Ordeal itself has made it or is changing it.
  [[nodiscard]] std::optional<std::string> take_successor(const std::string& name,
                                                          const std::map<std::string, Pod>& pods,
                                                          const WorkloadName& rolled = {});

 private:
  std::map<std::string, std::string> lineages_;  ///< of the pods that are taken, by name
};

}  // namespace ordeal::env::k8s
