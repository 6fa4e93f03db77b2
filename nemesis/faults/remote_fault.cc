#include "nemesis/faults/remote_fault.h"

#include "common/remote.h"
#include "nemesis/faults/client.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

/// The node that `to` names, as in n2:6379. kNoNode: it names something else.
NodeId node_at(std::string_view to) {
  const Result<Remote> remote = parse_remote(to);
  return remote.ok() && remote->kind == Remote::Kind::kHost ? parse_node_name(remote->name) : kNoNode;
}

}  // namespace

Status check_to_and_reject(const FaultRequest& request, std::uint32_t nodes) {
  const FaultKind kind = fault_traits(request.fault).kind;
  if (request.hosts && (kind != FaultKind::kPartition || targets_clients(request.target)))
    return invalid_argument("only a partition of nodes takes `hosts`");
  if (request.to.empty() && !request.reject) return {};
  if (request.reject && kind != FaultKind::kPartition)
    return invalid_argument("only a partition takes `reject`");
  if (kind != FaultKind::kPartition && kind != FaultKind::kPackets && kind != FaultKind::kRequest)
    return invalid_argument("only partition, packets and request take `to`");
  if (targets_clients(request.target))
    return invalid_argument(
        fmt::format("the target {} takes neither `to` nor `reject`. To cut nodes off from the clients, "
                    "target the nodes and write `to: clients`",
                    request.target));
  if (request.to.empty()) return {};
  if (const Result<Remote> remote = parse_remote(request.to); !remote.ok())
    return invalid_argument("to " + remote.error().message);
  if (kind == FaultKind::kPartition && !request.shape.empty())
    return invalid_argument("a partition with `to` takes no shape. Choose its nodes with `target`");
  if (request.figures.contains("sample"))
    return invalid_argument("`sample` measures only links between nodes. Remove it or `to`");
  const NodeId node = node_at(request.to);
  if (node.value() > nodes)
    return invalid_argument(fmt::format("to is {}, but the nodes are n1 to n{}", request.to, nodes));
  if (node != kNoNode && (nodes == 1 || request.target == node_name(node)))
    return invalid_argument(
        fmt::format("to is {}, which is the target itself. Target other nodes", request.to));
  return {};
}

Result<RemoteFault> choose_remote_fault(const FaultRequest& request, ClusterView cluster,
                                        const std::vector<std::string_view>& shapes, Rng& rng) {
  // A node reaches itself over loopback, so it is not a candidate.
  if (const NodeId node = node_at(request.to); node != kNoNode) cluster.down.push_back(node);
  auto nodes = choose_nodes(request, cluster, shapes, rng);
  if (!nodes.ok()) return nodes.error();
  return RemoteFault{*std::move(nodes), request.to, request.reject};
}

std::string kind_and_remote(const FaultRequest& request) {
  return request.fault + (request.to.empty() ? "" : " to " + request.to) +
         (request.reject ? " with reject" : "");
}

}  // namespace ordeal
