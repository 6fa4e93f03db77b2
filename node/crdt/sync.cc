#include "node/crdt/core.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::crdt {
namespace {

/// PLANT C9: a deletion is remembered for so long.
constexpr Duration kShortMemory = seconds(1);
/// What is kept is looked through with one digest in so many.
constexpr std::uint64_t kForgetEvery = 8;
/// What is sent again after one digest: the next one says how far it came.
constexpr std::size_t kMessagesAtOnce = 256;
constexpr std::uint64_t kBytesAtOnce = 4 * 1024 * 1024;
/// Digests in a row that show another state for the same updates, before the two are merged. Merging hides
/// the evidence, so whoever watches the cluster gets time to read both.
constexpr std::uint64_t kMismatchesMax = 100;

}  // namespace

// --- What each has ----------------------------------------------------------------------------------------

/// Of what is on the disk then, so that nobody lets go of what this node may yet lose.
void Core::say_what_is_here() {
  next_digest_ = now_.monotonic + config_.heartbeat;
  workspace_.write_to(batch_, census_);
  const Ticket after = batch_.empty() && raised_.empty() ? written_ : this_ticket();
  Message message;
  auto& digest = std::get<Digest>(message);
  digest.life = life_;
  digest.number = ++digests_sent_;
  digest.state = census_.digest;
  digest.removed = removed_;
  for (const NodeId node : others_) {
    Peer& peer = peers_[node];
    if (node == others_.front() || digest.since != peer.acked) digest.has = raised_since(peer.acked);
    digest.since = peer.acked;
    digest.heard_life = peer.life;
    digest.heard_number = peer.number;
    out_.sends.push_back({node, encode(message), after});
    if (peer.probe != 0) continue;
    peer.probe = digest.number;
    peer.owed = has_;
  }
  answer_removed(std::move(digest), after);
}

VersionVector Core::raised_since(std::uint64_t digest) const {
  if (digest == 0) return has_;
  VersionVector raised;
  for (const auto& [actor, number] : raised_in_.counts()) {
    if (number > digest) raised.raise({actor, has_.at(actor)});
  }
  return raised;
}

void Core::take(const Digest& message, NodeId from) {
  remove_nodes(message.removed);
  if (is_removed(from)) return;
  notice_loss(message);
  Peer& peer = peers_[from];
  const bool same_life = message.life == peer.life;
  if (same_life && message.number <= peer.number) return;
  peer.acked = message.heard_life == life_ ? message.heard_number : 0;
  // It builds on a digest that is not here. This node's next one says so, and a whole one comes.
  if (message.since > (same_life ? peer.number : 0)) return;
  if (same_life) {
    peer.has.join(message.has);
  } else {
    peer.has = peer.settling = message.has;  // It may have lost its disk.
  }
  // Until now it may have taken updates of a removed node that are older than a deletion.
  if (peer.removed != message.removed) peer.settling = peer.has;
  peer.removed = message.removed;
  peer.life = message.life;
  peer.number = message.number;
  compare_states(from, peer, message.state);
  if (peer.probe == 0 || peer.acked < peer.probe) return;
  peer.probe = 0;
  send_missing(from, peer);
}

/// The safety net. Without a bug it is needed only like this:
///   1. All nodes have seen a deletion, and some have collected its tombstone.
///   2. A node loses its disk, and writes that key with a clock that is behind.
///   3. The write loses where the tombstone is still there, and shows elsewhere.
void Core::compare_states(NodeId with, Peer& peer, std::uint64_t state) {
  // The census does not count yet what came in this step.
  const bool differs = raised_.empty() && peer.has.mark() == has_.mark() && state != census_.digest;
  peer.mismatches = differs ? peer.mismatches + 1 : 0;
  if (peer.mismatches == 1)
    event("states-differ", fmt::format("{} has the same updates but a different state", node_name(with)));
}

/// The peer has a digest that left after all that it is owed, so what it lacks of that was lost. The next
/// round waits for a digest that leaves after this one's messages: a narrow link is never flooded.
void Core::send_missing(NodeId to, Peer& peer) {
  const bool differs = peer.mismatches >= kMismatchesMax;
  if (!differs && peer.has.covers(peer.owed)) return (void)outgoing_.erase(to);
  // The updates of other nodes in some rounds only: mostly their own node sends them.
  const bool relays = rng_->chance(1, 2);
  std::vector<Dot> missing;
  bool lacks_state = differs;
  for (const auto& [actor, count] : peer.owed.counts()) {
    // PLANT C12: some actors are taken to be equal.
    if (plants_.has(Bug::kC12) && actor.value() % 2 == 1) continue;
    const std::uint64_t there = peer.has.at(actor);
    if (there >= count) continue;
    lacks_state = lacks_state || there < log_.gone().at(actor);
    if (relays || node_of(actor) == config_.self) missing.push_back({actor, there});
  }
  if (lacks_state) {
    states_needed_ = peer.needs_state = true;
  } else {
    outgoing_.erase(to);
    send_updates(to, missing);
  }
}

/// Each actor gets its share of the round, since its updates may wait for those of any other.
void Core::send_updates(NodeId to, const std::vector<Dot>& after) {
  if (after.empty()) return;
  event_once("sent-again", "resending updates that a peer is missing");
  const std::uint64_t bytes = std::min(config_.message_bytes_max, kBytesAtOnce / after.size());
  for (Dot last : after) {
    std::uint64_t sent = 0;
    for (std::size_t left = 1 + kMessagesAtOnce / after.size();
         left > 0 && sent < kBytesAtOnce / after.size(); --left) {
      const auto updates = log_.read(last, bytes);
      if (!updates.ok()) return (void)worked(updates.error());
      if (updates->empty()) break;
      out_.sends.push_back({to, encode_updates(*updates), own_written_});
      sent += out_.sends.back().payload.size();
      last.count += updates->size();
    }
  }
}

// --- What nobody needs any more ---------------------------------------------------------------------------

void Core::forget() {
  if (digests_sent_ % kForgetEvery != 0) return;
  for (auto& [node, peer] : peers_) {
    if (peer.removed != removed_) continue;
    // Under load its latest digest may always be ahead of this node, so an older one is waited for.
    if (has_.covers(peer.has)) peer.settling = peer.has;
    if (!has_.covers(peer.settling)) continue;
    peer.settled = std::exchange(peer.settling, peer.has);
    if (peer.number > 0) notice_repair();
  }
  forget_updates();
  forget_deletions();
}

/// What everybody has on disk, and of each actor more than are kept for those who lag.
void Core::forget_updates() {
  for (const auto& [actor, count] : has_.counts()) {
    if (log_.gone().at(actor) == count) continue;
    std::uint64_t everywhere = count;
    std::uint64_t too_many = count > config_.keep ? count - config_.keep : 0;
    for (const NodeId node : others_) {
      const Peer& peer = peers_[node];
      everywhere = std::min(everywhere, peer.has.at(actor));
      // Or a state that takes long to arrive would be followed by another, for ever.
      if (now_.monotonic < peer.pinned_until) too_many = std::min(too_many, peer.pinned.at(actor));
    }
    log_.cut(Dot{actor, std::max(everywhere, too_many)}, batch_);
  }
}

/// Every node has seen it, and this one has all that they had made before: no older write can come.
bool Core::is_settled(const Dot& dot) const {
  return has_.covers(dot) && std::ranges::all_of(others_, [&](NodeId node) {
           const auto peer = peers_.find(node);
           return peer != peers_.end() && peer->second.settled.covers(dot);
         });
}

void Core::forget_deletions() {
  std::vector<std::pair<Tag, Bytes>> old;
  const Status scanned =
      store_.scan(Space::kLog, "t", "u", [&](std::string_view key, std::string_view value) {
        Decoder note(value);
        const Tag tag{dot_in(key), note.u32()};
        if (is_settled(tag.dot) || plants_.has(Bug::kC9)) old.emplace_back(tag, note.bytes());
        return true;
      });
  if (!worked(scanned)) return;
  for (const auto& [tag, key] : old) {
    const auto record = workspace_.open(key);
    if (!record.ok()) return (void)worked(record.error());
    const auto entry = std::ranges::find((*record)->entries(), tag, &Entry::tag);
    const bool there = entry != (*record)->entries().end();
    if (there && !is_settled(tag.dot) &&
        entry->stamp > stamp_at(WallTime(now_.wall.ns() - kShortMemory.ns())))
      continue;
    if (there) {
      (*record)->erase(tag);
      workspace_.touch(key);
    }
    batch_.erase(Space::kLog, tombstone_key(tag));
  }
}

}  // namespace ordeal::crdt
