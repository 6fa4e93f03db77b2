#pragma once
// The FaultInjector of a cluster that has an agent beside each node.

#include "controller/env/cluster.h"
#include "controller/env/driver/fault_injector.h"

namespace ordeal::env {

/// `cluster` must outlive the factory and its injectors.
[[nodiscard]] FaultInjectorFactory agent_injector(Cluster& cluster, NodeApi nodes);

}  // namespace ordeal::env
