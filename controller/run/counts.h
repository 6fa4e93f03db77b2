#pragma once
// What each node did during the load: messages, bytes, syncs and the figures of its core. An environment
// reads the nodes' counters when the load begins and when it ends. A counter that it cannot read is left out.

#include "common/ids.h"

#include <cstdint>
#include <map>
#include <string>

namespace ordeal {

inline constexpr const char* kCountMessages = "messages";  ///< sent to peers
inline constexpr const char* kCountBytes = "bytes";        ///< of those messages
inline constexpr const char* kCountSyncs = "syncs";

/// Node name -> counter name -> its change during the load. A figure that is a gauge may fall.
using NodeCounts = std::map<std::string, std::map<std::string, std::int64_t>>;

/// One node's counters at one moment.
struct CounterReading {
  std::uint64_t incarnation = 0;                    ///< changes when the node restarts
  std::map<std::string, std::uint64_t> of_process;  ///< these begin again at a restart
  std::map<std::string, std::uint64_t> lasting;     ///< kept outside the node; they win if a name is in both
};
using CounterReadings = std::map<NodeId, CounterReading>;

/// Has only the counters that both readings have and that no restart has reset.
[[nodiscard]] NodeCounts counts_between(const CounterReadings& before, const CounterReadings& after);

}  // namespace ordeal
