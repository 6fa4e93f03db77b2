// Clients' requests: who takes them, refusals, and what is passed on to the leader.

#include "node/multipaxos/core.h"

#include "common/check.h"

#include <algorithm>

namespace ordeal::multipaxos {

void Core::take(const ClientRequest& input) {
  ORDEAL_CHECK(!input.command.empty());
  const Origin origin{config_.self, input.id};
  if (failed_) return refuse(origin, RefusalCode::kNoLeader);
  const bool as_read = input.read_only && config_.read_mode != ReadMode::kLog;
  (as_read ? arrived_reads_ : arrived_writes_).push_back({origin, input.command});
}

void Core::start_requests() {
  if (arrived_writes_.empty() && arrived_reads_.empty()) return;
  std::vector<Request> writes = std::exchange(arrived_writes_, {});
  std::vector<Request> reads = std::exchange(arrived_reads_, {});
  if (leads()) {
    for (Request& write : writes) enqueue(std::move(write));
    std::move(reads.begin(), reads.end(), std::back_inserter(proposing_->arrived_reads));
    return;
  }
  if (leader_ == kNoNode || !config_.forward) {
    const RefusalCode code = leader_ == kNoNode ? RefusalCode::kNoLeader : RefusalCode::kNotLeader;
    refuse_all(writes, code);
    return refuse_all(reads, code);
  }
  std::vector<Forward::Item> items;
  const auto add = [&](Request& request, bool read) {
    forwards_.emplace(++forward_number_, Forwarded{request.origin.id, clock() + config_.forward_timeout, {}});
    items.push_back({RequestId{incarnation_ + forward_number_}, read, std::move(request.command)});
  };
  for (Request& write : writes) add(write, false);
  for (Request& read : reads) add(read, true);
  forward(std::move(items));
}

void Core::enqueue(Request request) {
  // While handing over, nothing new is taken, so that the successor finds no open slot.
  if (proposing_->transfer) return refuse(request.origin, RefusalCode::kNoLeader);
  // Back-pressure. A single command larger than the limit still goes through alone.
  if (proposed_bytes_ > 0 && proposed_bytes_ + request.command.size() > config_.open_bytes_max) {
    return refuse(request.origin, RefusalCode::kOverloaded);
  }
  proposed_bytes_ += request.command.size();
  proposing_->queue.push_back({EntryKind::kCommand, std::move(request.command), request.origin});
}

// --- Answers ---------------------------------------------------------------------------------------------

void Core::abandon_proposals() {
  // What never got a slot never happened.
  for (const Waiting& waiting : std::exchange(proposing_->queue, {})) {
    if (waiting.kind != EntryKind::kCommand) continue;
    proposed_bytes_ -= waiting.data.size();
    refuse(waiting.origin, RefusalCode::kNoLeader);
  }
  // What is known to be chosen will still be executed and answered. The rest may or may not be: the next
  // leader decides.
  while (!proposals_.empty() && proposals_.back().index > chosen()) {
    proposed_bytes_ -= proposals_.back().bytes;
    refuse(proposals_.back().origin, RefusalCode::kLeadershipLost);
    proposals_.pop_back();
  }
}

// --- Passing on ------------------------------------------------------------------------------------------

void Core::forward(std::vector<Forward::Item> items) {
  Forward message{incarnation_, ++forward_message_, {}};
  std::uint64_t bytes = 0;
  for (Forward::Item& item : items) {
    // A message has a limit on the wire; one that is too long would be lost, again and again.
    if (!message.items.empty() && bytes + item.command.size() > config_.append_bytes_max) {
      send(leader_, following_, std::exchange(message, Forward{incarnation_, ++forward_message_, {}}));
      bytes = 0;
    }
    bytes += item.command.size();
    message.items.push_back(std::move(item));
  }
  send(leader_, following_, message);
}

void Core::handle(NodeId /*from*/, const Ballot& /*ballot*/, ForwardReplies& m) {
  take_replies(m, [](RequestId /*id*/, const Forwarded& /*forwarded*/) {});
}

void Core::handle(NodeId from, const Ballot& ballot, Forward& m) {
  // Taken at most once, however often the network brings it: 1. only the leader of the very ballot for which
  // it was meant, in the very process that won it, takes it; 2. within that ballot messages are told apart by
  // their number. Silence is the only safe answer to a repetition: a refusal would say that nothing happened.
  if (ballot != led_ballot_ || !admit_forward(from, m.incarnation, m.number)) return;
  for (Forward::Item& item : m.items) {
    Request request{{from, item.id}, std::move(item.command)};
    if (!leads()) {
      refuse(request.origin, RefusalCode::kNotLeader);
    } else if (item.read && config_.read_mode != ReadMode::kLog) {
      proposing_->arrived_reads.push_back(std::move(request));
    } else {
      enqueue(std::move(request));
    }
  }
}

}  // namespace ordeal::multipaxos
