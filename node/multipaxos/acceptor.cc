// The acceptor: what it promises, what it accepts, and whom it follows.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

namespace {
/// Chosen slots that a promise brings along, so that a new leader that is a little behind need not ask again.
constexpr std::uint64_t kTaughtMax = 64;
/// Messages that answer one prepare. Each round trip costs time in which nobody leads; all at once might be
/// more than the network takes before the prepare is repeated.
constexpr int kPromiseParts = 16;
}  // namespace

// --- Promises --------------------------------------------------------------------------------------------

void Core::promise(const Ballot& ballot) {
  if (ballot <= promised_) return;
  promised_ = ballot;
  asked_from_ = LogIndex{};
  round_seen_ = std::max(round_seen_, ballot.round);
  if (proposing_ && proposing_->ballot < ballot) back_off(ballot);
  if (leader_ != kNoNode) abandon_forwards();
  leader_ = kNoNode;
  // PLANT P1: it stays in memory.
  if (plants_.has(Bug::kP1)) return;
  batch_.put(Space::kLog, Bytes(kPromiseKey), encode_promise(promised_));
  promise_written_ = last_write();
}

void Core::preempt(NodeId from) {
  // The sender must learn of the higher ballot, else a leader that everybody has left behind goes on for
  // ever.
  send(from, promised_, Preempted{});
}

bool Core::is_withheld(NodeId from) const {
  // Live 5.2: leases stand on acceptors that promise nobody else anything while the leader is alive. Without
  // leases, surveys keep the peace, and withholding would only cost availability.
  return config_.read_mode == ReadMode::kLease && from != leader_ && leader_is_alive();
}

void Core::handle(NodeId from, const Ballot& ballot, Prepare& m) {
  // Simple 2.2, phase 1b: a promise for a number greater than that of any prepare answered before. An equal
  // one is a repetition, or asks for the rest of a long answer.
  if (ballot < promised_) return preempt(from);
  if (ballot > promised_) {
    if (!m.transfer && is_withheld(from)) return;
    promise(ballot);
  }
  // Whoever has promised gives the proposer time, as long as it gets on. One that only repeats itself may be
  // cut off from the others.
  if (m.from > asked_from_) {
    asked_from_ = m.from;
    asked_at_ = clock();
    if (!duels()) reset_election_timer();
  }
  LogIndex next = m.from;
  for (int part = 1; next != LogIndex{}; ++part) {
    Promise report = report_slots(m, next);
    next = part < kPromiseParts ? report.next : LogIndex{};
    report.follows = next != LogIndex{};
    // Simple 2.5: in stable storage before the answer leaves.
    send_after(last_write(), from, ballot, report);
  }
}

bool Core::helps_another(NodeId node) const {
  return asked_from_ != LogIndex{} && promised_.node != node &&
         clock() - asked_at_ < config_.election_timeout;
}

Promise Core::report_slots(const Prepare& asked, LogIndex from) {
  Promise report{
      .from = from, .first = slots_.start().index + 1, .chosen = chosen(), .next = {}, .slots = {}};
  std::uint64_t bytes = 0;
  const auto add = [&](const Entry& entry) {
    if (bytes > 0 && bytes + entry.data.size() > config_.append_bytes_max) {
      report.next = entry.index;
      return false;
    }
    bytes += entry.data.size() + 1;
    report.slots.push_back({entry.index, entry.ballot, entry.kind, entry.data});
    return true;
  };
  // PLANT P7: what is chosen is done with, and not worth a word.
  if (plants_.has(Bug::kP7)) report.chosen = LogIndex{};
  // Simple 3: phase 1 is for all slots from `from` on, chosen ones too. A proposer that lacks many of them is
  // told how many, and learns them like everybody else.
  const bool brings_chosen = from >= report.first && from <= report.chosen && chosen() - from < kTaughtMax;
  if (brings_chosen && !survives(slots_.visit(from, chosen(), add))) return report;
  for (LogIndex slot = std::max(from, chosen() + 1); slot <= slots_.last(); ++slot) {
    const Entry* entry = slots_.find(slot);
    // Simple 2.2, P2c: the highest ballot decides, so that a lower one than the proposer's own is no news.
    const bool news = entry != nullptr && (slot > asked.known_to || entry->ballot > asked.known);
    if (report.next != LogIndex{} || (news && !add(*entry))) break;
  }
  return report;
}

// --- Acceptances -----------------------------------------------------------------------------------------

bool Core::hear_leader(NodeId from, const Ballot& ballot) {
  if (ballot < promised_) {
    preempt(from);
    return false;
  }
  // To follow is to promise. The sender may have won among earlier members, who knew nothing of the lease.
  if (ballot > promised_ && is_withheld(from)) return false;
  // Two leaders with one ballot cannot be; when a planted bug makes them, the log must show it, not a crash.
  if (proposing_ && proposing_->ballot == ballot) {
    event("two-leaders", fmt::format("{} claims to lead ballot {}, which {} already leads", node_name(from),
                                     to_text(ballot), node_name(config_.self)));
    return false;
  }
  // Complex 2.2: to accept is to promise, also for who missed the prepare.
  // PLANT P4: it is not.
  if (!plants_.has(Bug::kP4)) promise(ballot);
  follow(from, ballot);
  return true;
}

void Core::follow(NodeId leader, const Ballot& ballot) {
  if (proposing_) back_off(ballot);
  if (leader_ != leader || following_ != ballot) {
    if (leader_ != kNoNode) abandon_forwards();
    leader_ = leader;
    following_ = ballot;
    restart_claims();
    event("follows", fmt::format("{} follows {} in ballot {}", node_name(config_.self), node_name(leader),
                                 to_text(ballot)));
  }
  role_ = Role::kFollower;
  dismissed_ = false;
  heard_leader_at_ = clock();
  if (!duels()) reset_election_timer();
}

void Core::restart_claims() {
  claims_.clear();
  received_ = accepted_ = chosen();
}

void Core::claim(LogIndex received) {
  received_ = std::max(received_, received);
  if (!claims_.empty() && claims_.back().ticket == last_write()) {
    claims_.back().received = received_;
  } else if (last_write() > durable_) {
    claims_.push_back({last_write(), received_});
  } else {
    accepted_ = received_;
  }
}

void Core::handle(NodeId from, const Ballot& ballot, Accept& m) {
  // PLANT P3: what counts is the ballot under which this slot was accepted last.
  const Entry* old = slots_.find(m.first);
  const bool late = plants_.has(Bug::kP3) && ballot < promised_ && (old == nullptr || old->ballot <= ballot);
  if (!late && !hear_leader(from, ballot)) return;
  const LogIndex last = store_values(ballot, m);
  if (last < m.first) return;
  if (ballot == following_ && m.first <= received_ + 1) {
    LogIndex received = std::max(received_, last);
    // What came before its turn counts now.
    for (const Entry* next = slots_.find(received + 1); next != nullptr && next->ballot == ballot;
         next = slots_.find(received + 1)) {
      ++received;
    }
    claim(received);
  }
  follow_chosen(from, m.chosen);
  // Simple 2.5: durable before the answer leaves. Also when it was a repetition that left nothing to write:
  // what it repeats may be on its way to the disk still.
  // PLANT P10: mostly it is not waited for.
  const bool waits = !plants_.has(Bug::kP10) || ++answered_accepts_ % 4 == 0;
  send_after(waits ? last_write() : Ticket{}, from, ballot, AcceptReply{m.first, last});
}

LogIndex Core::store_values(const Ballot& ballot, Accept& m) {
  LogIndex slot = m.first;
  for (Accept::Value& value : m.values) {
    // Who is too far behind has to learn before it can accept.
    if (slot > chosen() + Slots::kOpenMax) break;
    const Entry* old = slots_.find(slot);
    // A slot that is known to be chosen has this very value (Simple 2.2, P2), and a repetition is no news.
    // PLANT P8: whatever is there stays.
    const bool stays =
        slot <= chosen() || (old != nullptr && (old->ballot == ballot || plants_.has(Bug::kP8)));
    if (!stays) {
      const std::uint64_t print = fingerprint(value.kind, value.data);
      tell_replaced(old, print);
      slots_.accept({slot, ballot, value.kind, std::move(value.data), print, issued_ + 1}, batch_);
    }
    ++slot;
  }
  return slot - 1;
}

void Core::tell_replaced(const Entry* old, std::uint64_t value) {
  if (old == nullptr || old->value == value) return;
  event("log-cut", fmt::format("{} has a different value in slot {} than the one proposed in ballot {}",
                               node_name(config_.self), old->index, to_text(old->ballot)));
}

void Core::handle(NodeId from, const Ballot& ballot, Heartbeat& m) {
  if (!hear_leader(from, ballot)) return;
  follow_chosen(from, m.chosen);
  // Who executed the same has the same chain (Live 6.2: checksums find replicas that went apart).
  const bool comparable = m.chosen <= chosen() && m.chosen >= slots_.start().index;
  if (comparable && slots_.chain_at(m.chosen) != m.chain && !std::exchange(diverged_, true)) {
    event("diverged", fmt::format("{} and {} have executed different commands up to slot {}",
                                  node_name(config_.self), node_name(from), m.chosen));
  }
  // The promise must be durable, as for every answer that a quorum is counted from; slots need not be.
  send_after(promise_written_, from, ballot,
             HeartbeatReply{m.round, m.sent_at, received_, accepted_, chosen()});
}

void Core::handle(NodeId from, const Ballot& ballot, ChosenNotice& m) {
  if (hear_leader(from, ballot)) follow_chosen(from, m.chosen);
}

}  // namespace ordeal::multipaxos
