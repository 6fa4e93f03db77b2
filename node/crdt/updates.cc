#include "node/crdt/core.h"

#include <utility>

namespace ordeal::crdt {
namespace {

/// An update that is further ahead of what is here of its actor is dropped, and will be sent again. With one
/// limit for all actors, fresh updates would leave no room for those that they wait for.
constexpr std::uint64_t kEarlyMax = 20'000;

}  // namespace

// --- Made here --------------------------------------------------------------------------------------------

void Core::make_update(Stamp stamp, std::vector<Change> changes) {
  const Delta delta{.dot = signature(stamp).dot,
                    .stamp = stamp,
                    .needs = std::exchange(frontier_, {}),
                    .changes = std::move(changes)};
  remember_life();
  for (const Change& change : delta.changes) remember_deletion(change);
  count_as_seen(delta.dot);
  unpushed_.push_back(encode_update(delta));
  UpdateLog::put(delta.dot, unpushed_.back(), batch_);
  own_written_ = this_ticket();
}

/// To everybody at once, when they are on the disk: what a node forgets nobody may have seen.
void Core::push_updates() {
  if (unpushed_.empty()) return;
  next_push_ = now_.monotonic + config_.push_interval;
  // PLANT C1: they leave at once.
  const Ticket after = plants_.has(Bug::kC1) ? Ticket() : own_written_;
  for (std::span<const Bytes> rest = unpushed_; !rest.empty();) {
    std::size_t count = 1;
    for (std::uint64_t size = rest.front().size(); count < rest.size(); ++count) {
      size += rest[count].size();
      if (size > config_.message_bytes_max) break;
    }
    const Bytes payload = encode_updates(rest.first(count));
    for (const NodeId node : others_) out_.sends.push_back({node, payload, after});
    rest = rest.subspan(count);
  }
  unpushed_.clear();
}

/// Where the last writer wins: until everybody has seen it (sync.cc).
void Core::remember_deletion(const Change& change) {
  if (!change.added || change.added->kind != EntryKind::kRegister || change.added->value) return;
  Encoder note;
  note.u32(change.added->tag.step);
  note.bytes(change.key);
  batch_.put(Space::kLog, tombstone_key(change.added->tag), std::move(note).take());
}

void Core::count_as_seen(const Dot& dot) {
  raised_.try_emplace(dot.actor, has_.at(dot.actor));
  has_.raise(dot);
  frontier_.raise(dot);
  raised_in_.raise({dot.actor, digests_sent_ + 1});
}

// --- Taken from others ------------------------------------------------------------------------------------

void Core::take(const Deltas& message, NodeId /*from*/) {
  for (const Delta& delta : message.deltas) receive(delta);
}

void Core::receive(const Delta& delta) {
  if (has_.covers(delta.dot)) {
    if (!plants_.has(Bug::kC5)) return;
    for (const Change& change : delta.changes) {
      const auto record = workspace_.open(change.key);
      if (!record.ok()) return (void)worked(record.error());
      (*record)->count_again(change);
      workspace_.touch(change.key);
    }
    return;
  }
  if (!is_in_bounds(delta.stamp)) return;
  if (is_due(delta)) return take_effect(delta);
  if (delta.dot.count - has_.at(delta.dot.actor) > kEarlyMax) return;
  // PLANT C4: it takes effect all the same, and not again when it is its turn.
  if (plants_.has(Bug::kC4) && in_effect_.insert(delta.dot).second) apply_changes(delta);
  if (early_.try_emplace(delta.dot, delta).second)
    event_once("update-waited", "an update arrived before its dependencies");
}

bool Core::is_in_bounds(Stamp stamp) {
  if (stamp <= stamp_at(now_.wall + config_.clock_ahead_max)) return true;
  event_once("clock-ahead",
             "updates are delayed because their timestamps are more than clock-ahead-max ahead of this "
             "node's clock");
  return false;
}

/// Almeida et al., section 5: causal delta-merging. The state has what the update began from.
bool Core::is_due(const Delta& delta) const {
  const bool next = delta.dot.count == has_.at(delta.dot.actor) + 1;
  if (!next) return plants_.has(Bug::kC3);                    // PLANT C3: a hole does not matter.
  return plants_.has(Bug::kC14) || has_.covers(delta.needs);  // PLANT C14: only the order of each actor does.
}

void Core::take_effect(const Delta& delta) {
  if (in_effect_.erase(delta.dot) == 0) apply_changes(delta);
  clock_.see(delta.stamp);
  UpdateLog::put(delta.dot, encode_update(delta), batch_);
  frontier_.drop_covered(delta.needs);
  count_as_seen(delta.dot);
}

void Core::apply_changes(const Delta& delta) {
  for (const Change& change : delta.changes) {
    if (!worked(workspace_.apply(change))) return;
    remember_deletion(change);
  }
}

/// What waited for the updates that have come meanwhile.
void Core::catch_up() {
  for (bool again = !early_.empty(); again && !failed_;) {
    again = false;
    for (auto waiting = early_.begin(); waiting != early_.end();) {
      const Delta& delta = waiting->second;
      const bool seen = has_.covers(delta.dot);
      if (!seen && !is_due(delta)) {
        // The others of this actor come after it.
        waiting = early_.upper_bound(Dot{waiting->first.actor, UINT64_MAX});
        continue;
      }
      if (!seen) take_effect(delta);
      waiting = early_.erase(waiting);
      again = true;
    }
  }
}

}  // namespace ordeal::crdt
