#pragma once
// `--env k8s`: a StatefulSet for this run, with the agent as a sidecar. Nodes know each other by DNS names. A
// node starts only when its agent has been told the addresses and the faults in force, also in a pod that
// comes back.

#include "controller/env/cluster.h"
#include "controller/env/k8s/api/api.h"

#include <memory>

namespace ordeal::env::k8s {

/// As Place::start.
[[nodiscard]] Result<std::unique_ptr<Cluster>> start_stateful_set(const Settings& settings, Access access,
                                                                  ClusterOptions options);

/// Whether a policy admits the nodes' pods only without SYS_PTRACE. They are then started without it.
[[nodiscard]] bool refuses_tracing_sidecars(Api& api, const Settings& settings);

}  // namespace ordeal::env::k8s
