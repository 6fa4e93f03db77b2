#pragma once
// Shutdown: a clean stop. The target gets SIGTERM, and SIGKILL only if it does not obey; it starts again when
// the fault is removed. A simulated node has nothing to close, so there it is a kill.

#include "nemesis/faults/fault.h"

namespace ordeal {

class Shutdown : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kShutdown; }
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
