#pragma once
// A private copy of an application in a fresh namespace, which goes with the run. It is a real release: its
// workloads, budgets, probes and hooks are Kubernetes' own. application_pods.h says what its pods get
// besides.

#include "controller/env/cluster.h"
#include "controller/env/k8s/api/api.h"
#include "controller/env/k8s/settings.h"

#include <memory>

namespace ordeal::env::k8s {

/// Returns when the jobs have finished and the pods are ready. Requires: options.system.application, and no
/// other thread.
[[nodiscard]] Result<std::unique_ptr<Cluster>> start_application_copy(const Settings& settings,
                                                                      const Access& access,
                                                                      ClusterOptions options);

}  // namespace ordeal::env::k8s
