#include "nemesis/faults/node_fault.h"

#include "nemesis/faults/packets.h"
#include "nemesis/faults/targets.h"

namespace ordeal {
namespace {

FaultSpec cut_power(std::vector<NodeId> nodes, const FaultRequest& request, const ClusterView&, Rng& rng) {
  PowerFault fault{std::move(nodes), find_power_shape(request.shape).value_or(PowerShape::kPlain)};
  if (fault.shape != PowerShape::kPlain) fault.seed = static_cast<std::uint32_t>(rng.next());
  return fault;
}

FaultSpec limit_memory(std::vector<NodeId> nodes, const FaultRequest& request, const ClusterView&, Rng&) {
  const auto headroom_mib =
      static_cast<std::uint64_t>(figure_or(request.figures, "headroom", std::int64_t{0}));
  return MemoryFault{std::move(nodes), headroom_mib << 20U};
}

FaultSpec skew_clocks(std::vector<NodeId> nodes, const FaultRequest& request, const ClusterView&, Rng&) {
  const Duration by = figure_or(request.figures, "by", seconds(30));
  const std::int64_t ppm = figure_or(request.figures, "ppm", std::int64_t{20'000});
  ClockFault fault;
  fault.nodes = std::move(nodes);
  if (request.shape == "jump-forward" || request.shape == "strobe") fault.wall_jump = by;
  if (request.shape == "jump-back") fault.wall_jump = Duration(-by.ns());
  if (request.shape == "fast") fault.rate_ppm = ppm;
  if (request.shape == "slow") fault.rate_ppm = -ppm;
  if (request.shape == "freeze") fault.rate_ppm = -1'000'000;
  if (request.shape == "strobe") fault.strobe = figure_or(request.figures, "period", milliseconds(250));
  return fault;
}

FaultSpec make_gray(std::vector<NodeId> nodes, const FaultRequest& request, const ClusterView& cluster,
                    Rng&) {
  const auto percent = [&](double usual) { return percent_or(request.figures, usual); };
  if (request.shape == "slow-cpu") return CpuFault{std::move(nodes), percent(10)};
  if (request.shape == "flaky-requests") return RequestFault{std::move(nodes), percent(30)};
  if (request.shape == "slow-sync") {
    DiskFault slow;
    slow.nodes = std::move(nodes);
    slow.delay = figure_or(request.figures, "delay", milliseconds(300));
    return slow;
  }
  PacketFault fault;
  fault.links = links_to_peers(nodes, cluster, request.shape == "large-packets");
  if (request.shape == "slow-peers") fault.delay = figure_or(request.figures, "delay", milliseconds(200));
  if (request.shape == "one-way-loss") fault.loss = percent(50);
  if (request.shape == "large-packets") fault.size_max = 600;
  return fault;
}

}  // namespace

std::vector<std::string_view> NodeFault::shapes_for(const FaultRequest& request) const {
  return request.shape.empty() && fault_traits(kind_).shapes.front().name.empty()
             ? std::vector<std::string_view>()
             : shapes();
}

Status NodeFault::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, shapes_for(request));
}

Result<FaultSpec> NodeFault::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, shapes_for(request), rng);
  if (!nodes.ok()) return nodes.error();
  return strike_(*std::move(nodes), request, cluster, rng);
}

NodeFault kill_policy() {
  return {FaultKind::kKill, [](auto nodes, auto&...) -> FaultSpec { return KillFault{std::move(nodes)}; }};
}

NodeFault shutdown_policy() {
  return {FaultKind::kShutdown, [](auto nodes, auto&...) -> FaultSpec {
            return KillFault{std::move(nodes), /*clean=*/true};
          }};
}

NodeFault delete_pod_policy() {
  return {FaultKind::kDeletePod, [](auto nodes, auto&...) -> FaultSpec {
            return KillFault{.nodes = std::move(nodes), .deletes_pod = true};
          }};
}

NodeFault pause_policy() {
  return {FaultKind::kPause, [](auto nodes, auto&...) -> FaultSpec { return PauseFault{std::move(nodes)}; }};
}

NodeFault power_policy() {
  return {FaultKind::kPower, cut_power};
}

NodeFault cpu_policy() {
  const auto throttle = [](auto nodes, const FaultRequest& request, auto&...) -> FaultSpec {
    return CpuFault{std::move(nodes), percent_or(request.figures, 10)};
  };
  return {FaultKind::kCpu, throttle, {share_figure({""})}};
}

NodeFault memory_policy() {
  return {FaultKind::kMemory, limit_memory, {{"headroom", false, {""}, 0, 1'000'000}}};
}

NodeFault clock_policy() {
  const std::int64_t year = seconds(365LL * 24 * 3600).ns();
  return {FaultKind::kClock,
          skew_clocks,
          {{"by", true, {"jump-forward", "jump-back", "strobe"}, 1'000, year},
           {"ppm", false, {"fast", "slow"}, 1, 900'000},
           {"period", true, {"strobe"}, milliseconds(1).ns(), seconds(60).ns()}}};
}

NodeFault gray_policy() {
  return {FaultKind::kGray,
          make_gray,
          {{"delay", true, {"slow-peers", "slow-sync"}, microseconds(1).ns(), seconds(60).ns()},
           share_figure({"one-way-loss", "slow-cpu", "flaky-requests"})}};
}

}  // namespace ordeal
