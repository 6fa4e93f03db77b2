// Changes of who does what: members, by a command in a slot that counts a window later (Simple 3), and the
// leader, by handing over.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

namespace {
/// Election timeouts in which new voters must have learned what is chosen.
constexpr std::int64_t kPatience = 20;
}  // namespace

// --- Members ---------------------------------------------------------------------------------------------

Result<Output> Core::change(Now now, Rng& rng, std::vector<NodeId> voters, std::vector<NodeId> learners) {
  if (!leads()) return not_leading();
  Members target = normalized({std::move(voters), std::move(learners)});
  if (const auto fault = find_fault(target)) return invalid_argument(*fault);
  Proposing& lead = *proposing_;
  // One change at a time, and not before this leader knows the last one.
  if (lead.change || members_change() || chosen() < lead.settled)
    return Error{ErrorCode::kUnavailable, "a membership change is under way; try again when it is done"};
  if (lead.transfer) return Error{ErrorCode::kUnavailable, "leadership is just changing; try again"};
  begin(now, rng);
  if (target.voters == members().voters && target.learners == members().learners) return finish();
  // New voters learn first, so that nobody waits for them when they count.
  Members with_learners = members();
  for (const NodeId node : target.voters) {
    if (!members().is_member(node)) with_learners.learners.push_back(node);
  }
  with_learners = normalized(std::move(with_learners));
  if (with_learners != members()) propose_members(std::move(with_learners));
  lead.change = Change{std::move(target), clock() + config_.election_timeout * kPatience};
  return finish();
}

void Core::propose_members(Members target) {
  // Which slot it gets, and hence from where it counts, is known when it gets one.
  proposing_->queue.push_front({EntryKind::kMembers, encode(Era{{}, std::move(target)}), {config_.self, {}}});
}

bool Core::members_change() const {
  const Proposing& lead = *proposing_;
  return !lead.undecided.empty() || !slots_.eras().settled(chosen() + 1) ||
         std::ranges::count(lead.queue, EntryKind::kMembers, &Waiting::kind) > 0;
}

bool Core::has_learned(NodeId node) const {
  if (node == config_.self) return true;
  const Proposing& lead = *proposing_;
  const auto peer = lead.peers.find(node);
  if (peer == lead.peers.end()) return false;
  const auto proof = lead.proof_rounds.find(node);
  if (proof != lead.proof_rounds.end() && peer->second.answered_round < proof->second) return false;
  return peer->second.chosen + config_.window >= chosen() && lead.tally.has_promised(node) &&
         recently_active(peer->second);
}

void Core::advance_change() {
  Proposing& lead = *proposing_;
  if (!lead.change) return repair_voters();
  if (members_change()) return;
  // A voter that has lost its data learns like a new one, or the new voters might not form a quorum.
  Members& target = lead.change->target;
  if (std::ranges::all_of(target.voters,
                          [&](NodeId node) { return counts(members(), node) || has_learned(node); })) {
    for (const NodeId node : target.voters)
      set_folder(target.folders, node, identity_.folder_heard(node, members().folders));
    propose_members(std::move(target));
    lead.change.reset();
  } else if (clock() >= lead.change->deadline) {
    event("membership-abandoned", "the new voters do not catch up; they stay learners");
    lead.change.reset();
  }
}

void Core::leave_if_removed() {
  if (counts(members(), config_.self)) return;
  // A proposer need not be an acceptor, but whoever removed this node wants it gone. It leaves as soon as
  // there is a successor that knows of its vote, rather than let the others wait for a timeout.
  const NodeId successor = best_successor();
  if (successor == kNoNode || find_peer(successor)->chosen + 1 < slots_.eras().latest().from) return;
  send(successor, proposing_->ballot, TakeOver{});
  stop_proposing("it is no longer a voter");
}

// --- Handing over ----------------------------------------------------------------------------------------

Result<Output> Core::transfer(Now now, Rng& rng, NodeId target) {
  if (!leads()) return not_leading();
  if (proposing_->transfer) return Error{ErrorCode::kUnavailable, "a transfer is under way"};
  if (proposing_->change || !slots_.eras().settled(chosen() + 1)) {
    return Error{ErrorCode::kUnavailable, "a membership change is under way; try again when it is done"};
  }
  if (target != kNoNode && (target == config_.self || !members().is_voter(target))) {
    return invalid_argument(node_name(target) + " is not another voter of this cluster");
  }
  if (target != kNoNode && !counts(members(), target))
    return Error{ErrorCode::kUnavailable, node_name(target) + " is being repaired"};
  if (target == kNoNode) {
    now_ = now;
    target = best_successor();
  }
  if (target == kNoNode) return Error{ErrorCode::kUnavailable, "no other voter answers"};
  begin(now, rng);
  proposing_->transfer = Transfer{target, clock() + config_.election_timeout};
  event("transfer-started", fmt::format("{} hands over to {}", node_name(config_.self), node_name(target)));
  return finish();
}

NodeId Core::best_successor() const {
  NodeId best = kNoNode;
  LogIndex best_received;
  for (const auto& [node, peer] : proposing_->peers) {
    if (!counts(members(), node) || !recently_active(peer)) continue;
    if (best != kNoNode && peer.received <= best_received) continue;
    best = node;
    best_received = peer.received;
  }
  return best;
}

void Core::advance_transfer() {
  Proposing& lead = *proposing_;
  if (!lead.transfer || lead.transfer->asked) return;
  const Peer* target = find_peer(lead.transfer->target);
  if (target == nullptr) {
    lead.transfer.reset();
    return;
  }
  // Any node can lead, and learns in phase 1 what it lacks. One that lacks nothing does it sooner, and when
  // no slot is open, no client is left without an answer.
  if (!lead.queue.empty() || chosen() + 1 < lead.next || target->received < chosen()) return;
  lead.transfer->asked = true;
  lead.lease_void = true;
  send(lead.transfer->target, lead.ballot, TakeOver{});
}

void Core::handle(NodeId from, const Ballot& ballot, TakeOver& /*m*/) {
  if (leads() || from != leader_ || ballot != following_ || !may_propose()) return;
  // Nobody is asked: the leader itself wants this.
  prepare(true);
}

}  // namespace ordeal::multipaxos
