#pragma once
// Packets: links of the target misbehave without being cut. The target is nodes, then all their links are
// struck in both directions, or directed pairs such as "n1>n2,n3>n1".
//
//   delay       50 to 250 ms late; with `delay` just so late, and up to `jitter` more
//   loss        30 % are lost, or `share`
//   duplicate   30 % arrive twice, or `share`
//   reorder     up to 100 ms late (`jitter`), and overtaking each other
//   throttle    20,000 bytes a second for each link (`rate`), one message after the other
//   clog        stuck, until the fault is over: then all arrive at once, and none is lost
//   corrupt     10 % have a bit flipped (`share`), which the receiver's checksum finds: they are lost

#include "nemesis/faults/fault.h"

namespace ordeal {

/// The links from these nodes to all others, sorted. With `both_ways`, also those back.
[[nodiscard]] std::vector<Cut> links_to_peers(const std::vector<NodeId>& nodes, const ClusterView& cluster,
                                              bool both_ways);

class Packets : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kPackets; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
