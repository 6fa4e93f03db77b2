#pragma once
// Disk: the disks under the target misbehave.
//
//   slow         a sync takes up to 300 ms, or `delay`
//   full         there is no room: writes of clients are refused
//   sync-error   the next sync fails, which ends the node
//   lie          a sync succeeds and makes nothing durable, so a power loss takes the data. No protocol that
//                counts on a majority of disks promises to survive that.
//   unreadable   a record of the log reads as an error: a node that needs it ends until the fault is over
//   flip-bit     the node is killed, a bit of its data is flipped, and it starts again. Real nodes only.

#include "nemesis/faults/fault.h"

namespace ordeal {

class Disk : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kDisk; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
