// Reads that wait for chosen slots, and what may be forgotten after the host has executed them.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

void Core::compact() {
  // Live 5.5. The state is the snapshot: slots that were executed can go, but for a few that save lagging
  // nodes from having to fetch the whole state.
  const LogIndex start = slots_.start().index;
  if (installing_ || executed_ - start <= config_.snapshot_every) return;
  LogIndex target = executed_ - config_.snapshot_keep;
  // Who is receiving a snapshot needs what follows it, unless it takes too long.
  if (executed_ - start <= 8 * config_.snapshot_every) {
    for (const auto& [node, snapshot] : outgoing_) target = std::min(target, snapshot.floor);
  }
  if (target <= start) return;
  slots_.compact(target, batch_);
  event("log-compacted", fmt::format("{} begins its log after slot {}", node_name(config_.self), target));
}

}  // namespace ordeal::multipaxos
