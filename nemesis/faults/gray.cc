#include "nemesis/faults/gray.h"

#include "nemesis/faults/targets.h"

#include <algorithm>

namespace ordeal {
namespace {

std::vector<Cut> links_to_peers(const std::vector<NodeId>& nodes, const ClusterView& cluster,
                                bool both_ways) {
  std::vector<Cut> links;
  for (const NodeId node : nodes) {
    for (const NodeId peer : without(cluster.nodes, {node})) {
      links.push_back({node, peer});
      if (both_ways) links.push_back({peer, node});
    }
  }
  std::sort(links.begin(), links.end());
  links.erase(std::unique(links.begin(), links.end()), links.end());
  return links;
}

}  // namespace

std::vector<Figure> Gray::figures() const {
  return {{"delay", true, {"slow-peers", "slow-sync"}, microseconds(1).ns(), seconds(60).ns()},
          share_figure({"one-way-loss", "slow-cpu", "flaky-requests"})};
}

Status Gray::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, shapes());
}

Result<FaultSpec> Gray::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto chosen = choose_nodes(request, cluster, shapes(), rng);
  if (!chosen.ok()) return chosen.error();
  const std::vector<NodeId> nodes = std::move(chosen).value();
  const auto percent = [&](double usual) { return percent_or(request.figures, usual); };
  if (request.shape == "slow-cpu") return FaultSpec(CpuFault{nodes, percent(10)});
  if (request.shape == "flaky-requests") return FaultSpec(RequestFault{nodes, percent(30)});
  if (request.shape == "slow-sync") {
    DiskFault slow;
    slow.nodes = nodes;
    slow.delay = figure_or(request.figures, "delay", milliseconds(300));
    return FaultSpec(std::move(slow));
  }
  PacketFault fault;
  fault.links = links_to_peers(nodes, cluster, request.shape == "large-packets");
  if (request.shape == "slow-peers") fault.delay = figure_or(request.figures, "delay", milliseconds(200));
  if (request.shape == "one-way-loss") fault.loss = percent(50);
  if (request.shape == "large-packets") fault.size_max = 600;
  return FaultSpec(std::move(fault));
}

}  // namespace ordeal
