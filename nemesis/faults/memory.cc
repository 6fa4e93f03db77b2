#include "nemesis/faults/memory.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

std::vector<Figure> MemoryQuota::figures() const {
  return {{"headroom", false, {""}, 0, 1'000'000}};
}

Status MemoryQuota::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, {});
}

Result<FaultSpec> MemoryQuota::choose(const FaultRequest& request, const ClusterView& cluster,
                                      Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, {}, rng);
  if (!nodes.ok()) return nodes.error();
  const auto headroom_mib =
      static_cast<std::uint64_t>(figure_or(request.figures, "headroom", std::int64_t{0}));
  return FaultSpec(MemoryFault{std::move(nodes).value(), headroom_mib << 20U});
}

}  // namespace ordeal
