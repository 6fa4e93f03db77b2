#include "nemesis/faults/shutdown.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

Status Shutdown::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, {});
}

Result<FaultSpec> Shutdown::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, {}, rng);
  if (!nodes.ok()) return nodes.error();
  return FaultSpec(KillFault{std::move(nodes).value(), /*clean=*/true});
}

}  // namespace ordeal
