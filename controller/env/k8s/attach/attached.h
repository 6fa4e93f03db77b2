#pragma once
// `--attach` on Kubernetes: an agent joins each pod as an ephemeral container. Where the plan kills or
// pauses, it shares the processes of the node's container and ends with that, so each start gets a new one.

#include "controller/env/cluster.h"
#include "controller/env/k8s/api/access.h"

#include <memory>

namespace ordeal::env::k8s {

/// As Place::start.
[[nodiscard]] Result<std::unique_ptr<Cluster>> attach_to_stateful_set(const Settings& settings, Access access,
                                                                      ClusterOptions options);

}  // namespace ordeal::env::k8s
