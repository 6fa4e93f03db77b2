#include "nemesis/faults/traits.h"

#include <array>

namespace ordeal {
namespace {
// A namespace of its own keeps the short names out of the other sources of a unity file.
namespace rows {

using enum FaultShape;
using enum FaultRuns;
using enum FaultDraw;
using enum FaultEffect;
using enum FaultNeeds;

constexpr std::array kPartitionShapes{
    ShapeTraits{kPartitionIsolateOne, "isolate-one", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kPartitionHalves, "halves", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kPartitionMajorityRing, "majority-ring", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kPartitionBridge, "bridge", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kPartitionOneWay, "one-way", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kPartitionRandom, "random", kEverywhere, kRandom, kKeepsRunning, ""},
    // `one-way` already picks one of these two.
    ShapeTraits{kPartitionInbound, "inbound", kEverywhere, kOnRequest, kKeepsRunning, ""},
    ShapeTraits{kPartitionOutbound, "outbound", kEverywhere, kOnRequest, kKeepsRunning, ""},
};
constexpr std::array kKillShapes{
    ShapeTraits{kNone, "", kEverywhere, kRandom, kStops, "down"},
};
constexpr std::array kPauseShapes{
    ShapeTraits{kNone, "", kEverywhere, kRandom, kPauses, "paused"},
};
constexpr std::array kPowerShapes{
    ShapeTraits{kNone, "", kEverywhere, kRandom, kStops, "without power"},
    ShapeTraits{kPowerTorn, "torn", kOnRealNodes, kRandom, kStops, "without power"},
    ShapeTraits{kPowerStrict, "strict", kOnRealNodes, kRandom, kStops, "without power"},
};
constexpr std::array kClockShapes{
    ShapeTraits{kClockJumpForward, "jump-forward", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{kClockJumpBack, "jump-back", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{kClockFast, "fast", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{kClockSlow, "slow", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{kClockFreeze, "freeze", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{kClockStrobe, "strobe", kOnRealNodes, kRandom, kKeepsRunning, "on a skewed clock"},
};
constexpr std::array kPacketsShapes{
    ShapeTraits{kPacketsDelay, "delay", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{kPacketsLoss, "loss", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{kPacketsDuplicate, "duplicate", kEverywhere, kRandom, kKeepsRunning,
                "on an impaired network"},
    ShapeTraits{kPacketsReorder, "reorder", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{kPacketsThrottle, "throttle", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{kPacketsClog, "clog", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{kPacketsCorrupt, "corrupt", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
};
constexpr std::array kDiskShapes{
    ShapeTraits{kDiskSlow, "slow", kEverywhere, kRandom, kKeepsRunning, "on a faulty disk"},
    ShapeTraits{kDiskFull, "full", kEverywhere, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{kDiskSyncError, "sync-error", kEverywhere, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{kDiskLie, "lie", kInSimulator, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{kDiskUnreadable, "unreadable", kInSimulator, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{kDiskFlipBit, "flip-bit", kOnRealNodes, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{kDiskTruncate, "truncate", kEverywhere, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{kDiskRestore, "restore", kOnRealNodes, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{kDiskDelete, "delete", kEverywhere, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{kDiskError, "error", kOnRealNodes, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{kDiskShortWrite, "short-write", kOnRealNodes, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{kDiskReadError, "read-error", kOnRealNodes, kRandom, kMayCrash, "on a faulty disk"},
};
constexpr std::array kCpuShapes{
    ShapeTraits{kNone, "", kOnRealNodes, kRandom, kKeepsRunning, "CPU-throttled"},
};
constexpr std::array kGrayShapes{
    ShapeTraits{kGraySlowPeers, "slow-peers", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kGrayOneWayLoss, "one-way-loss", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kGrayLargePackets, "large-packets", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kGraySlowSync, "slow-sync", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{kGraySlowCpu, "slow-cpu", kOnRealNodes, kRandom, kKeepsRunning, ""},
    ShapeTraits{kGrayFlakyRequests, "flaky-requests", kOnRealNodes, kRandom, kKeepsRunning, ""},
};
constexpr std::array kTransferShapes{
    ShapeTraits{kNone, "", kEverywhere, kRandom, kKeepsRunning, ""},
};
constexpr std::array kMembersShapes{
    ShapeTraits{kMembersRemove, "remove", kEverywhere, kRandom, kKeepsRunning, "removed from the cluster"},
    ShapeTraits{kMembersDemote, "demote", kEverywhere, kRandom, kKeepsRunning, "non-voting"},
    ShapeTraits{kMembersAdd, "add", kOnRealNodes, kRandom, kKeepsRunning, ""},
    ShapeTraits{kMembersReplace, "replace", kOnRealNodes, kRandom, kKeepsRunning, ""},
};
constexpr std::array kShutdownShapes{
    ShapeTraits{kNone, "", kEverywhere, kRandom, kStops, "down"},
};
constexpr std::array kMemoryShapes{
    ShapeTraits{kNone, "", kOnRealNodes, kRandom, kMayCrash, "short of memory"},
};
constexpr std::array kDeletePodShapes{
    ShapeTraits{kNone, "", kOnPods, kRandom, kStops, "down"},
};
constexpr std::array kRequestShapes{
    ShapeTraits{kRequestLoseReply, "lose-reply", kOnRealNodes, kRandom, kKeepsRunning, "losing replies"},
    ShapeTraits{kRequestStatus, "status", kOnRealNodes, kRandom, kKeepsRunning, ""},
    ShapeTraits{kRequestDelay, "delay", kOnRealNodes, kRandom, kKeepsRunning, ""},
    ShapeTraits{kRequestRepeat, "repeat", kOnRealNodes, kOnRequest, kKeepsRunning, ""},
    ShapeTraits{kRequestHold, "hold", kOnRealNodes, kRandom, kKeepsRunning, ""},
};
constexpr std::array kDnsShapes{
    ShapeTraits{kDnsFail, "fail", kOnRealNodes, kRandom, kKeepsRunning, "unable to look up names"},
    ShapeTraits{kDnsNotFound, "not-found", kOnRealNodes, kRandom, kKeepsRunning, "unable to look up names"},
    ShapeTraits{kDnsTimeout, "timeout", kOnRealNodes, kRandom, kKeepsRunning, "unable to look up names"},
    ShapeTraits{kDnsDelay, "delay", kOnRealNodes, kRandom, kKeepsRunning, ""},
};
// A system's own fault may have the name of a change. So a change has the traits of an unknown kind.
constexpr std::array kChangeShapes{
    ShapeTraits{kNone, "", kOnPods, kRandom, kKeepsRunning, ""},
};
constexpr std::array kUnknownShapes{
    ShapeTraits{kNone, "", kNowhere, kOnRequest, kKeepsRunning, ""},
};

/// Of a kind that lasts, can be gray, and has no other trait.
constexpr FaultTraits plain_row(FaultKind kind, std::string_view name, std::span<const ShapeTraits> shapes) {
  return {
      .kind = kind,
      .name = name,
      .shapes = shapes,
      .needs = kNothing,
      .needs_shim = false,
      .lasts = true,
      .cuts_links = false,
      .may_fill_disk = false,
      .loses_unsynced = false,
      .can_be_gray = true,
      .after_restart = "",
  };
}

constexpr std::array kAll{
    FaultTraits{
        .kind = FaultKind::kPartition,
        .name = "partition",
        .shapes = kPartitionShapes,
        .needs = kNothing,
        .needs_shim = false,
        .lasts = true,
        .cuts_links = true,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = false,
        .after_restart = "",
    },
    FaultTraits{
        .kind = FaultKind::kKill,
        .name = "kill",
        .shapes = kKillShapes,
        .needs = kNothing,
        .needs_shim = false,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = true,
        .after_restart = "had restarted",
    },
    plain_row(FaultKind::kPause, "pause", kPauseShapes),
    FaultTraits{
        .kind = FaultKind::kPower,
        .name = "power",
        .shapes = kPowerShapes,
        .needs = kNothing,
        .needs_shim = true,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = true,
        .can_be_gray = true,
        .after_restart = "had lost power",
    },
    FaultTraits{
        .kind = FaultKind::kClock,
        .name = "clock",
        .shapes = kClockShapes,
        .needs = kNothing,
        .needs_shim = true,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = true,
        .after_restart = "",
    },
    plain_row(FaultKind::kPackets, "packets", kPacketsShapes),
    FaultTraits{
        .kind = FaultKind::kDisk,
        .name = "disk",
        .shapes = kDiskShapes,
        .needs = kNothing,
        .needs_shim = true,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = true,
        .loses_unsynced = false,
        .can_be_gray = true,
        .after_restart = "",
    },
    plain_row(FaultKind::kCpu, "cpu", kCpuShapes),
    FaultTraits{
        .kind = FaultKind::kGray,
        .name = "gray",
        .shapes = kGrayShapes,
        .needs = kNothing,
        .needs_shim = true,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = true,
        .after_restart = "",
    },
    FaultTraits{
        .kind = FaultKind::kTransfer,
        .name = "transfer",
        .shapes = kTransferShapes,
        .needs = kLeadershipTransfer,
        .needs_shim = false,
        .lasts = false,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = false,
        .after_restart = "",
    },
    FaultTraits{
        .kind = FaultKind::kMembers,
        .name = "members",
        .shapes = kMembersShapes,
        .needs = kMembershipChange,
        .needs_shim = false,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = false,
        .after_restart = "",
    },
    plain_row(FaultKind::kShutdown, "shutdown", kShutdownShapes),
    plain_row(FaultKind::kMemory, "memory", kMemoryShapes),
    FaultTraits{
        .kind = FaultKind::kDeletePod,
        .name = "delete-pod",
        .shapes = kDeletePodShapes,
        .needs = kNothing,
        .needs_shim = false,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = true,
        .after_restart = "had restarted",
    },
    plain_row(FaultKind::kRequest, "request", kRequestShapes),
    plain_row(FaultKind::kDns, "dns", kDnsShapes),
    plain_row(FaultKind::kRollout, "rollout", kChangeShapes),
    plain_row(FaultKind::kEvict, "evict", kChangeShapes),
    plain_row(FaultKind::kScale, "scale", kChangeShapes),
    plain_row(FaultKind::kUpgrade, "upgrade", kChangeShapes),
    FaultTraits{
        .kind = FaultKind::kUnknown,
        .name = "",
        .shapes = kUnknownShapes,
        .needs = kNothing,
        .needs_shim = false,
        .lasts = true,
        .cuts_links = false,
        .may_fill_disk = false,
        .loses_unsynced = false,
        .can_be_gray = true,
        .after_restart = "",
    },
};

constexpr bool has_each_kind_in_order() {
  std::size_t expected = 0;
  for (const FaultTraits& row : kAll) {
    if (static_cast<std::size_t>(row.kind) != expected++ || row.shapes.empty()) return false;
  }
  return expected == kFaultKindCount + 1;
}
static_assert(has_each_kind_in_order(), "each FaultKind needs a row with a shape, in the order of the enum");

}  // namespace rows
}  // namespace

const ShapeTraits* FaultTraits::find_shape(std::string_view shape_name) const {
  for (const ShapeTraits& each : shapes) {
    if (shape_name.empty() || each.name == shape_name) return &each;
  }
  return nullptr;
}

const ShapeTraits& FaultTraits::shape(std::string_view shape_name) const {
  const ShapeTraits* found = find_shape(shape_name);
  return found != nullptr ? *found : shapes.front();
}

std::span<const FaultTraits> fault_table() {
  return {rows::kAll.data(), kFaultKindCount};
}

const FaultTraits& fault_traits(FaultKind kind) {
  return rows::kAll.at(static_cast<std::size_t>(kind));
}

const FaultTraits& fault_traits(std::string_view name) {
  for (const FaultTraits& row : fault_table()) {
    if (row.name == name) return row;
  }
  return fault_traits(FaultKind::kUnknown);
}

FaultShape shape_named(std::string_view kind, std::string_view shape) {
  const ShapeTraits* found = fault_traits(kind).find_shape(shape);
  return found != nullptr && found->name == shape ? found->id : FaultShape::kNone;
}

}  // namespace ordeal
