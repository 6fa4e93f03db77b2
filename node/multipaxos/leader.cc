// Phase 2: which value goes into which slot, acceptances and what they decide, heartbeats.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

// --- Proposing -------------------------------------------------------------------------------------------

void Core::propose_open() {
  Proposing& lead = *proposing_;
  if (clock() < lead.leads_from) return;
  while (true) {
    // What somebody knows to be chosen is learned, not proposed.
    lead.next = std::max(lead.next, std::max(chosen(), lead.floor) + 1);
    const LogIndex slot = lead.next;
    if (slot > chosen() + config_.window) return;
    // Whose slot this is may hang on one that is not decided. With the same window on all nodes none does.
    const bool hangs = std::any_of(lead.undecided.begin(), lead.undecided.end(),
                                   [&](const auto& members) { return members.second <= slot; });
    if (hangs) return;
    // Members that are new in this slot must have promised too: an earlier leader may have got that far.
    if (!lead.tally.leads(slots_.eras().at(slot), quorum_)) return;
    std::optional<Waiting> value = next_value(slot);
    if (value) {
      propose(slot, std::move(*value));
    } else if (slot > lead.found_to) {
      return;
    }
    ++lead.next;
  }
}

std::optional<Core::Waiting> Core::next_value(LogIndex slot) {
  Proposing& lead = *proposing_;
  if (const auto found = lead.found.find(slot); found != lead.found.end()) {
    Accepted value = std::move(found->second);
    lead.found.erase(lead.found.begin(), std::next(found));
    return Waiting{value.kind, std::move(value.data), {}};
  }
  // Simple 3: a slot in which nobody of the quorum has accepted anything, before one where somebody has, gets
  // a command without effect, so that what is behind it can be executed.
  // PLANT P9: it is passed over.
  const bool is_gap = slot <= lead.found_to;
  if (is_gap && plants_.has(Bug::kP9)) return std::nullopt;
  // Clients may be few: nobody should wait for them until new members are in force.
  if (is_gap || !slots_.eras().settled(slot)) return Waiting{EntryKind::kNoOp, {}, {}};
  if (lead.queue.empty()) return std::nullopt;
  Waiting value = std::move(lead.queue.front());
  lead.queue.pop_front();
  return value;
}

void Core::propose(LogIndex slot, Waiting value) {
  Proposing& lead = *proposing_;
  if (value.kind == EntryKind::kMembers) {
    Era era = *decode_era(std::string_view(value.data));
    if (value.origin.node == config_.self) {
      // Simple 3: the members for slot i + alpha are those of the state after slot i.
      // PLANT P13: they change at once.
      const Members& before = slots_.eras().latest().members;
      const bool same_voters = era.members.voters == before.voters && era.members.folders == before.folders;
      era.from = slot + (same_voters || plants_.has(Bug::kP13) ? 1 : config_.window);
      value.data = encode(era);
    }
    if (!plants_.has(Bug::kP13)) lead.undecided[slot] = era.from;
  }
  if (value.kind == EntryKind::kCommand && value.origin.node != kNoNode)
    proposals_.push_back({slot, value.data.size(), value.origin});
  const std::uint64_t print = fingerprint(value.kind, value.data);
  slots_.accept({slot, lead.ballot, value.kind, std::move(value.data), print, issued_ + 1}, batch_);
  lead.tally.proposed(slot);
  claim(slot);
}

std::vector<Bytes> Core::write_accepts(LogIndex from) const {
  std::vector<Bytes> messages;
  const Ballot& ballot = proposing_->ballot;
  const auto own = [&](LogIndex slot) {
    const Entry* entry = slot < proposing_->next ? slots_.find(slot) : nullptr;
    return entry != nullptr && entry->ballot == ballot ? entry : nullptr;
  };
  LogIndex slot = std::max(from, chosen() + 1);
  while (slot < proposing_->next) {
    AcceptWriter writer(ballot, chosen(), slot);
    for (const Entry* entry = own(slot); entry != nullptr; entry = own(++slot)) {
      if (writer.count() > 0 && writer.bytes() + entry->data.size() > config_.append_bytes_max) break;
      writer.add(*entry);
    }
    if (writer.count() > 0) {
      messages.push_back(std::move(writer).finish());
    } else {
      ++slot;  // Chosen somewhere, and being learned.
    }
  }
  return messages;
}

void Core::send_accepts() {
  // Without waiting for the own disk: the own acceptance counts only once it is durable. Who keeps up gets
  // the same bytes as everybody.
  LogIndex written_from;
  std::vector<Bytes> messages;
  for (auto& [node, peer] : proposing_->peers) {
    // Who is not there would only fill the network's queues. It is told when it answers again.
    if (peer.next < proposing_->next && recently_active(peer)) {
      if (peer.next != written_from) messages = write_accepts(written_from = peer.next);
      for (const Bytes& message : messages) send_payload(Ticket{}, node, message);
      peer.next = proposing_->next;
      if (!messages.empty()) peer.told_chosen = chosen();
    }
    if (peer.told_chosen < chosen() && recently_active(peer)) {
      peer.told_chosen = chosen();
      send(node, proposing_->ballot, ChosenNotice{chosen()});
    }
  }
}

// --- Counting --------------------------------------------------------------------------------------------

void Core::handle(NodeId from, const Ballot& ballot, AcceptReply& m) {
  // PLANT P5, continued.
  if (!leads() || !is_for_this_folder_ || (ballot != proposing_->ballot && !plants_.has(Bug::kP5))) return;
  Peer* peer = find_peer(from);
  if (peer == nullptr) return;
  if (m.last >= proposing_->next || m.first > m.last) return drop_malformed(from);
  proposing_->tally.accepted(from, m.first, m.last);
  if (m.first <= peer->received + 1) peer->received = std::max(peer->received, m.last);
}

void Core::count_acceptances() {
  Proposing& lead = *proposing_;
  // Simple 2.2: chosen when a quorum has accepted it, in whatever order the slots get there.
  while (lead.tally.oldest_is_chosen(members(), quorum_)) {
    const Entry* entry = slots_.find(chosen() + 1);
    if (entry == nullptr || entry->ballot != lead.ballot) return;  // Nothing was proposed there.
    choose();
  }
}

// --- Heartbeats ------------------------------------------------------------------------------------------

void Core::lead_tick() {
  if (!leads()) {
    if (clock() < proposing_->heartbeat_due) return;
    proposing_->heartbeat_due = clock() + config_.heartbeat;
    return ask_for_promises();
  }
  if (clock() >= proposing_->checks_due) check_leadership();
  if (proposing_ && clock() >= proposing_->heartbeat_due) start_round();
}

void Core::check_leadership() {
  Proposing& lead = *proposing_;
  lead.checks_due = clock() + config_.heartbeat;
  // A leader that hears from no quorum for an election timeout steps down, so that its clients go elsewhere.
  const auto answered_at = [this](NodeId node) {
    const Peer* peer = find_peer(node);
    return peer == nullptr ? clock() : peer->answered_at;
  };
  const MonotonicTime heard = quorum_reached(members(), kLongAgo, answered_at);
  if (clock() - heard >= config_.election_timeout) return stop_proposing("no quorum answers");
  if (lead.transfer && clock() >= lead.transfer->deadline) {
    event("transfer-abandoned",
          fmt::format("{} did not take over in time", node_name(lead.transfer->target)));
    lead.transfer.reset();
  }
  ask_for_promises();  // Of who was away when this ballot began, or is new.
}

void Core::start_round() {
  Proposing& lead = *proposing_;
  ++lead.round;
  lead.heartbeat_due = clock() + config_.heartbeat;
  const Heartbeat beat{chosen(), slots_.chain_at(chosen()), lead.round, clock()};
  for (auto& [node, peer] : lead.peers) {
    send(node, lead.ballot, beat);
    peer.told_chosen = chosen();
    if (peer.probe_round != 0) continue;
    peer.probe_round = lead.round;
    peer.probe_next = peer.next;
  }
}

void Core::handle(NodeId from, const Ballot& ballot, HeartbeatReply& m) {
  if (!leads() || !is_for_this_folder_ || ballot != proposing_->ballot) return;
  Peer* peer = find_peer(from);
  if (peer == nullptr) return;
  if (m.round > proposing_->round || m.sent_at > clock() || m.accepted > m.received)
    return drop_malformed(from);
  peer->answered_round = std::max(peer->answered_round, m.round);
  // A late answer is worth nothing to a lease, but it shows that the peer still follows. Counting from when
  // the round was sent would depose every leader whose round trips take an election timeout.
  peer->answered_at = std::max(peer->answered_at, clock());
  peer->lease_from = std::max(peer->lease_from, m.sent_at);
  peer->chosen = std::max(peer->chosen, m.chosen);
  peer->received = std::max(peer->received, std::min(m.received, proposing_->next - 1));
  // An answer to an accept may have been lost; this one stands for all of them.
  proposing_->tally.accepted(from, LogIndex{1}, m.accepted);
  if (peer->probe_round == 0 || m.round < peer->probe_round) return;
  // What was sent before that round and is not there now was lost.
  if (m.received + 1 < peer->probe_next) peer->next = std::max(m.received, chosen()) + 1;
  peer->probe_round = 0;
}

}  // namespace ordeal::multipaxos
