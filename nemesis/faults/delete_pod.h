#pragma once
// DeletePod: the target's pod is deleted, as `kubectl delete pod` does it, and its controller makes another.
// The node is back when the fault is removed and the new pod runs. Only for Kubernetes pods.

#include "nemesis/faults/fault.h"

namespace ordeal {

class DeletePod : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kDeletePod; }
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
