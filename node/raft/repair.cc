// Nodes that have lost their data. Such a node comes back with a new folder, whose word counts for nothing.
// The leader refills it, and then puts the new folder in the place of the old one. That takes joint
// consensus, because votes of the old folder may still be on their way.

#include "node/node_list.h"
#include "node/raft/core.h"

#include <fmt/format.h>

namespace ordeal::raft {

// --- This node -------------------------------------------------------------------------------------------

void Core::enter_cluster() {
  auto founders = identity_.enter_cluster();
  if (!founders) return;
  ORDEAL_CHECK(log_.last_index() == LogIndex{});
  const Configuration first = normalized({std::move(founders->voters), {}, {}, std::move(founders->folders)});
  log_.reset({.index = {}, .term = {}, .chain = 0, .configuration = first}, batch_);
}

Seat Core::seat() const {
  if (is_lost(config_.self)) return Seat::kTaken;
  if (installing_) return Seat::kUnsettled;
  // While the executed configuration is joint, the old folder may still be needed for a quorum.
  const Configuration& executed = log_.configuration_at(executed_);
  if (executed.joint()) return Seat::kUnsettled;
  if (votes_in(executed)) return Seat::kOwn;
  return node_list::holds(executed.learners, config_.self) && has_caught_up() ? Seat::kLearner
                                                                              : Seat::kUnsettled;
}

// --- The others ------------------------------------------------------------------------------------------

bool Core::is_lost(NodeId node) const {
  return node_list::holds(members().voters, node) && !identity_.counts(members().folders, node);
}

void Core::forget_peer(NodeId node) {
  votes_.erase(node);
  if (!lead_) return;
  lead_->proof_rounds[node] = lead_->round + 1;
  if (lead_->change && node_list::holds(lead_->change->target.voters, node))
    lead_->change->joining[node] = CatchUp{.goal = log_.last_index(), .started = clock()};
  Progress* peer = find_peer(node);
  // PLANT R27: what the old folder has acknowledged stays.
  if (peer == nullptr || plants_.has(Bug::kR27)) return;
  stop_snapshot(node, LogIndex{});
  *peer = Progress(log_.last_index() + 1, clock());
}

void Core::repair_voters() {
  if (lead_->transfer || commit_ < lead_->first_own) return;
  std::optional<Configuration> next;
  for (const auto& [node, peer] : lead_->peers) {
    if (!is_lost(node) || peer.match() < lead_->first_own) continue;
    if (peer.acked_round() < lead_->proof_rounds[node]) continue;
    if (!next) next = members();
    set_folder(next->folders, node, identity_.folder_heard(node, {}));
    event("voter-replaced", fmt::format("{} follows the log again, and gets its vote back", node_name(node)));
  }
  if (!next) return;
  next->outgoing = members().voters;
  next->outgoing_folders = members().folders;
  propose_configuration(*next);
}

}  // namespace ordeal::raft
