#include "node/raft/core.h"

#include <fmt/format.h>

#include <algorithm>
#include <typeinfo>

namespace ordeal::raft {

Core::Core(RaftConfig config, PlantSet plants, Recovered recovered, Now now, Rng& rng)
    : LogReplica(std::move(config), std::move(recovered.identity), std::move(recovered.first_writes),
                 recovered.applied, rng),
      plants_(plants),
      quorum_{.half_of_even = plants.has(Bug::kR22), .united = plants.has(Bug::kR13)},
      limits_{config_.inflight_messages_max, config_.inflight_bytes_max},
      log_(std::move(recovered.log)),
      term_(recovered.hard_state.term),
      vote_(recovered.hard_state.vote),
      vote_folder_(recovered.hard_state.vote_folder),
      stable_(log_.last_index()),
      // Thesis 3.8: the commit index may be lost, but what was applied was committed.
      commit_(recovered.applied),
      verified_(recovered.applied),
      asked_number_(incarnation_) {
  // PLANT R2: the vote is forgotten.
  if (plants_.has(Bug::kR2)) vote_ = kNoNode;
  begin(now, rng);
  // A lease counts on this node's promise not to vote for a while, which it may have made just before it
  // stopped.
  if (config_.read_mode == ReadMode::kLease) heard_leader_at_ = clock();
  reset_election_timer();
  for (const Plant& plant : plants_.active()) {
    event("plant-active", fmt::format("PLANTED BUG {}: {}", plant.id, plant.text));
  }
  first_events_ = std::move(out_.events);
}

// --- The step --------------------------------------------------------------------------------------------

Output Core::step(Now now, Rng& rng, std::span<const Input> inputs) {
  begin(now, rng);
  for (const Input& input : inputs) {
    std::visit([this](const auto& given) { take(given); }, input);
  }
  if (!failed_) tick();
  return finish();
}

Output Core::finish() {
  if (!failed_) {
    start_writes();
    if (lead_) {
      advance_commit();
      advance_membership();
    }
    start_reads();
    confirm_rounds();
    if (lead_) {
      replicate();
      advance_transfer();
      leave_if_removed();
    }
    hand_out(log_, commit_);
    answer_ready_reads();
    compact();
    identity_.note(seat());
  }
  log_.trim_cache();
  return end_step(next_wake(), [this](NodeId to, const ForwardReplies& m) { send(to, m); });
}

void Core::tick() {
  enter_cluster();
  expire_requests();
  if (lead_) {
    lead_tick();
  } else if (clock() >= election_deadline_) {
    campaign();
  }
}

MonotonicTime Core::next_wake() const {
  if (failed_) return clock() + seconds(3600);
  MonotonicTime wake = lead_ ? std::min(lead_->heartbeat_due, lead_->checks_due) : election_deadline_;
  if (!forwards_.empty()) wake = std::min(wake, forwards_.begin()->second.deadline);
  if (!asked_.empty()) wake = std::min(wake, asked_.begin()->second.deadline);
  if (!ready_reads_.empty()) wake = std::min(wake, ready_reads_.front().deadline);
  return wake;
}

// --- Inputs ----------------------------------------------------------------------------------------------

void Core::take(const PeerMessage& input) {
  if (failed_) return;
  const std::optional<std::string_view> payload = open_envelope(input);
  if (!payload) return;
  std::optional<Message> message = decode_message(*payload);
  if (!message) {
    drop_malformed(input.from);
    return;
  }
  // PLANT R25, continued: the election timer starts anew, whoever said whatever.
  if (plants_.has(Bug::kR25) && !lead_) reset_election_timer();
  if (!settle_term(input.from, *message)) return;
  const Term term = message->term;
  std::visit([&](auto& body) { handle(input.from, term, body); }, message->body);
}

void Core::take(const StorageDone& input) {
  ORDEAL_CHECK(input.ticket <= issued_);
  durable_ = std::max(durable_, input.ticket);
  if (failed_) return;
  stable_.done(durable_);
  // A candidate's own vote counts like any other: when it cannot be forgotten.
  if (role_ == Role::kCandidate && durable_ >= own_vote_ && votes_.emplace(config_.self, true).second)
    count_votes();
}

bool Core::settle_term(NodeId from, const Message& message) {
  const MessageBody& body = message.body;
  // Requests and their answers are no part of the consensus: they depose nobody.
  if (std::holds_alternative<Forward>(body) || std::holds_alternative<ForwardReplies>(body) ||
      std::holds_alternative<ReadIndexRequest>(body) || std::holds_alternative<ReadIndexReply>(body)) {
    return true;
  }
  // Thesis 9.6: asking changes nothing. A grant may come from a node of an older term.
  if (std::holds_alternative<PreVoteRequest>(body)) return true;
  if (const auto* vote = std::get_if<VoteRequest>(&body); vote != nullptr && message.term >= term_) {
    // Thesis 6.4.1: leases stand on voters that do not help to depose a leader they heard from a moment ago.
    // Without leases, pre-vote alone keeps the peace, and withholding would only cost availability.
    // In this node's own term too: a late answer may have told it of a newer term without telling the leader
    // to which the promise was made.
    if (config_.read_mode == ReadMode::kLease && !vote->transfer && leader_is_alive()) return false;
  }
  if (message.term == term_) return true;
  if (message.term < term_) {
    // PLANT R21: nobody looks in which term it was that the entries were acknowledged.
    if (plants_.has(Bug::kR21) && std::holds_alternative<AppendReply>(body)) return true;
    const auto* granted = std::get_if<PreVoteReply>(&body);
    return granted != nullptr || answer_stale(from, body);
  }
  // Raft 5.1: whoever sees a larger term follows it.
  const bool from_leader = std::holds_alternative<Append>(body) || std::holds_alternative<Heartbeat>(body) ||
                           std::holds_alternative<SnapshotPart>(body) ||
                           std::holds_alternative<CommitNotice>(body) ||
                           std::holds_alternative<TimeoutNow>(body);
  follow(message.term, from_leader ? from : kNoNode);
  return true;
}

bool Core::answer_stale(NodeId from, const MessageBody& body) {
  // The sender must learn of the newer term, else a leader that everybody has left behind goes on for ever,
  // and with pre-vote nobody would tell it.
  if (std::holds_alternative<Append>(body) || std::holds_alternative<Heartbeat>(body) ||
      std::holds_alternative<SnapshotPart>(body)) {
    send_when_durable(from, HeartbeatReply{});
  } else if (std::holds_alternative<VoteRequest>(body)) {
    send_when_durable(from, VoteReply{.granted = false});
  }
  return false;
}

// --- Storage ---------------------------------------------------------------------------------------------

void Core::fail_storage(const Error& error) {
  if (failed_) return;
  if (lead_) stop_leading("its log cannot be read");
  role_ = Role::kFollower;
  leader_ = kNoNode;
  abandon_passed_on();
  stop_participating(error);
}

void Core::persist_hard_state() {
  batch_.put(Space::kLog, Bytes(kHardStateKey), encode_hard_state({term_, vote_, vote_folder_}));
  hard_state_written_ = last_write();
}

// --- What the node says of itself ------------------------------------------------------------------------

ProtocolStatus Core::status() const {
  ProtocolStatus status;
  switch (role_) {
    case Role::kLeader:
      status.role = "leader";
      break;
    case Role::kCandidate:
      status.role = "candidate";
      break;
    case Role::kPreCandidate:
      status.role = "pre-candidate";
      break;
    case Role::kFollower:
      status.role = votes_in(members()) ? "follower" : "learner";
      break;
  }
  status.serving = leader_ != kNoNode;
  tell_repair(members().voters, members().folders, status);
  status.figures = {{"last-term", log_.last_term().value()}};
  status.term = term_;
  status.leader = leader_;
  status.commit = commit_;
  status.applied = executed_;
  status.first_index = log_.first_index();
  status.last_index = log_.last_index();
  status.voters = members().voters;
  status.learners = members().learners;
  for (const NodeId node : members().members()) {
    if (node == config_.self) continue;
    PeerStatus peer{
        .node = node, .match = {}, .state = {}, .learner = !members().is_voter(node) || is_lost(node)};
    if (lead_) {
      const auto progress = lead_->peers.find(node);
      if (progress != lead_->peers.end()) {
        peer.match = progress->second.match();
        peer.state = to_text(progress->second.state());
      }
    }
    status.peers.push_back(std::move(peer));
  }
  for (const Plant& plant : plants_.active()) status.plants.emplace_back(plant.id);
  return status;
}

void Core::inspect(LogIndex marks_from, Inspection& seen) const {
  seen.node = config_.self;
  seen.folder = identity_.folder();
  seen.leader = role_ == Role::kLeader;
  seen.term = term_;
  seen.vote = vote_;
  seen.commit = commit_;
  seen.applied = executed_;
  seen.durable = std::min(stable_.index(), log_.last_index());
  seen.issued = issued_;
  seen.reported = durable_;
  seen.installing = installing_.has_value();
  seen.start = {log_.start().index, log_.start().term, log_.start().chain};
  seen.last = {log_.last_index(), log_.last_term(), log_.last_chain()};
  seen.cuts = log_.cuts();
  seen.last_cut = log_.last_cut();
  seen.configuration = members();
  seen.malformed = malformed_;
  seen.marks.clear();
  const std::deque<Entry>& cache = log_.cache();
  if (cache.empty()) return;
  const LogIndex first = std::max(marks_from, cache.front().index);
  for (LogIndex index = first; index <= log_.last_index(); ++index) {
    const Entry& entry = cache[index - cache.front().index];
    seen.marks.push_back({entry.index, entry.term, entry.chain});
  }
}

Inspection inspect(const Protocol& core, LogIndex marks_from) {
  Inspection seen;
  inspect(core, marks_from, seen);
  return seen;
}

void inspect(const Protocol& core, LogIndex marks_from, Inspection& seen) {
  // The class is final: comparing types is enough, and costs next to nothing where a dynamic_cast would
  // search.
  ORDEAL_CHECK(typeid(core) == typeid(Core));
  static_cast<const Core&>(core).inspect(marks_from, seen);
}

}  // namespace ordeal::raft
