#include "nemesis/faults/clock.h"

#include "nemesis/faults/targets.h"

namespace ordeal {

std::vector<Figure> Clock::figures() const {
  const std::int64_t year = seconds(365LL * 24 * 3600).ns();
  return {{"by", true, {"jump-forward", "jump-back", "strobe"}, 1'000, year},
          {"ppm", false, {"fast", "slow"}, 1, 900'000},
          {"period", true, {"strobe"}, milliseconds(1).ns(), seconds(60).ns()}};
}

Status Clock::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, shapes());
}

Result<FaultSpec> Clock::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, shapes(), rng);
  if (!nodes.ok()) return nodes.error();
  const Duration by = figure_or(request.figures, "by", seconds(30));
  const std::int64_t ppm = figure_or(request.figures, "ppm", std::int64_t{20'000});
  ClockFault fault;
  fault.nodes = std::move(nodes).value();
  if (request.shape == "jump-forward" || request.shape == "strobe") fault.wall_jump = by;
  if (request.shape == "jump-back") fault.wall_jump = Duration(-by.ns());
  if (request.shape == "fast") fault.rate_ppm = ppm;
  if (request.shape == "slow") fault.rate_ppm = -ppm;
  if (request.shape == "freeze") fault.rate_ppm = -1'000'000;
  if (request.shape == "strobe") fault.strobe = figure_or(request.figures, "period", milliseconds(250));
  return FaultSpec(std::move(fault));
}

}  // namespace ordeal
