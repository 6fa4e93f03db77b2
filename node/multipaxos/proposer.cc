// The proposer until it leads: when to stand, phase 1, and giving way.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

namespace ordeal::multipaxos {

// --- Timers ----------------------------------------------------------------------------------------------

bool Core::leader_is_alive() const {
  if (leads()) return true;
  return heard_leader_at_ && clock() - *heard_leader_at_ < config_.election_timeout;
}

bool Core::may_propose() const {
  // While a snapshot is being installed, what this node says is chosen is not on its disk yet.
  return !installing_ && counts(members(), config_.self);
}

bool Core::duels() const {
  // Not before something is chosen, so that a run can begin and show what becomes of it.
  if (!config_.duel || chosen() == LogIndex{}) return false;
  const std::vector<NodeId>& voters = members().voters;
  const auto place = std::find(voters.begin(), voters.end(), config_.self) - voters.begin();
  return place < std::min<std::ptrdiff_t>(2, std::ssize(voters));
}

// --- Standing --------------------------------------------------------------------------------------------

void Core::campaign() {
  if (!may_propose()) return ask_for_news();
  // PLANT P15, continued: nobody is asked.
  if (duels() || plants_.has(Bug::kP15)) return prepare(false);
  survey();
}

void Core::ask_for_news() {
  reset_election_timer();
  // Who is no voter may have become one, or others may have, without knowing: 1. the leader chooses the last
  // slot before n3 votes alone, and goes; 2. n3 has not heard of that slot; 3. nobody else may stand.
  if (installing_ || dismissed_) return;
  role_ = Role::kFollower;
  leader_ = kNoNode;
  for (const NodeId node : slots_.eras().members_since(chosen() + 1)) {
    if (node != config_.self) send(node, promised_, Survey{++survey_, chosen()});
  }
}

void Core::survey() {
  // To prepare is to depose whoever leads. A node that comes back from a partition asks first, and deposes
  // nobody.
  if (proposing_) stop_proposing("no quorum promises");
  role_ = Role::kSurveying;
  leader_ = kNoNode;
  reset_election_timer();
  willing_ = {config_.self};
  ++survey_;
  event("survey-started", fmt::format("{} asks who has lost the leader too", node_name(config_.self)));
  for (const NodeId node : members().voters) {
    if (node != config_.self) send(node, promised_, Survey{survey_, chosen()});
  }
  count_willing();
}

void Core::handle(NodeId from, const Ballot& /*ballot*/, Survey& m) {
  if (m.chosen > chosen()) study(from, m.chosen);
  // The leader itself may ask: then it no longer leads. And phase 1 can take long, where much is open: who
  // begins another one in the middle of it makes all of it vain.
  const bool willing = (!leader_is_alive() || from == leader_) && !helps_another(from);
  // PLANT P7, continued.
  send(from, promised_, SurveyReply{m.number, willing, plants_.has(Bug::kP7) ? LogIndex{} : chosen()});
}

void Core::handle(NodeId from, const Ballot& ballot, SurveyReply& m) {
  round_seen_ = std::max(round_seen_, ballot.round);
  if (m.chosen > chosen()) study(from, m.chosen);
  // A node that was removed, and whose successors know what it knows, has nothing more to say.
  dismissed_ = m.chosen >= chosen() && !slots_.eras().latest().members.is_member(config_.self);
  if (role_ != Role::kSurveying || m.number != survey_ || !m.willing) return;
  willing_.insert(from);
  count_willing();
}

void Core::count_willing() {
  const std::vector<NodeId>& voters = members().voters;
  const auto agree = std::count_if(voters.begin(), voters.end(), [this](NodeId node) {
    return willing_.contains(node) && counts(members(), node);
  });
  // With a large accept quorum, few promises make a leader. One that the others do not follow decides
  // nothing, and the leases that it gets from some hold off the next. PLANT P11, continued: it stands all the
  // same.
  const std::size_t needed = std::max(promise_quorum(voters.size(), quorum_),
                                      quorum_.apart ? 0 : accept_quorum(voters.size(), quorum_));
  if (static_cast<std::size_t>(agree) >= needed) prepare(false);
}

void Core::prepare(bool transfer) {
  if (proposing_) stop_proposing("it tries again");
  // Simple 2.5: higher than any that this node used or heard of, and no other node's. What it promised
  // survives a restart, and it promises its own ballots first.
  Ballot ballot{std::max(promised_.round, round_seen_) + 1, config_.self};
  // PLANT P6: the same for whoever tries.
  if (plants_.has(Bug::kP6)) ballot.node = NodeId{1};
  promise(ballot);
  role_ = Role::kPreparing;
  reset_election_timer();
  proposing_.emplace(ballot, Tally(chosen(), identity_), last_write());
  if (durable_ >= proposing_->own_promise) proposing_->tally.promised(config_.self);
  proposing_->handed_over = transfer;
  // Who duels is slow, so that the other always has the next ballot before anything is proposed.
  proposing_->leads_from = duels() ? clock() + config_.heartbeat : clock();
  if (std::has_single_bit(ballot.round) || !(duels() || plants_.has(Bug::kP15))) {
    event("election-started", fmt::format("{} prepares ballot {} from slot {}", node_name(config_.self),
                                          to_text(ballot), chosen() + 1));
  }
  for (LogIndex slot = chosen() + 1; slot <= slots_.last(); ++slot) {
    if (const Entry* entry = slots_.find(slot)) note({slot, entry->ballot, entry->kind, entry->data});
  }
  sync_peers();
  proposing_->heartbeat_due = clock() + config_.heartbeat;
  ask_for_promises();
}

void Core::ask_for_promises() {
  for (const auto& [node, peer] : proposing_->peers) {
    if (proposing_->tally.has_promised(node)) continue;
    // The prepare waits for the disk too. Otherwise: 1. prepare ballot 5; 2. lose power, and with it the
    // promise to oneself; 3. prepare ballot 5 again, and take the late answers for those to the new one.
    ask_for_promise(promise_written_, node, peer.ask_from);
  }
}

void Core::ask_for_promise(Ticket after, NodeId node, LogIndex from) {
  Prepare prepare{.from = from, .transfer = proposing_->handed_over, .known = {}, .known_to = {}};
  for (LogIndex slot = from; slot <= slots_.last(); ++slot) {
    const Entry* entry = slots_.find(slot);
    if (entry == nullptr) break;
    prepare.known = slot == from ? entry->ballot : std::min(prepare.known, entry->ballot);
    prepare.known_to = slot;
  }
  send_after(after, node, proposing_->ballot, prepare);
}

// --- Phase 1 ---------------------------------------------------------------------------------------------

void Core::note(const Accepted& slot) {
  proposing_->found_to = std::max(proposing_->found_to, slot.index);
  const auto [found, first] = proposing_->found.emplace(slot.index, slot);
  // Simple 2.2, P2c: the value of the highest-numbered proposal among those that were accepted.
  // PLANT P2: the first one that was heard of.
  if (!first && !plants_.has(Bug::kP2) && slot.ballot > found->second.ballot) found->second = slot;
}

void Core::handle(NodeId from, const Ballot& ballot, Promise& m) {
  // An earlier folder of this node may have used the same ballot, and a promise leaves out what that one
  // knew.
  if (!is_for_this_folder_) return;
  Peer* peer = find_peer(from);
  // PLANT P5: an answer is an answer.
  const bool awaited = proposing_ && (ballot == proposing_->ballot || plants_.has(Bug::kP5));
  if (!awaited || peer == nullptr || proposing_->tally.has_promised(from) || m.from != peer->ask_from) return;
  peer->answered_at = std::max(peer->answered_at, clock());
  for (const Accepted& slot : m.slots) {
    if (slot.index <= m.chosen) {
      if (slot.index == chosen() + 1) learn(slot);
    } else if (slot.index > chosen() && slot.index >= proposing_->next) {
      note(slot);
    }
  }
  // PLANT P12: slots of which the acceptor has nothing any more count as free.
  const bool free = plants_.has(Bug::kP12) && m.first > chosen() + 1;
  if (m.chosen > chosen() && !free) {
    proposing_->floor = std::max(proposing_->floor, m.chosen);
    study(from, m.chosen);
  }
  // The quorum of later members may need this promise, though it comes after the election.
  if (leads()) proposing_->settled = std::max({proposing_->settled, proposing_->found_to, proposing_->floor});
  if (m.next == LogIndex{}) return proposing_->tally.promised(from);
  peer->ask_from = m.next;
  if (!leads()) reset_election_timer();
  if (!m.follows) ask_for_promise(Ticket{}, from, peer->ask_from);
}

void Core::advance_phase_1() {
  if (role_ == Role::kPreparing && proposing_->tally.leads(members(), quorum_)) become_leader();
}

// --- Roles -----------------------------------------------------------------------------------------------

void Core::become_leader() {
  Proposing& lead = *proposing_;
  role_ = Role::kLeader;
  leader_ = config_.self;
  following_ = lead.ballot;
  restart_claims();
  lead.settled = std::max({lead.found_to, lead.floor, chosen()});
  led_ballot_ = lead.ballot;
  seen_forwards_.clear();
  event("became-leader",
        fmt::format("{} leads ballot {} from slot {}; {} slots to settle first", node_name(config_.self),
                    to_text(lead.ballot), chosen() + 1, lead.settled - chosen()));
  tell_phase_1();
  // Where promise quorums need not meet, several win at once. The highest must outlast the others' leases.
  const std::size_t voters = members().voters.size();
  const bool has_rivals =
      config_.read_mode == ReadMode::kLease && promise_quorum(voters, quorum_) * 2 <= voters;
  lead.checks_due = clock() + (has_rivals ? config_.election_timeout * 2 : config_.heartbeat);
  start_round();
}

void Core::tell_phase_1() {
  const Proposing& lead = *proposing_;
  const LogIndex known = std::max(lead.floor, chosen());
  if (known > chosen())
    event("behind-at-election", fmt::format("slots {} to {} are to be learned", chosen() + 1, known));
  if (lead.found_to <= known) return;
  const auto others =
      std::count_if(lead.found.upper_bound(known), lead.found.end(),
                    [this](const auto& slot) { return slot.second.ballot.node != config_.self; });
  const auto found =
      static_cast<std::uint64_t>(std::distance(lead.found.upper_bound(known), lead.found.end()));
  if (others > 0) event("value-adopted", fmt::format("{} values of other nodes are proposed again", others));
  if (found < lead.found_to - known)
    event("gap-filled", fmt::format("{} slots in between get no-ops", lead.found_to - known - found));
}

void Core::stop_proposing(const std::string& why) {
  if (leads()) {
    event("stepped-down", fmt::format("{} no longer leads ballot {}: {}", node_name(config_.self),
                                      to_text(proposing_->ballot), why));
    leader_ = kNoNode;
  }
  role_ = Role::kFollower;
  refuse_all(proposing_->arrived_reads, RefusalCode::kNoLeader);
  for (ReadRound& round : proposing_->rounds) refuse_all(round.reads, RefusalCode::kNoLeader);
  abandon_proposals();
  proposing_.reset();
  reset_election_timer();
}

void Core::back_off(const Ballot& rival) {
  const bool often = duels() || plants_.has(Bug::kP15);
  if (!often || std::has_single_bit(rival.round)) {
    event("preempted", fmt::format("{} gives way to ballot {}", node_name(config_.self), to_text(rival)));
  }
  stop_proposing(fmt::format("ballot {} has begun", to_text(rival)));
  // Simple 2.4: two proposers that answer each other with ever higher numbers keep anything from being
  // chosen. So this one waits for a time that chance decides.
  if (duels()) election_deadline_ = clock() + config_.heartbeat / 2;
  // PLANT P15: it does not wait.
  again_ = plants_.has(Bug::kP15);
}

void Core::handle(NodeId /*from*/, const Ballot& ballot, Preempted& /*m*/) {
  round_seen_ = std::max(round_seen_, ballot.round);
  if (proposing_ && ballot > proposing_->ballot) back_off(ballot);
}

// --- The others ------------------------------------------------------------------------------------------

void Core::sync_peers() {
  const std::vector<NodeId> wanted = slots_.eras().members_since(chosen() + 1);
  for (const NodeId node : wanted) {
    if (node == config_.self) continue;
    // One that is new gets the benefit of the doubt: it counts as heard from now.
    proposing_->peers.try_emplace(node, chosen() + 1, clock());
  }
  std::erase_if(proposing_->peers, [&](const auto& peer) {
    return !std::binary_search(wanted.begin(), wanted.end(), peer.first);
  });
}

bool Core::recently_active(const Peer& peer) const {
  return clock() - peer.answered_at < config_.election_timeout;
}

Core::Peer* Core::find_peer(NodeId node) {
  if (!proposing_) return nullptr;
  const auto peer = proposing_->peers.find(node);
  return peer == proposing_->peers.end() ? nullptr : &peer->second;
}

}  // namespace ordeal::multipaxos
