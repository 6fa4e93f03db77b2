// Teaching what is chosen: slots from the log, or the state when they are no longer there. Whoever learns
// sets the pace: each answer is asked for, so that a lost one is simply asked for again.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

namespace {
/// Election timeouts after which a snapshot that nobody asks for any more is let go.
constexpr std::int64_t kSnapshotPatience = 10;
}  // namespace

void Core::handle(NodeId from, const Ballot& /*ballot*/, LearnRequest& m) {
  if (installing_ || m.from > chosen()) return;
  const auto snapshot = outgoing_.find(from);
  // It has that one, or learned what it wanted elsewhere.
  const bool done = snapshot != outgoing_.end() && snapshot->second.start &&
                    m.from > std::min(snapshot->second.start->index, slots_.start().index);
  if (done) drop_snapshot(from);
  if (m.from > slots_.start().index) return teach_slots(from, m.from);
  teach_state(from, m);
}

void Core::teach_slots(NodeId to, LogIndex from) {
  Lesson lesson{chosen(), {}};
  std::uint64_t bytes = 0;
  const Status read = slots_.visit(from, chosen(), [&](const Entry& entry) {
    if (bytes > 0 && bytes + entry.data.size() > config_.append_bytes_max) return false;
    bytes += entry.data.size() + 1;
    lesson.slots.push_back({entry.index, entry.ballot, entry.kind, entry.data});
    return true;
  });
  if (survives(read)) send(to, promised_, lesson);
}

void Core::teach_state(NodeId to, const LearnRequest& m) {
  const auto [known, begun] = outgoing_.try_emplace(to);
  OutgoingSnapshot& snapshot = known->second;
  snapshot.asked_at = clock();
  if (begun) {
    // Chosen by chance: a teacher that restarts must not use an id again for other bytes.
    snapshot.id = SnapshotId{rng_->next()};
    snapshot.floor = executed_;
    out_.snapshots.emplace_back(SnapshotTake{snapshot.id});
    event("snapshot-started", fmt::format("{} needs slot {}, which is compacted", node_name(to), m.from));
    return;
  }
  if (!snapshot.start) return;  // The host is at it.
  const std::uint64_t wanted = m.snapshot == snapshot.id ? m.offset : 0;
  if (wanted != snapshot.offset) return read_chunk(snapshot, wanted);
  if (snapshot.chunk) send_part(to, snapshot);
}

std::pair<const NodeId, Core::OutgoingSnapshot>* Core::find_snapshot(SnapshotId id) {
  for (auto& entry : outgoing_) {
    if (entry.second.id == id) return &entry;
  }
  return nullptr;
}

void Core::take(const SnapshotTaken& input) {
  auto* found = find_snapshot(input.id);
  if (failed_ || found == nullptr) return;  // Let go in the meantime.
  OutgoingSnapshot& snapshot = found->second;
  if (input.index < slots_.start().index) {
    // The host took so long that the log was cut beyond it. Another one is taken when it is asked for.
    return drop_snapshot(found->first);
  }
  snapshot.start = LogStart{input.index, slots_.chain_at(input.index), slots_.eras().since(input.index + 1)};
  read_chunk(snapshot, 0);
}

void Core::take(const SnapshotChunk& input) {
  auto* found = find_snapshot(input.id);
  if (failed_ || found == nullptr) return;
  OutgoingSnapshot& snapshot = found->second;
  if (snapshot.chunk || input.offset != snapshot.offset) return;  // Another one was asked for since.
  snapshot.chunk = input.bytes;
  snapshot.last = input.last;
  send_part(found->first, snapshot);
}

void Core::send_part(NodeId to, const OutgoingSnapshot& snapshot) {
  send(to, promised_,
       SnapshotPart{snapshot.id, *snapshot.start, snapshot.offset, *snapshot.chunk, crc32c(*snapshot.chunk),
                    snapshot.last});
}

void Core::drop_snapshot(NodeId receiver) {
  const auto snapshot = outgoing_.find(receiver);
  out_.snapshots.emplace_back(SnapshotDrop{snapshot->second.id});
  outgoing_.erase(snapshot);
}

void Core::drop_idle_snapshots() {
  std::vector<NodeId> idle;
  for (const auto& [node, snapshot] : outgoing_) {
    if (clock() - snapshot.asked_at >= config_.election_timeout * kSnapshotPatience) idle.push_back(node);
  }
  for (const NodeId node : idle) drop_snapshot(node);
}

}  // namespace ordeal::multipaxos
