#pragma once
// Carries out the planned changes (change.h), and passes all other requests on to the agents' injector.

#include "controller/env/faults/agent_injector.h"
#include "controller/env/k8s/cluster/change.h"

namespace ordeal::env::k8s {

/// `release` must outlive the injector.
[[nodiscard]] FaultInjectorFactory with_changes(FaultInjectorFactory others, Release& release, Access access);

}  // namespace ordeal::env::k8s
