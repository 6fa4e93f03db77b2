#include "controller/env/faults/agent_injector.h"

#include "controller/env/beside.h"
#include "controller/env/faults/agents.h"

#include <utility>

namespace ordeal::env {

FaultInjectorFactory agent_injector(Cluster& cluster, NodeApi nodes) {
  return [&cluster, nodes](Transport& transport, FaultInjector::Events events) {
    auto agents = std::make_unique<Agents>(endpoints_with_clients(cluster), cluster.token(), nodes, transport,
                                           std::move(events), cluster.runtime());
    for (const auto& [role, members] : cluster.roles())
      agents->add_role(role, members, cluster.service_addresses(role));
    return agents;
  };
}

}  // namespace ordeal::env
