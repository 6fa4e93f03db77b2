// Clients' requests: proposals, refusals, and what followers pass on.

#include "node/raft/core.h"

#include <algorithm>

namespace ordeal::raft {

void Core::take(const ClientRequest& input) {
  ORDEAL_CHECK(!input.command.empty());
  const Origin origin{config_.self, input.id};
  if (failed_) return refuse(origin, RefusalCode::kNoLeader);
  // A node that has lost its state asks the leader, even where reads may lag.
  const bool has_state = identity_.has_cluster() && !identity_.is_recovering();
  if (input.read_only && config_.read_mode == ReadMode::kLocal && has_state)
    return ready_reads_.push_back({LogIndex(), {origin, input.command}, clock() + config_.forward_timeout});
  const bool as_read = input.read_only && config_.read_mode != ReadMode::kLog;
  (as_read ? arrived_reads_ : arrived_writes_).push_back({origin, input.command});
}

void Core::start_writes() {
  if (arrived_writes_.empty()) return;
  std::vector<Request> requests = std::exchange(arrived_writes_, {});
  if (lead_) {
    for (Request& request : requests) propose(request.origin, request.command);
    return;
  }
  if (leader_ == kNoNode) return refuse_all(requests, RefusalCode::kNoLeader);
  if (!config_.forward) return refuse_all(requests, RefusalCode::kNotLeader);
  Forward message{incarnation_, ++forward_message_, {}};
  std::uint64_t bytes = 0;
  for (Request& request : requests) {
    // A message has a limit on the wire; one that is too long would be lost, again and again.
    if (!message.items.empty() && bytes + request.command.size() > config_.append_bytes_max) {
      send(leader_, std::exchange(message, Forward{incarnation_, ++forward_message_, {}}));
      bytes = 0;
    }
    bytes += request.command.size();
    Forwarded forwarded{request.origin.id, clock() + config_.forward_timeout, {}};
    if (plants_.has(Bug::kR23)) forwarded.command = request.command;
    forwards_.emplace(++forward_number_, std::move(forwarded));
    message.items.push_back({RequestId{incarnation_ + forward_number_}, std::move(request.command)});
  }
  send(leader_, std::move(message));
}

void Core::propose(Origin origin, const Bytes& command) {
  // Thesis 3.10: while handing over, nothing new is taken, so that the successor can catch up.
  if (lead_->transfer) return refuse(origin, RefusalCode::kNoLeader);
  // Back-pressure. A single command larger than the limit still goes through alone.
  if (proposed_bytes_ > 0 && proposed_bytes_ + command.size() > config_.uncommitted_bytes_max) {
    return refuse(origin, RefusalCode::kOverloaded);
  }
  append_own(EntryKind::kCommand, command);
  proposals_.push_back({log_.last_index(), command.size(), origin});
  proposed_bytes_ += command.size();
}

// --- Answers ---------------------------------------------------------------------------------------------

void Core::abandon_proposals() {
  // What is committed will still be executed and answered. The rest may or may not be: nobody knows.
  const auto lost = std::find_if(proposals_.begin(), proposals_.end(),
                                 [this](const Proposal& proposal) { return proposal.index > commit_; });
  for (auto proposal = lost; proposal != proposals_.end(); ++proposal) {
    proposed_bytes_ -= proposal->bytes;
    // PLANT R19: the entry still has the term it was given, so it must have gone well.
    if (plants_.has(Bug::kR19) && log_.matches(proposal->index, term_)) {
      answer_from_log(*proposal);
    } else {
      refuse(proposal->origin, RefusalCode::kLeadershipLost);
    }
  }
  proposals_.erase(lost, proposals_.end());
}

void Core::answer_from_log(const Proposal& proposal) {
  const Status read = log_.visit(proposal.index, proposal.index, [&](const Entry& entry) {
    out_.answers.push_back({proposal.origin, entry.data});
    return true;
  });
  static_cast<void>(survives(read));  // Ignored here: finish() sees failed_.
}

// --- Forwarding: the follower's side ---------------------------------------------------------------------

void Core::abandon_passed_on() {
  abandon_forwards();
  for (auto& [number, asked] : std::exchange(asked_, {})) refuse_all(asked.reads, RefusalCode::kNoLeader);
}

void Core::expire_requests() {
  expire_forwards();
  while (!asked_.empty() && asked_.begin()->second.deadline <= clock()) {
    refuse_all(asked_.begin()->second.reads, RefusalCode::kTimeout);
    asked_.erase(asked_.begin());
  }
  expire_ready_reads();
}

void Core::handle(NodeId /*from*/, Term /*term*/, ForwardReplies& m) {
  take_replies(m, [this](RequestId id, const Forwarded& forwarded) {
    // PLANT R23: when it was executed it is passed on once more.
    if (plants_.has(Bug::kR23)) forward_again(id, forwarded.command);
  });
}

void Core::forward_again(RequestId id, const Bytes& command) {
  if (leader_ == kNoNode || lead_) return;
  send(leader_, Forward{incarnation_, ++forward_message_, {{id, command}}});
}

// --- Forwarding: the leader's side -----------------------------------------------------------------------

void Core::handle(NodeId from, Term term, Forward& m) {
  // Taken at most once, however often the network brings it: 1. only the leader of the very term for which it
  // was meant, in the very process that won it, takes it; 2. within that term messages are told apart by
  // their number. Silence is the only safe answer to a repetition: a refusal would say that nothing happened.
  if (term != led_term_ || !admit_forward(from, m.incarnation, m.number)) return;
  for (const Forward::Item& item : m.items) {
    if (lead_) {
      propose({from, item.id}, item.command);
    } else {
      refuse({from, item.id}, RefusalCode::kNotLeader);
    }
  }
}

}  // namespace ordeal::raft
