#pragma once
// The table of fault kinds: what plans, environments, the simulator and reports need to know about each kind
// and each of its shapes. Code outside this folder asks for the trait that it depends on. It compares a
// FaultKind or a FaultShape only where it is about that one. It never compares names, because a misspelt name
// compiles. The layering test enforces that.
//
// A kind without a row does not compile, and neither does a row that omits a trait.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace ordeal {

/// In the order of `ordeal list faults`.
enum class FaultKind : std::uint8_t {
  kPartition,
  kKill,
  kPause,
  kPower,
  kClock,
  kPackets,
  kDisk,
  kCpu,
  kGray,
  kTransfer,
  kMembers,
  kShutdown,
  kMemory,
  kDeletePod,
  kRequest,
  kDns,
  kRollout,
  kEvict,
  kScale,
  kUpgrade,
  kUnknown,  ///< any other name, such as one in another tool's history; must stay last
};
inline constexpr auto kFaultKindCount = static_cast<std::size_t>(FaultKind::kUnknown);

/// The shapes of all kinds.
enum class FaultShape : std::uint8_t {
  kNone,  ///< a fault without a shape, or with one that the table does not list
  kPartitionIsolateOne,
  kPartitionHalves,
  kPartitionMajorityRing,
  kPartitionBridge,
  kPartitionOneWay,
  kPartitionRandom,
  kPartitionInbound,
  kPartitionOutbound,
  kPowerTorn,
  kPowerStrict,
  kClockJumpForward,
  kClockJumpBack,
  kClockFast,
  kClockSlow,
  kClockFreeze,
  kClockStrobe,
  kPacketsDelay,
  kPacketsLoss,
  kPacketsDuplicate,
  kPacketsReorder,
  kPacketsThrottle,
  kPacketsClog,
  kPacketsCorrupt,
  kDiskSlow,
  kDiskFull,
  kDiskSyncError,
  kDiskLie,
  kDiskUnreadable,
  kDiskFlipBit,
  kDiskTruncate,
  kDiskRestore,
  kDiskDelete,
  kDiskError,
  kDiskShortWrite,
  kDiskReadError,
  kGraySlowPeers,
  kGrayOneWayLoss,
  kGrayLargePackets,
  kGraySlowSync,
  kGraySlowCpu,
  kGrayFlakyRequests,
  kMembersRemove,
  kMembersDemote,
  kMembersAdd,
  kMembersReplace,
  kRequestLoseReply,
  kRequestStatus,
  kRequestDelay,
  kRequestRepeat,
  kRequestHold,
  kDnsFail,
  kDnsNotFound,
  kDnsTimeout,
  kDnsDelay,
};

/// Where a shape can be injected. A real environment may still lack what it needs (fault_support.h).
enum class FaultRuns : std::uint8_t { kEverywhere, kInSimulator, kOnRealNodes, kOnPods, kNowhere };

/// Whether random faults pick a shape. They pick all that a correct system must survive, which leaves out
/// damaged files and repeated requests.
enum class FaultDraw : std::uint8_t { kRandom, kOnRequest };

/// What a shape does to the target's process.
enum class FaultEffect : std::uint8_t {
  kKeepsRunning,
  kMayCrash,  ///< it may exit and restart, or lose data as a restart does
  kPauses,
  kStops,  ///< it is ended, and restarted later
};

/// The protocol feature that a kind uses.
enum class FaultNeeds : std::uint8_t { kNothing, kLeadershipTransfer, kMembershipChange };

/// The default of every trait. It is not constexpr and the table is, so a row that uses it is an error.
template <class Trait>
Trait trait_is_missing();

struct ShapeTraits {
  FaultShape id = trait_is_missing<FaultShape>();
  std::string_view name = trait_is_missing<std::string_view>();
  FaultRuns runs = trait_is_missing<FaultRuns>();
  FaultDraw draw = trait_is_missing<FaultDraw>();
  FaultEffect effect = trait_is_missing<FaultEffect>();
  /// Completes "n1 was ..." in a report's headline. Empty: the headline does not describe the node this way.
  std::string_view state = trait_is_missing<std::string_view>();

  [[nodiscard]] bool is_simulated() const {
    return runs == FaultRuns::kEverywhere || runs == FaultRuns::kInSimulator;
  }
  [[nodiscard]] bool is_for_real_nodes() const {
    return runs == FaultRuns::kEverywhere || runs == FaultRuns::kOnRealNodes || runs == FaultRuns::kOnPods;
  }
  /// The node answers nothing while the fault is active.
  [[nodiscard]] bool takes_node_down() const {
    return effect == FaultEffect::kPauses || effect == FaultEffect::kStops;
  }
  [[nodiscard]] bool may_restart_node() const {
    return effect == FaultEffect::kMayCrash || effect == FaultEffect::kStops;
  }
};

struct FaultTraits {
  FaultKind kind = trait_is_missing<FaultKind>();
  /// As in plans and histories.
  std::string_view name = trait_is_missing<std::string_view>();
  /// Never empty. If a kind needs no shape, the first has an empty name.
  std::span<const ShapeTraits> shapes = trait_is_missing<std::span<const ShapeTraits>>();
  FaultNeeds needs = trait_is_missing<FaultNeeds>();
  /// Real nodes must be started with libordeal_shim.so.
  bool needs_shim = trait_is_missing<bool>();
  /// It stays active until it is healed. Otherwise it is over as soon as it has happened.
  bool lasts = trait_is_missing<bool>();
  /// The history records it as pairs of nodes that cannot reach each other.
  bool cuts_links = trait_is_missing<bool>();
  /// A plan with this kind expects `disk_full` errors, so they are not blamed on the machine.
  bool may_fill_disk = trait_is_missing<bool>();
  /// The node loses what it has written and not synced.
  bool loses_unsynced = trait_is_missing<bool>();
  /// If clients suffer from it while every health check passes, the report calls that a gray failure.
  bool can_be_gray = trait_is_missing<bool>();
  /// Completes "meanwhile n1 ..." when a lock server is back from it. Empty: it is not named as a cause.
  std::string_view after_restart = trait_is_missing<std::string_view>();

  [[nodiscard]] bool is_only_for_pods() const { return shapes.front().runs == FaultRuns::kOnPods; }
  /// It is one of the platform's own actions (change.h).
  [[nodiscard]] bool is_change() const { return FaultKind::kRollout <= kind && kind <= FaultKind::kUpgrade; }
  /// Systems could declare a fault of this name before it was built in. A change is theirs if they do. Any
  /// other is theirs unless it has a shape.
  [[nodiscard]] bool shares_its_name() const {
    return kind == FaultKind::kRequest || kind == FaultKind::kDns || is_change();
  }
  /// Null if the kind has no such shape. An empty name finds the first.
  [[nodiscard]] const ShapeTraits* find_shape(std::string_view shape_name) const;
  /// Falls back to the first shape, because partitions of clients and other tools' histories have shapes
  /// that the table does not list.
  [[nodiscard]] const ShapeTraits& shape(std::string_view shape_name) const;
};

/// Every row except that of kUnknown, in the order of FaultKind.
[[nodiscard]] std::span<const FaultTraits> fault_table();
[[nodiscard]] const FaultTraits& fault_traits(FaultKind kind);
/// The row of kUnknown if no kind has this name.
[[nodiscard]] const FaultTraits& fault_traits(std::string_view name);
[[nodiscard]] FaultShape shape_named(std::string_view kind, std::string_view shape);

}  // namespace ordeal
