#include "nemesis/faults/cpu.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

std::vector<Figure> Cpu::figures() const {
  return {share_figure({""})};
}

Status Cpu::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, {});
}

Result<FaultSpec> Cpu::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, {}, rng);
  if (!nodes.ok()) return nodes.error();
  return FaultSpec(CpuFault{std::move(nodes).value(), percent_or(request.figures, 10)});
}

}  // namespace ordeal
