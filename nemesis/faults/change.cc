#include "nemesis/faults/change.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

std::vector<Figure> Change::figures() const {
  constexpr std::int64_t kReplicasMax = 100;
  if (kind_ != FaultKind::kScale) return {};
  return {{"replicas", false, {""}, 1, kReplicasMax}};
}

Status Change::check(const FaultRequest& request, std::uint32_t nodes) const {
  if (!request.next.chart.empty() && !request.next.manifests.empty())
    return invalid_argument("an upgrade takes `chart` or `manifests`, but not both");
  return check_node_fault(request, nodes, {});
}

Result<FaultSpec> Change::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  ChangeFault fault{action_, cluster.nodes,
                    static_cast<std::uint32_t>(figure_or(request.figures, "replicas", 0)), request.next};
  if (kind_ == FaultKind::kUpgrade) return FaultSpec(std::move(fault));
  auto nodes = choose_nodes(request, cluster, {}, rng);
  if (!nodes.ok()) return nodes.error();
  fault.nodes = *std::move(nodes);
  return FaultSpec(std::move(fault));
}

}  // namespace ordeal
