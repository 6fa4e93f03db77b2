#pragma once
// The policies that take any target, and differ only in what they do to its nodes.

#include "nemesis/faults/fault.h"

namespace ordeal {

class NodeFault : public Fault {
 public:
  /// What the request does to the nodes that were chosen.
  using Strike = FaultSpec (*)(std::vector<NodeId> nodes, const FaultRequest& request,
                               const ClusterView& cluster, Rng& rng);

  NodeFault(FaultKind kind, Strike strike, std::vector<Figure> figures = {})
      : kind_(kind), strike_(strike), figures_(std::move(figures)) {}

  [[nodiscard]] FaultKind kind() const override { return kind_; }
  [[nodiscard]] std::vector<Figure> figures() const override { return figures_; }
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;

 private:
  /// None if the request names no shape and its kind needs none.
  [[nodiscard]] std::vector<std::string_view> shapes_for(const FaultRequest& request) const;

  FaultKind kind_;
  Strike strike_;
  std::vector<Figure> figures_;
};

/// The replicas of the target get SIGKILL and stay down until the fault is removed. Any number may be struck,
/// a majority or all at once too: that is how recovery is tested.
[[nodiscard]] NodeFault kill_policy();

/// A clean stop. The target gets SIGTERM, and SIGKILL only if it does not obey; it starts again when the
/// fault is removed. A simulated node has nothing to close, so there it is a kill.
[[nodiscard]] NodeFault shutdown_policy();

/// The target's pod is deleted, as `kubectl delete pod` does it, and its controller makes another. The node
/// is back when the fault is removed and the new pod runs. Only for Kubernetes pods.
[[nodiscard]] NodeFault delete_pod_policy();

/// The replicas of the target get SIGSTOP, all threads, until the fault is removed. A paused leader does not
/// know that it was deposed when it goes on, and its timers fire late: what leases and stale reads are tested
/// with.
[[nodiscard]] NodeFault pause_policy();

/// The machines under the target lose power. Unlike a killed process they lose what was not synced, as a
/// suffix of what was written; a protocol that acknowledges before its disk does is found out. On real nodes,
/// the shapes of common/power_shape.h choose what survives.
[[nodiscard]] NodeFault power_policy();

/// The target limps. Its program gets 10 % of one processor, or `share`, and stands still for the rest of
/// each tenth of a second. Real nodes only.
[[nodiscard]] NodeFault cpu_policy();

/// The target may keep what it has allocated and take `headroom` MiB more (none by default). Beyond that its
/// allocations fail. Real nodes only.
[[nodiscard]] NodeFault memory_policy();

/// The clocks of the target go wrong.
///
///   jump-forward   the wall clock is 30 s ahead, or `by`
///   jump-back      the wall clock is 30 s behind, or `by`
///   fast, slow     both clocks run 2 % too fast or too slow, or `ppm` parts of a million
///   freeze         both clocks stand still
///   strobe         the wall clock is 30 s ahead (`by`) and right again, in turns of 250 ms (`period`); real
///                  nodes only
[[nodiscard]] NodeFault clock_policy();

/// Gray failures: the health check stays green while peers or clients suffer. Each is one of the other
/// faults, so chosen that whoever looks at the node alone sees nothing.
///
///   slow-peers      what the target sends to its peers is 200 ms late; its clients are answered at once
///   one-way-loss    half of what it sends to its peers is lost, nothing of what they send to it
///   large-packets   packets of more than 600 bytes between it and its peers vanish, small ones pass
///   slow-sync       each sync of its disk takes up to 300 ms
///   slow-cpu        its program gets 10 % of one processor
///   flaky-requests  30 % of its clients' requests get a TCP reset
///
/// The last two are for real nodes alone.
[[nodiscard]] NodeFault gray_policy();

}  // namespace ordeal
