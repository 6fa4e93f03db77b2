#include "nemesis/faults/traits.h"

#include <array>

namespace ordeal {
namespace {
// A namespace of its own keeps the short names out of the other sources of a unity file.
namespace rows {

using enum FaultRuns;
using enum FaultDraw;
using enum FaultEffect;
using enum FaultNeeds;

constexpr std::array kPartitionShapes{
    ShapeTraits{"isolate-one", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"halves", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"majority-ring", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"bridge", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"one-way", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"random", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"inbound", kEverywhere, kOnRequest, kKeepsRunning, ""},
    ShapeTraits{"outbound", kEverywhere, kOnRequest, kKeepsRunning, ""},
};
constexpr std::array kKillShapes{
    ShapeTraits{"", kEverywhere, kRandom, kStops, "down"},
};
constexpr std::array kPauseShapes{
    ShapeTraits{"", kEverywhere, kRandom, kPauses, "paused"},
};
constexpr std::array kPowerShapes{
    ShapeTraits{"", kEverywhere, kRandom, kStops, "without power"},
    ShapeTraits{"torn", kOnRealNodes, kOnRequest, kStops, "without power"},
    ShapeTraits{"strict", kOnRealNodes, kOnRequest, kStops, "without power"},
};
constexpr std::array kClockShapes{
    ShapeTraits{"jump-forward", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{"jump-back", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{"fast", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{"slow", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{"freeze", kEverywhere, kRandom, kKeepsRunning, "on a skewed clock"},
    ShapeTraits{"strobe", kOnRealNodes, kOnRequest, kKeepsRunning, "on a skewed clock"},
};
constexpr std::array kPacketsShapes{
    ShapeTraits{"delay", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{"loss", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{"duplicate", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{"reorder", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{"throttle", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{"clog", kEverywhere, kRandom, kKeepsRunning, "on an impaired network"},
    ShapeTraits{"corrupt", kEverywhere, kOnRequest, kKeepsRunning, "on an impaired network"},
};
constexpr std::array kDiskShapes{
    ShapeTraits{"slow", kEverywhere, kRandom, kKeepsRunning, "on a faulty disk"},
    ShapeTraits{"full", kEverywhere, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{"sync-error", kEverywhere, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{"lie", kInSimulator, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{"unreadable", kInSimulator, kRandom, kMayCrash, "on a faulty disk"},
    ShapeTraits{"flip-bit", kOnRealNodes, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{"truncate", kOnRealNodes, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{"restore", kOnRealNodes, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{"delete", kOnRealNodes, kOnRequest, kStops, "on a faulty disk"},
    ShapeTraits{"error", kOnRealNodes, kOnRequest, kMayCrash, "on a faulty disk"},
    ShapeTraits{"short-write", kOnRealNodes, kOnRequest, kMayCrash, "on a faulty disk"},
    ShapeTraits{"read-error", kOnRealNodes, kOnRequest, kMayCrash, "on a faulty disk"},
};
constexpr std::array kCpuShapes{
    ShapeTraits{"", kOnRealNodes, kRandom, kKeepsRunning, "CPU-throttled"},
};
constexpr std::array kGrayShapes{
    ShapeTraits{"slow-peers", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"one-way-loss", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"large-packets", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"slow-sync", kEverywhere, kRandom, kKeepsRunning, ""},
    ShapeTraits{"slow-cpu", kOnRealNodes, kOnRequest, kKeepsRunning, ""},
    ShapeTraits{"flaky-requests", kOnRealNodes, kOnRequest, kKeepsRunning, ""},
};
constexpr std::array kTransferShapes{
    ShapeTraits{"", kEverywhere, kRandom, kKeepsRunning, ""},
};
constexpr std::array kMembersShapes{
    ShapeTraits{"remove", kEverywhere, kRandom, kKeepsRunning, "removed from the cluster"},
    ShapeTraits{"demote", kEverywhere, kRandom, kKeepsRunning, "non-voting"},
};
constexpr std::array kShutdownShapes{
    ShapeTraits{"", kEverywhere, kRandom, kStops, "down"},
};
constexpr std::array kMemoryShapes{
    ShapeTraits{"", kOnRealNodes, kRandom, kMayCrash, "short of memory"},
};
constexpr std::array kDeletePodShapes{
    ShapeTraits{"", kOnPods, kRandom, kStops, "down"},
};
constexpr std::array kRequestShapes{
    ShapeTraits{"lose-reply", kOnRealNodes, kRandom, kKeepsRunning, "losing replies"},
    ShapeTraits{"status", kOnRealNodes, kOnRequest, kKeepsRunning, ""},
    ShapeTraits{"delay", kOnRealNodes, kOnRequest, kKeepsRunning, ""},
    ShapeTraits{"repeat", kOnRealNodes, kOnRequest, kKeepsRunning, ""},
    ShapeTraits{"hold", kOnRealNodes, kOnRequest, kKeepsRunning, ""},
};
constexpr std::array kDnsShapes{
    ShapeTraits{"fail", kOnRealNodes, kRandom, kKeepsRunning, "unable to look up names"},
    ShapeTraits{"not-found", kOnRealNodes, kOnRequest, kKeepsRunning, "unable to look up names"},
    ShapeTraits{"timeout", kOnRealNodes, kRandom, kKeepsRunning, "unable to look up names"},
    ShapeTraits{"delay", kOnRealNodes, kRandom, kKeepsRunning, ""},
};
// A system's own fault may have the name of a change. So a change has the traits of an unknown kind.
constexpr std::array kChangeShapes{
    ShapeTraits{"", kOnPods, kRandom, kKeepsRunning, ""},
};
constexpr std::array kUnknownShapes{
    ShapeTraits{"", kNowhere, kOnRequest, kKeepsRunning, ""},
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

}  // namespace ordeal
