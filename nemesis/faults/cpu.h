#pragma once
// Cpu: the target limps. Its program gets 10 % of one processor, or `share`, and stands still for the rest of
// each tenth of a second. Real nodes only.

#include "nemesis/faults/fault.h"

namespace ordeal {

class Cpu : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kCpu; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
