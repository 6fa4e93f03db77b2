#include "nemesis/faults/packets.h"

#include "nemesis/faults/remote_fault.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal {
namespace {

/// "n1>n2,n3>n1".
bool names_links(std::string_view target) {
  return target.find('>') != std::string_view::npos;
}

Result<std::vector<Cut>> parse_links(std::string_view target, std::uint32_t nodes) {
  std::set<Cut> links;
  for (std::size_t begin = 0; begin <= target.size();) {
    const std::size_t end = std::min(target.find(',', begin), target.size());
    const std::string_view pair = target.substr(begin, end - begin);
    const std::size_t arrow = std::min(pair.find('>'), pair.size());
    const Cut link{parse_node_name(pair.substr(0, arrow)),
                   parse_node_name(pair.substr(std::min(arrow + 1, pair.size())))};
    if (link.from == kNoNode || link.to == kNoNode || link.from == link.to)
      return invalid_argument(
          fmt::format("target '{}' contains '{}', which is not a link such as n1>n2", target, pair));
    if (std::max(link.from, link.to).value() > nodes)
      return invalid_argument(
          fmt::format("target '{}' contains {}, but the nodes are n1 to n{}", target, pair, nodes));
    links.insert(link);
    begin = end + 1;
  }
  return std::vector(links.begin(), links.end());
}

/// What the shape does to a link.
PacketFault weather(const FaultRequest& request) {
  PacketFault fault;
  const Figures& figures = request.figures;
  if (request.shape == "delay") {
    const bool given = figures.contains("delay");
    fault.delay = figure_or(figures, "delay", milliseconds(50));
    fault.jitter = figure_or(figures, "jitter", given ? Duration() : milliseconds(200));
  }
  fault.message_kinds = request.messages.kinds;
  const int usual_percent = fault.message_kinds.empty() ? 30 : 100;
  if (request.shape == "loss") fault.loss = percent_or(figures, usual_percent);
  if (request.shape == "duplicate") fault.duplicates = percent_or(figures, usual_percent);
  if (request.shape == "corrupt") fault.corrupt = percent_or(figures, 10);
  if (request.shape == "reorder") {
    fault.jitter = figure_or(figures, "jitter", milliseconds(100));
    fault.overtaking = true;
  }
  if (request.shape == "throttle")
    fault.bytes_per_second = static_cast<std::uint64_t>(figure_or(figures, "rate", 20'000));
  fault.clogged = request.shape == "clog";
  fault.sample = static_cast<std::uint32_t>(figure_or(figures, "sample", std::int64_t{0}));
  return fault;
}

}  // namespace

std::vector<Cut> links_to_peers(const std::vector<NodeId>& nodes, const ClusterView& cluster,
                                bool both_ways) {
  std::set<Cut> links;
  for (const NodeId node : nodes) {
    for (const NodeId peer : without(cluster.nodes, {node})) {
      links.insert({node, peer});
      if (both_ways) links.insert({peer, node});
    }
  }
  return {links.begin(), links.end()};
}

std::vector<Figure> Packets::figures() const {
  const std::int64_t longest = seconds(60).ns();
  return {{"delay", true, {"delay"}, microseconds(1).ns(), longest},
          {"jitter", true, {"delay", "reorder"}, microseconds(1).ns(), longest},
          share_figure({"loss", "duplicate", "corrupt"}),
          {"rate", false, {"throttle"}, 1'000, 4'000'000'000},
          {"sample", false, {"delay", "loss", "duplicate", "reorder", "corrupt"}, 100, 100'000}};
}

Status Packets::check(const FaultRequest& request, std::uint32_t nodes) const {
  if (!request.to.empty() || !names_links(request.target)) return check_node_fault(request, nodes, shapes());
  if (Status shape = check_node_fault({request.fault, request.shape, "one"}, nodes, shapes()); !shape.ok())
    return shape;
  const auto links = parse_links(request.target, nodes);
  return links.ok() ? Status() : links.error();
}

Result<FaultSpec> Packets::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  const auto size = static_cast<std::uint32_t>(cluster.nodes.size());
  if (Status status = check(request, size); !status.ok()) return status.error();
  PacketFault fault = weather(request);
  if (!request.to.empty()) {
    auto remote = choose_remote_fault(request, cluster, shapes(), rng);
    if (!remote.ok()) return remote.error();
    remote->packets = std::move(fault);
    return FaultSpec(*std::move(remote));
  }
  if (names_links(request.target)) {
    fault.links = *parse_links(request.target, size);
  } else {
    auto nodes = choose_nodes(request, cluster, shapes(), rng);
    if (!nodes.ok()) return nodes.error();
    fault.links = links_to_peers(*nodes, cluster, /*both_ways=*/true);
  }
  return FaultSpec(std::move(fault));
}

}  // namespace ordeal
