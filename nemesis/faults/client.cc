#include "nemesis/faults/client.h"

#include "nemesis/faults/node_fault.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

std::optional<HolderStage> stage_of_target(std::string_view target) {
  if (target == "client") return HolderStage::kWriting;
  if (target == "client-holding") return HolderStage::kHolding;
  if (target == "client-acquiring") return HolderStage::kAcquiring;
  return std::nullopt;
}

Result<ClientFault> cut_client_off(ClientFault fault, std::string_view shape, std::uint32_t nodes) {
  if (shape.empty() || shape == "isolate-one") {
    fault.reaches = 0;
  } else if (shape == "halves") {
    fault.reaches = minority_size(nodes);
  } else if (shape == "bare-majority") {
    fault.reaches = majority_size(nodes);
  } else if (shape == "one-way") {
    fault.deaf = true;
  } else {
    return invalid_argument(fmt::format(
        "unknown shape '{}' for a client partition; allowed: isolate-one, halves, bare-majority, one-way",
        shape));
  }
  return fault;
}

/// As wrong as the same request makes the clock of a node.
Result<ClientFault> skew_client(ClientFault fault, FaultRequest request) {
  request.target = "n1";
  ClusterView one_node;
  one_node.nodes = {NodeId(1)};
  Rng unused(0);
  const auto spec = clock_policy().choose(request, one_node, unused);
  if (!spec.ok()) return spec.error();
  const auto& clock = std::get<ClockFault>(*spec);
  if (clock.strobe > Duration())
    return invalid_argument("a client's clock cannot strobe. Use a clock jump instead");
  fault.wall_jump = clock.wall_jump;
  fault.rate_ppm = clock.rate_ppm;
  return fault;
}

}  // namespace

bool targets_clients(std::string_view target) {
  return target == "clients" || stage_of_target(target).has_value();
}

Result<ClientFault> make_client_fault(const FaultRequest& request, std::uint32_t nodes) {
  ClientFault fault;
  fault.stage = stage_of_target(request.target);
  const FaultKind kind = fault_traits(request.fault).kind;
  if (kind == FaultKind::kPartition) return cut_client_off(fault, request.shape, nodes);
  if (kind != FaultKind::kPause && kind != FaultKind::kClock)
    return invalid_argument(
        fmt::format("{} cannot target clients. Only pause, clock and partition can", request.fault));
  if (!fault.stage)
    return invalid_argument(fmt::format(
        "{} targets one client at a time; allowed: client, client-holding, client-acquiring", request.fault));
  if (kind == FaultKind::kClock) return skew_client(fault, request);
  if (!request.shape.empty()) return invalid_argument("pause takes no shape");
  fault.paused = true;
  return fault;
}

}  // namespace ordeal
