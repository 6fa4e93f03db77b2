#include "nemesis/faults/command.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

Status check_command_fault(const FaultRequest& request, std::uint32_t nodes) {
  const Status figures = check_figures(request.figures, {}, request.fault, request.shape);
  return figures.ok() ? check_node_fault(request, nodes, {}) : figures;
}

Result<FaultSpec> choose_command_fault(const FaultRequest& request, const ClusterView& cluster, Rng& rng) {
  auto nodes = choose_nodes(request, cluster, {}, rng);
  if (!nodes.ok()) return nodes.error();
  return FaultSpec(CommandFault{request.fault, std::move(nodes).value()});
}

}  // namespace ordeal
