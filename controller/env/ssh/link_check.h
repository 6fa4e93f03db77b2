#pragma once
// Tries the link from each machine to each other one before the load. Every run needs the agents' probes, if
// only to verify the final heal, and a firewall that drops them would look like a fault that never ends.

#include "controller/env/cluster.h"
#include "controller/env/ssh/machines.h"

#include <vector>

namespace ordeal::env::ssh {

/// kInvalidArgument names the links over which no probe arrives. Requires: the agents answer, and `machines`
/// has the order of the endpoints.
[[nodiscard]] Status check_links(const Cluster& cluster, const std::vector<Machine>& machines);

}  // namespace ordeal::env::ssh
