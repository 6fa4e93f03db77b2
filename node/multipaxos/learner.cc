// The learner: what is chosen, and asking others for what this node missed.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

// --- From the leader -------------------------------------------------------------------------------------

void Core::choose() {
  const LogIndex slot = chosen() + 1;
  const Era before = slots_.eras().latest();
  slots_.choose();
  received_ = std::max(received_, slot);
  accepted_ = std::max(accepted_, slot);
  if (!proposing_) return;
  proposing_->tally.close(slot);
  proposing_->undecided.erase(slot);
  const Era& now = slots_.eras().latest();
  if (now == before) return;
  event("membership", fmt::format("slot {}: {} from slot {} on", slot, to_text(now.members), now.from));
  sync_peers();
}

void Core::follow_chosen(NodeId leader, LogIndex leader_chosen) {
  hear_commit(leader_chosen);
  // Simple 2.3, made cheap: a leader proposes one value in a slot, so that its word "chosen up to here" is
  // enough for who accepted that very proposal. A value of an older ballot may be another one.
  while (chosen() < leader_chosen) {
    const Entry* entry = slots_.find(chosen() + 1);
    if (entry == nullptr || entry->ballot != following_) break;
    choose();
  }
  if (chosen() < leader_chosen) study(leader, leader_chosen);
}

// --- From anybody ----------------------------------------------------------------------------------------

void Core::study(NodeId teacher, LogIndex wanted) {
  if (studies_) {
    studies_->wanted = std::max(studies_->wanted, wanted);
    return;  // The answer is under way.
  }
  studies_ = Studies{wanted, teacher, {}};
  ask_teacher();
}

NodeId Core::next_teacher() const {
  // Whoever leads has what is chosen or knows who has. A leader that lacks something itself asks in turn.
  if (leader_ != kNoNode && leader_ != config_.self) return leader_;
  // Learners too may be the only ones that know.
  const std::vector<NodeId> all = slots_.eras().members_since(chosen() + 1);
  auto next = std::upper_bound(all.begin(), all.end(), studies_->teacher);
  for (std::size_t tries = 0; tries < all.size(); ++tries) {
    if (next == all.end()) next = all.begin();
    if (*next != config_.self) return *next;
    ++next;
  }
  return studies_->teacher;
}

void Core::ask_teacher() {
  if (installing_ || chosen() >= studies_->wanted) {
    studies_.reset();
    return;
  }
  studies_->deadline = clock() + config_.heartbeat * 2;
  LearnRequest request{chosen() + 1, {}, 0};
  if (incoming_) {
    request.snapshot = incoming_->id;
    request.offset = incoming_->offset;
  }
  send(studies_->teacher, promised_, request);
}

void Core::learn(const Accepted& slot) {
  // Chosen is chosen: whatever was accepted here before can be nothing else, or was never chosen.
  const std::uint64_t print = fingerprint(slot.kind, slot.data);
  tell_replaced(slots_.find(slot.index), print);
  slots_.accept({slot.index, slot.ballot, slot.kind, slot.data, print, issued_ + 1}, batch_);
  choose();
}

void Core::handle(NodeId from, const Ballot& /*ballot*/, Lesson& m) {
  if (installing_ || m.slots.empty()) return;
  const LogIndex before = chosen();
  for (const Accepted& slot : m.slots) {
    if (slot.index == chosen() + 1) learn(slot);
  }
  // If a repeated lesson were answered too, each duplicate would double the traffic from then on. That is
  // TFTP's Sorcerer's Apprentice (RFC 1123, 4.2.3.1).
  if (!studies_ || chosen() == before) return;
  studies_->wanted = std::max(studies_->wanted, m.chosen);
  studies_->teacher = from;
  ask_teacher();
}

// --- The state instead of slots --------------------------------------------------------------------------

void Core::handle(NodeId from, const Ballot& /*ballot*/, SnapshotPart& m) {
  if (installing_ || !studies_) return;
  if (m.start.index <= chosen()) {  // It was quicker to learn slots.
    if (incoming_) out_.snapshots.emplace_back(SnapshotDrop{incoming_->id});
    incoming_.reset();
    return;
  }
  if (!incoming_ || incoming_->id != m.id) {
    if (m.offset != 0) return;
    if (incoming_) out_.snapshots.emplace_back(SnapshotDrop{incoming_->id});
    incoming_ = IncomingSnapshot{m.id, m.start, 0};
  }
  if (m.crc != crc32c(m.bytes) || m.start != incoming_->start) return drop_malformed(from);
  if (m.offset != incoming_->offset) return;  // A repetition.
  incoming_->offset += m.bytes.size();
  out_.snapshots.emplace_back(SnapshotStage{m.id, m.offset, std::move(m.bytes)});
  if (m.last) return install(*incoming_);
  studies_->teacher = from;
  ask_teacher();
}

void Core::install(const IncomingSnapshot& snapshot) {
  // Live 5.5: the snapshot takes the place of the slots that it covers. What was promised, and accepted
  // behind them, stays.
  Batch beginning;
  slots_.install(snapshot.start, beginning);
  out_.snapshots.emplace_back(SnapshotInstall{snapshot.id, snapshot.start.index, std::move(beginning)});
  installing_ = Installing{snapshot.id, snapshot.start.index};
  handed_out_ = snapshot.start.index;
  received_ = std::max(received_, chosen());
  accepted_ = std::max(accepted_, chosen());
  // Commands of an earlier leadership that were never handed out are in the snapshot: executed elsewhere.
  while (!proposals_.empty() && proposals_.front().index <= chosen()) {
    proposed_bytes_ -= proposals_.front().bytes;
    refuse(proposals_.front().origin, RefusalCode::kLeadershipLost);
    proposals_.pop_front();
  }
  if (proposing_) {
    proposing_->tally.close(chosen());
    std::erase_if(proposing_->undecided, [this](const auto& members) { return members.first <= chosen(); });
    sync_peers();
  }
  incoming_.reset();
}

void Core::take(const SnapshotInstalled& input) {
  if (failed_ || !installing_ || installing_->id != input.id) return;
  installing_.reset();
  executed_ = std::max(executed_, input.index);
  unexecuted_.clear();
  unexecuted_bytes_ = 0;
  event("snapshot-installed",
        fmt::format("{} has the state up to slot {}", node_name(config_.self), input.index));
  if (studies_) ask_teacher();
}

}  // namespace ordeal::multipaxos
