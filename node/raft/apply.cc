// Reads that wait for committed entries, and what may be forgotten after the host has executed them.

#include "node/raft/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::raft {

void Core::commit_to(LogIndex index) {
  index = std::min(index, log_.last_index());
  if (index > commit_) commit_ = index;
}

void Core::compact() {
  // Raft 7. The state is the snapshot: entries that were executed can go, but for a few that save lagging
  // peers from having to fetch the whole state.
  if (installing_ || executed_ - log_.start().index <= config_.snapshot_every) return;
  LogIndex target = executed_ - config_.snapshot_keep;
  // A peer that is receiving a snapshot needs what follows it, unless it takes too long.
  const bool patient = executed_ - log_.start().index <= 8 * config_.snapshot_every;
  if (lead_ && patient) {
    for (const auto& [node, snapshot] : lead_->snapshots) target = std::min(target, snapshot.floor);
  }
  if (target <= log_.start().index) return;
  if (!survives(log_.compact(target, batch_))) return;
  event("log-compacted", fmt::format("{} begins its log after entry {}", node_name(config_.self), target));
}

}  // namespace ordeal::raft
