#include "nemesis/faults/delete_pod.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

Status DeletePod::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, {});
}

Result<FaultSpec> DeletePod::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, {}, rng);
  if (!nodes.ok()) return nodes.error();
  return FaultSpec(KillFault{.nodes = std::move(nodes).value(), .deletes_pod = true});
}

}  // namespace ordeal
