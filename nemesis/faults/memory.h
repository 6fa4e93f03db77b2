#pragma once
// Memory: the target may keep what it has allocated and take `headroom` MiB more (none by default). Beyond
// that its allocations fail. Real nodes only.

#include "nemesis/faults/fault.h"

namespace ordeal {

class MemoryQuota : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kMemory; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
