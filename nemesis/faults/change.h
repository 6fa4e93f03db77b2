#pragma once
// The planned changes of a release: rollout, evict, scale and upgrade. The platform carries them out by its
// own rules, so strategies, budgets, probes and hooks apply. Only for Kubernetes pods.

#include "nemesis/faults/fault.h"

namespace ordeal {

class Change : public Fault {
 public:
  Change(FaultKind kind, ChangeFault::Action action) : kind_(kind), action_(action) {}

  [[nodiscard]] FaultKind kind() const override { return kind_; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;

 private:
  FaultKind kind_;
  ChangeFault::Action action_;
};

}  // namespace ordeal
