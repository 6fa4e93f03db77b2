#pragma once
// What a user is shown before a run on Kubernetes: which cluster it is, and what may go wrong there. Nothing
// here changes the cluster.

#include "controller/env/k8s/api/rights.h"
#include "controller/env/k8s/attach/target.h"

#include <string>
#include <utility>
#include <vector>

namespace ordeal::env::k8s {

/// As Place::location: context, cluster and namespace. Empty in a Job that `ordeal` started, which has shown
/// them already.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> location_of(const Access& access);

/// As Place::warnings: the NetworkPolicies that are in the way. `target` and
/// `attach`: what --attach names; null and empty: the run starts its nodes. Empty in such a Job, too.
[[nodiscard]] std::vector<std::string> warnings_before_run(const Settings& settings, const Access& access,
                                                           const Target* target, const std::string& attach);

/// What a run can do without: to create Events, and to read NetworkPolicies.
[[nodiscard]] Rights rights_for_safety();

}  // namespace ordeal::env::k8s
