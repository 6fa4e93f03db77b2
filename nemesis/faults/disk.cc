#include "nemesis/faults/disk.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

std::vector<Figure> Disk::figures() const {
  return {{"delay", true, {"slow"}, microseconds(1).ns(), seconds(60).ns()}};
}

Status Disk::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, shapes());
}

Result<FaultSpec> Disk::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, shapes(), rng);
  if (!nodes.ok()) return nodes.error();
  DiskFault fault;
  fault.nodes = std::move(nodes).value();
  if (request.shape == "slow") fault.delay = figure_or(request.figures, "delay", milliseconds(300));
  fault.full = request.shape == "full";
  fault.failing_sync = request.shape == "sync-error";
  fault.lies = request.shape == "lie";
  fault.unreadable = request.shape == "unreadable";
  fault.flipped_bit = request.shape == "flip-bit";
  return FaultSpec(std::move(fault));
}

}  // namespace ordeal
