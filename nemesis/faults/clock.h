#pragma once
// Clock: the clocks of the target go wrong.
//
//   jump-forward   the wall clock is 30 s ahead, or `by`
//   jump-back      the wall clock is 30 s behind, or `by`
//   fast, slow     both clocks run 2 % too fast or too slow, or `ppm` parts of a million
//   freeze         both clocks stand still
//   strobe         the wall clock is 30 s ahead (`by`) and right again, in turns of 250 ms (`period`); real
//   nodes only

#include "nemesis/faults/fault.h"

namespace ordeal {

class Clock : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kClock; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
