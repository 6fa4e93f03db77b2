#pragma once
// The policy of `partition`, `packets` and `request` with `to`. The fault is then between the target's nodes
// and a dependency or the clients (common/remote.h), and the links between nodes stay as they are.

#include "nemesis/faults/fault.h"

namespace ordeal {

/// As a host, this is the API server of Kubernetes.
inline constexpr std::string_view kApiServer = "api-server";

/// Whether the request's kind, target and shape take its `to` and `reject`. One with neither passes.
[[nodiscard]] Status check_to_and_reject(const FaultRequest& request, std::uint32_t nodes);

/// `shapes`: those that the kind takes together with `to`. Errors: those of Fault::choose.
[[nodiscard]] Result<RemoteFault> choose_remote_fault(const FaultRequest& request, ClusterView cluster,
                                                      const std::vector<std::string_view>& shapes, Rng& rng);

/// "partition", "partition with reject", "packets to redis:6379".
[[nodiscard]] std::string kind_and_remote(const FaultRequest& request);

}  // namespace ordeal
