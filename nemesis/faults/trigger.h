#pragma once
// What a fault of a plan may wait for instead of a time: the n-th time that something happens to a node.

#include "common/node_event.h"
#include "common/result.h"
#include "common/time.h"
#include "nemesis/faults/fault.h"
#include "nemesis/faults/file_point.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal {

/// A send of a node. An empty member matches everything.
struct NetPoint {
  std::string peer;    ///< clients, peers, a node, a role or an address, with or without a port
  std::string begins;  ///< a pattern of its first bytes
  /// It is sent while the node has unsynced data in the trigger's files. The node's syncs are held instead.
  bool unsynced = false;

  friend bool operator==(const NetPoint&, const NetPoint&) = default;
};

struct FaultTrigger {
  NodeEventKind kind = NodeEventKind::kLeaderElected;
  /// Whose events count: leader, follower, candidate, learner, or names "n1,n3"; empty: everybody's.
  std::string node = {};
  std::uint32_t count = 1;              ///< which of these, counted from 1
  Duration after = {};                  ///< from that event to the fault
  std::optional<Duration> within = {};  ///< events later than this after the fault's `at` do not count
  bool skips = false;         ///< once the event has come, the plan's clock jumps to the end of `within`
  FilePoint point = {};       ///< of a file call
  NetPoint send = {};         ///< of a net call
  std::string own_name = {};  ///< of an event that the protocol names

  /// The plan's `when`.
  [[nodiscard]] std::string_view name() const { return own_name.empty() ? traits(kind).name : own_name; }
  [[nodiscard]] bool matches(const NodeEvent& event) const;
  /// Whether an event counts at this time, if the fault's `at` is `from`.
  [[nodiscard]] bool is_armed(Duration from, Duration elapsed) const {
    return elapsed >= from && (!within || elapsed <= from + *within);
  }
  /// How far the plan's clock jumps if the trigger fires at this time.
  [[nodiscard]] Duration time_skipped(Duration from, Duration elapsed) const {
    return skips && within && elapsed < from + *within ? from + *within - elapsed : Duration();
  }

  friend bool operator==(const FaultTrigger&, const FaultTrigger&) = default;
};

/// A trigger that waits for a held call just now.
struct ArmedCall {
  std::size_t number = 0;  ///< of its event among those of the plan, from 1
  FaultTrigger trigger;
  bool holds_all = false;  ///< its fault targets all nodes

  friend bool operator==(const ArmedCall&, const ArmedCall&) = default;
};

/// As the target of a fault with a trigger: the node to which it happened. Elsewhere in a round: the node of
/// the latest fault that had a single one.
inline constexpr std::string_view kThatNode = "that-node";
/// The request with `node` in the place of kThatNode.
[[nodiscard]] FaultRequest at_node(FaultRequest request, NodeId node);

/// Whether `node` of a trigger makes sense for its kind in a cluster of that size. The message says what is
/// allowed.
[[nodiscard]] Status check_trigger_node(const FaultTrigger& trigger, std::uint32_t nodes);
/// "leader-elected at n2, time 3": for notes.
[[nodiscard]] std::string describe(const FaultTrigger& trigger);

}  // namespace ordeal
