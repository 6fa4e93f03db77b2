#include "node/crdt/core.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

// The whole state is held in memory on both sides while it is on its way:
//
//   vector, u64 the last stamp, u32 keys, then of each: bytes key, record

namespace ordeal::crdt {
namespace {

/// Digests after which another node's attempt is taken up instead of one that has stopped.
constexpr std::int64_t kPatience = 10;

}  // namespace

/// At the beginning of a step, when the store holds exactly the updates that the vector counts.
void Core::send_states() {
  if (!std::exchange(states_needed_, false)) return;
  for (auto& [node, peer] : peers_) {
    if (std::exchange(peer.needs_state, false)) send_state(node);
  }
}

void Core::send_state(NodeId to) {
  if (const auto under_way = outgoing_.find(to); under_way != outgoing_.end())
    return send_part(to, under_way->second);  // The last part may have been lost.
  std::uint32_t count = 0;
  Encoder records;
  const Status scanned =
      store_.scan(Space::kState, {}, {}, [&](std::string_view key, std::string_view record) {
        records.bytes(key);
        records.raw(record);
        ++count;
        return true;
      });
  if (!worked(scanned)) return;
  Encoder state;
  encode(state, has_);
  state.id(clock_.last());
  state.u32(count);
  state.raw(records.data());
  peers_[to].pinned = has_;
  Outgoing& transfer = outgoing_[to];
  transfer = {.id = rng_->next(), .bytes = std::move(state).take(), .asked = 0};
  event("state-sent",
        fmt::format("{} is missing updates that are no longer retained, and receives the full state: {} keys",
                    node_name(to), count));
  send_part(to, transfer);
}

void Core::send_part(NodeId to, const Outgoing& transfer) {
  const std::uint64_t size =
      std::min<std::uint64_t>(config_.chunk_bytes, transfer.bytes.size() - transfer.asked);
  const StatePart part{.transfer = transfer.id,
                       .offset = transfer.asked,
                       .last = transfer.asked + size == transfer.bytes.size(),
                       .bytes = transfer.bytes.substr(transfer.asked, size)};
  peers_[to].pinned_until = now_.monotonic + config_.heartbeat * kPatience;
  // What the state holds of this node's own updates has to be on its disk before others see it.
  out_.sends.push_back({to, encode(Message(part)), own_written_});
}

void Core::take(const StateWanted& message, NodeId from) {
  const auto transfer = outgoing_.find(from);
  if (transfer == outgoing_.end() || transfer->second.id != message.transfer) return;
  if (message.offset == 0 || message.offset >= transfer->second.bytes.size()) {
    outgoing_.erase(transfer);
    peers_[from].probe = 0;  // What it said before this is out of date.
    return;
  }
  // To answer a duplicate would double every part from here on.
  if (message.offset <= transfer->second.asked) return;
  transfer->second.asked = message.offset;
  send_part(from, transfer->second);
}

void Core::take(const StatePart& message, NodeId from) {
  const bool other = !incoming_ || incoming_->from != from || incoming_->id != message.transfer;
  if (other) {
    const bool busy = incoming_ && now_.monotonic < incoming_->heard + config_.heartbeat * kPatience;
    if (message.offset != 0 || (busy && incoming_->from != from)) {
      // Said, or the sender would offer the middle of a state for ever to a node that has restarted.
      if (!busy) out_.sends.push_back({from, encode(Message(StateWanted{message.transfer, 0})), {}});
      return;
    }
    incoming_ = Incoming{.from = from, .id = message.transfer, .bytes = {}, .heard = {}};
  }
  incoming_->heard = now_.monotonic;
  const bool next = message.offset == incoming_->bytes.size();
  if (next) incoming_->bytes += message.bytes;
  out_.sends.push_back({from, encode(Message(StateWanted{message.transfer, incoming_->bytes.size()})), {}});
  if (!next || !message.last) return;
  merge_state(incoming_->bytes);
  incoming_.reset();
}

void Core::merge_state(std::string_view bytes) {
  Decoder in(bytes);
  const VersionVector theirs = decode_vector(in);
  const auto stamp = in.id<Stamp>();
  std::map<Bytes, Record> records;
  for (std::uint32_t left = in.count(8); left > 0 && in.ok(); --left) {
    Bytes key(in.bytes());
    records[std::move(key)] = decode_record(in);
  }
  if (!in.finished()) return event("message-dropped", "received a malformed state");
  // With the same updates on both sides it is a repair: see compare_states.
  if ((has_.covers(theirs) && has_ != theirs) || !is_in_bounds(stamp)) return;
  std::vector<Bytes> keys;
  if (!worked(workspace_.visit_keys([&keys](const Bytes& key) { keys.push_back(key); }))) return;
  for (const Bytes& key : keys) records.try_emplace(key);
  for (const auto& [key, record] : records) {
    const auto own = workspace_.open(key);
    if (!own.ok()) return (void)worked(own.error());
    if ((*own)->entries() == record.entries()) continue;
    (*own)->merge(has_, record, theirs, workspace_.rules());
    workspace_.touch(key);
    for (const Entry& entry : (*own)->entries()) remember_deletion({key, {}, entry});
  }
  clock_.see(stamp);
  for (const auto& [actor, count] : theirs.counts()) {
    if (has_.at(actor) >= count) continue;
    log_.cut(Dot{actor, count}, batch_);  // Those in between never came here.
    count_as_seen({actor, count});
  }
  event("state-merged", fmt::format("a state of {} keys was merged", records.size()));
}

}  // namespace ordeal::crdt
