#pragma once
// One of Redlock's independent servers. A command with a lock step goes to the lock table. Any other goes to
// a key-value store of this node alone, where clients keep their copies of the protected resource; that
// store is always synced, whatever the durability of the locks.

#include "node/identity/identity.h"
#include "node/protocol.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace ordeal::redlock {

enum class Durability : std::uint8_t {
  kSync,    ///< a lock is on the disk before it is granted
  kNoSync,  ///< it is written, and nobody waits for the disk
  kNone,    ///< it is in memory alone
};

struct ServerConfig {
  Durability durability = Durability::kSync;
  bool wall_clock = false;  ///< locks expire by the time of day
  Duration restart_delay;   ///< nothing is granted for so long after the start
  std::vector<std::string> plants;
  IdentityConfig identity;  ///< a server that syncs its locks serves only with the folder that it began with
};

/// `store` outlives the server. kInvalidArgument: an unknown planted bug; other errors are the store's.
[[nodiscard]] Result<std::unique_ptr<Protocol>> make_server(const ServerConfig& config,
                                                            const StoreView& store, Now now, Rng& rng);

/// As ProtocolRow::refound: the server serves without asking its peers.
[[nodiscard]] Result<Refounding> refound(NodeId self, const StoreView& store, LogIndex applied, Rng& rng);

}  // namespace ordeal::redlock
