#include "controller/env/faults/agent_injector.h"

#include "controller/env/beside.h"
#include "controller/env/faults/agents.h"

#include <utility>

namespace ordeal::env {

FaultInjectorFactory agent_injector(Cluster& cluster, NodeApi nodes) {
  return [&cluster, nodes](Transport& transport, FaultInjector::Events events) {
    return std::make_unique<Agents>(endpoints_with_clients(cluster), cluster.token(), nodes, transport,
                                    std::move(events), cluster.runtime());
  };
}

}  // namespace ordeal::env
