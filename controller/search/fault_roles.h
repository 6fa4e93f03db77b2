#pragma once
// The part that each kind of fault plays in a search. A kind that is not listed here does not compile.

#include "nemesis/faults/traits.h"

#include <cstdint>
#include <string_view>

namespace ordeal::search {

/// How a fault looks to the other nodes. Failures after faults that look alike may have one cause.
enum class Looks : std::uint8_t { kLikeSilence, kLikeRestart, kLikeNoOther };

struct FaultRole {
  Looks looks;
  /// Most published bugs needed only such faults, so they are picked more often.
  bool is_basic;
  /// Its probe would measure another such fault too.
  bool shapes_traffic;
};

[[nodiscard]] inline FaultRole role_of(std::string_view fault) {
  switch (fault_traits(fault).kind) {
    case FaultKind::kPartition:
    case FaultKind::kPause:
      return {.looks = Looks::kLikeSilence, .is_basic = true, .shapes_traffic = false};
    case FaultKind::kPackets:
      return {.looks = Looks::kLikeSilence, .is_basic = true, .shapes_traffic = true};
    case FaultKind::kGray:
      return {.looks = Looks::kLikeSilence, .is_basic = false, .shapes_traffic = true};
    case FaultKind::kCpu:
      return {.looks = Looks::kLikeSilence, .is_basic = false, .shapes_traffic = false};
    case FaultKind::kKill:
    case FaultKind::kPower:
      return {.looks = Looks::kLikeRestart, .is_basic = true, .shapes_traffic = false};
    case FaultKind::kShutdown:
      return {.looks = Looks::kLikeRestart, .is_basic = false, .shapes_traffic = false};
    case FaultKind::kClock:
    case FaultKind::kDisk:
    case FaultKind::kTransfer:
    case FaultKind::kMembers:
    case FaultKind::kMemory:
    case FaultKind::kDeletePod:
    case FaultKind::kRequest:
    case FaultKind::kDns:
    case FaultKind::kUnknown:
      break;
  }
  return {.looks = Looks::kLikeNoOther, .is_basic = false, .shapes_traffic = false};
}

}  // namespace ordeal::search
