#include "nemesis/faults/power.h"

#include "nemesis/faults/targets.h"

namespace ordeal {
namespace {

/// The shape may be left out.
std::vector<std::string_view> shapes_for(const FaultRequest& request) {
  return request.shape.empty() ? std::vector<std::string_view>() : Power().shapes();
}

}  // namespace

Status Power::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, shapes_for(request));
}

Result<FaultSpec> Power::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, shapes_for(request), rng);
  if (!nodes.ok()) return nodes.error();
  PowerFault fault{std::move(nodes).value(), find_power_shape(request.shape).value_or(PowerShape::kPlain)};
  if (fault.shape == PowerShape::kTorn) fault.seed = static_cast<std::uint32_t>(rng.next());
  return FaultSpec(std::move(fault));
}

}  // namespace ordeal
