// Nodes that have lost their data. Such a node comes back with a new folder, whose word counts for nothing.
// It learns what is chosen, and then the leader proposes members in which the new folder has the place of the
// old one. Like every change of the voters, that takes effect a window later.

#include "node/multipaxos/core.h"

#include "common/check.h"

#include <fmt/format.h>

namespace ordeal::multipaxos {

// --- This node -------------------------------------------------------------------------------------------

void Core::enter_cluster() {
  auto founders = identity_.enter_cluster();
  if (!founders) return;
  ORDEAL_CHECK(slots_.last() == LogIndex{});
  slots_.impose(normalized({std::move(founders->voters), {}, std::move(founders->folders)}), batch_);
}

Seat Core::seat() const {
  if (is_lost(config_.self)) return Seat::kTaken;
  if (installing_) return Seat::kUnsettled;
  // After a restart, only the executed slots are known to be chosen. If the other nodes that knew more then
  // lost their data, the rest would wait for a quorum of the old folders for ever.
  const Members& executed = slots_.eras().at(executed_ + 1);
  if (counts(executed, config_.self)) return Seat::kOwn;
  const bool is_learner = executed.is_member(config_.self) && !executed.is_voter(config_.self);
  return is_learner && has_caught_up() ? Seat::kLearner : Seat::kUnsettled;
}

// --- The others ------------------------------------------------------------------------------------------

bool Core::is_lost(NodeId node) const {
  const Members& latest = slots_.eras().latest().members;
  return latest.is_voter(node) && !counts(latest, node);
}

void Core::forget_peer(NodeId node) {
  willing_.erase(node);
  if (!proposing_) return;
  proposing_->tally.forget(node);
  proposing_->proof_rounds[node] = proposing_->round + 1;
  if (Peer* peer = find_peer(node)) *peer = Peer(chosen() + 1, clock());
}

void Core::repair_voters() {
  if (proposing_->transfer || chosen() < proposing_->settled) return;
  const auto is_ready = [this](NodeId node) {
    return node != config_.self && !counts(members(), node) && has_learned(node);
  };
  if (std::ranges::none_of(members().voters, is_ready) || members_change()) return;
  Members next = members();
  for (const NodeId node : next.voters) {
    if (!is_ready(node)) continue;
    set_folder(next.folders, node, identity_.folder_heard(node, {}));
    event("voter-replaced", fmt::format("{} follows the log again, and gets its vote back", node_name(node)));
  }
  propose_members(std::move(next));
}

}  // namespace ordeal::multipaxos
