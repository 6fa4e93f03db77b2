#pragma once
// How clients use a distributed lock: the section `lock` of a plan (docs/guides/locks.md).

#include "common/time.h"

#include <array>
#include <cstdint>
#include <string_view>

namespace ordeal {

enum class Fencing : std::uint8_t {
  kNone,      ///< no tokens: the resource accepts every write
  kNaive,     ///< the token is the highest counter among the servers that granted the lock
  kMajority,  ///< the same, and a majority has stored it before it is used
};
/// In the order of Fencing.
inline constexpr std::array<std::string_view, 3> kFencingNames = {"none", "naive", "majority"};

struct LockPlan {
  Duration ttl = seconds(1);  ///< after which a lock that nobody released is free again
  Fencing fencing = Fencing::kMajority;
  Duration work = milliseconds(2);              ///< between a holder's read and its write
  Duration server_timeout = milliseconds(200);  ///< for one request to one server
  Duration retry_delay = milliseconds(50);      ///< at most, between two tries to acquire

  friend bool operator==(const LockPlan&, const LockPlan&) = default;
};

/// A point at which a lock client yields, so that a fault can catch it exactly there.
enum class HolderStage : std::uint8_t {
  kAcquiring,  ///< a majority has granted the lock, and the client has not read its clock yet
  kHolding,    ///< it is about to extend the lock or to read the resource
  kWriting,    ///< it has found its lease valid, and is about to send the write
};

}  // namespace ordeal
