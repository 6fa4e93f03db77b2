#pragma once
// What the parts of a lock client are made with.

#include "common/ids.h"
#include "common/lock.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::lock {

/// By how much clocks may part, in parts per million: the usual 1 % of Redlock's clients.
inline constexpr std::int64_t kDriftPpm = 10'000;

struct ClientOptions {
  LockPlan lock;
  ProcessId process;
  std::uint32_t nodes = 1;         ///< n1 to n<nodes>
  bool independent = true;         ///< each node is a server of its own; else they are one replicated store
  NodeId home{1};                  ///< of a replicated store the node that is asked first
  Duration wait_max = seconds(5);  ///< for a lock that somebody else holds
  bool registers = false;          ///< operations are those of a register, and each takes the lock itself
  /// Of a system that is not ours: the client program for n1, with those for the other nodes after it. 0: the
  /// nodes are ours.
  std::uint32_t first_program = 0;
  std::string key_prefix;  ///< put before each key that goes to a client program
  std::vector<std::string> plants;

  [[nodiscard]] bool fenced() const { return lock.fencing != Fencing::kNone; }
  /// For how long a lock can be relied on, from the moment before it was asked for. The 2 ms are for servers
  /// that count in whole milliseconds.
  [[nodiscard]] Duration validity() const {
    return lock.ttl - lock.ttl / (1'000'000 / kDriftPpm) - milliseconds(2);
  }
  [[nodiscard]] bool planted(std::string_view id) const {
    return std::find(plants.begin(), plants.end(), id) != plants.end();
  }
};

}  // namespace ordeal::lock
