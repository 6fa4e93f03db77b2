#pragma once
// Gray failures: the health check stays green while peers or clients suffer. Each is one of the other faults,
// so chosen that whoever looks at the node alone sees nothing.
//
//   slow-peers      what the target sends to its peers is 200 ms late; its clients are answered at once
//   one-way-loss    half of what it sends to its peers is lost, nothing of what they send to it
//   large-packets   packets of more than 600 bytes between it and its peers vanish, small ones pass
//   slow-sync       each sync of its disk takes up to 300 ms
//   slow-cpu        its program gets 10 % of one processor
//   flaky-requests  30 % of its clients' requests get a TCP reset
//
// The last two are for real nodes alone.

#include "nemesis/faults/fault.h"

namespace ordeal {

class Gray : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kGray; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
