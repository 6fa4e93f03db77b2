// Nodes that have lost their data, and nodes that are removed for good. An emptied node needs no more than
// any node that lags, because each life of a process is a new actor. A node that never returns holds every
// tombstone back until it is removed. If it returns after all, it takes writes until it hears of its removal.
// It therefore goes on sending its updates to the members, who keep nothing for it.

#include "node/crdt/core.h"
#include "node/node_list.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::crdt {

// --- Removal ----------------------------------------------------------------------------------------------

bool Core::is_removed(NodeId node) const {
  return node_list::holds(removed_, node);
}

Result<Output> Core::change(Now now, Rng& rng, std::vector<NodeId> voters, std::vector<NodeId> learners) {
  node_list::normalize(voters);
  if (!learners.empty())
    return invalid_argument("crdt has no learners. Name only the nodes that stay, as voters");
  if (!node_list::holds(voters, config_.self) || is_removed(config_.self))
    return invalid_argument("send this to a node that stays");
  for (const NodeId node : voters) {
    if (node == config_.self || std::ranges::count(others_, node) > 0) continue;
    return invalid_argument(
        fmt::format("{} is not a member, and crdt can only remove nodes", node_name(node)));
  }
  std::vector<NodeId> leaving = others_;
  std::erase_if(leaving, [&](NodeId node) { return node_list::holds(voters, node); });
  remove_nodes(leaving);
  return step(now, rng, {});
}

void Core::remove_nodes(const std::vector<NodeId>& nodes) {
  const std::size_t before = removed_.size();
  removed_.insert(removed_.end(), nodes.begin(), nodes.end());
  node_list::normalize(removed_);
  if (removed_.size() == before) return;
  Encoder record;
  node_list::encode_nodes(record, removed_);
  batch_.put(Space::kLog, Bytes(kRemovedKey), std::move(record).take());
  const auto is_gone = [this](NodeId node) { return is_removed(node); };
  std::erase_if(others_, is_gone);
  std::erase_if(peers_, [&](const auto& peer) { return is_gone(peer.first); });
  std::erase_if(outgoing_, [&](const auto& transfer) { return is_gone(transfer.first); });
  // A peer may have updates of a removed node that this one lacks. Only its digests from after it heard of
  // the removal show them all.
  for (auto& [node, peer] : peers_) peer.settled = VersionVector();
  std::string names;
  node_list::append_names(names, "removed for good:", removed_);
  first_events_.push_back({"membership", std::move(names)});
}

/// Its updates were acknowledged, so they count. One may be older than a deletion whose tombstone is gone.
/// The key then comes back, and compare_states settles it if only some nodes still have the tombstone.
void Core::take_from_removed(const Message& message, NodeId from) {
  if (const auto* digest = std::get_if<Digest>(&message)) unanswered_[from] = *digest;
  if (const auto* deltas = std::get_if<Deltas>(&message)) take(*deltas, from);
  if (const auto* part = std::get_if<StatePart>(&message)) take(*part, from);
}

/// The digest tells a removed node to stop taking writes, and which of its updates are missing here.
void Core::answer_removed(Digest digest, Ticket after) {
  if (unanswered_.empty()) return;
  digest.since = 0;
  digest.has = has_;
  for (const auto& [node, heard] : std::exchange(unanswered_, {})) {
    digest.heard_life = heard.life;
    digest.heard_number = heard.number;
    out_.sends.push_back({node, encode(Message(digest)), after});
  }
}

std::string Core::advice_when_removed() const {
  const auto has_all = [this](const auto& peer) { return peer.second.has.covers(has_); };
  if (std::ranges::any_of(peers_, has_all)) return "This node was removed for good. Stop it.";
  return "This node was removed for good. Keep it running until a member has its last writes.";
}

// --- Lost data --------------------------------------------------------------------------------------------

/// A node's own updates are on its disk before anybody else has them.
void Core::notice_loss(const Digest& message) {
  const auto is_lost = [this](const Dot& dot) {
    return node_of(dot.actor) == config_.self && !has_.covers(dot);
  };
  if (!began_empty_ || is_removed(config_.self) || std::ranges::none_of(message.has.counts(), is_lost))
    return;
  began_empty_ = false;
  recovering_ = true;
  event("recovering", fmt::format("{} has lost its data, and copies the state", node_name(config_.self)));
}

/// This node has all that a peer had a moment ago.
void Core::notice_repair() {
  if (std::exchange(recovering_, false))
    event("recovered", fmt::format("{} is repaired", node_name(config_.self)));
}

}  // namespace ordeal::crdt
