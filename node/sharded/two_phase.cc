// Two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, 1986). A coordinator stores only
// commits, so a transaction that it does not know has aborted. Locks follow wait-die (Rosenkrantz,
// Stearns and Lewis, 1978): a transaction waits only for younger ones. So there is no deadlock, and the
// oldest transaction gets its locks.

#include "common/check.h"
#include "node/kv/codec.h"
#include "node/kv/request_notes.h"
#include "node/sharded/core.h"
#include "node/sharded/parts.h"

#include <algorithm>
#include <map>

namespace ordeal::sharded {
namespace {

constexpr char kCommitPrefix = 'c';
constexpr char kPreparedPrefix = 'p';

class TwoPhase final : public Core {
 public:
  explicit TwoPhase(Setup setup) : Core(std::move(setup)) {}

 private:
  /// The coordinator is collecting the votes.
  struct Voting {
    RequestId client;
    Parts parts;
    bool read_only = false;
    std::uint64_t began = 0;  ///< Lamport time
    MonotonicTime until;
    MonotonicTime retry_at = {};
  };
  /// The coordinator has stored the commit, and waits for acknowledgements.
  struct Committing {
    std::vector<Part> waited_for;
    MonotonicTime since;
    MonotonicTime retry_at = {};
  };
  /// The home has voted yes, and must hold its locks until it learns the outcome.
  struct InDoubt {
    PreparedRecord record;
    MonotonicTime retry_at = {};
    std::uint64_t began = 0;  ///< 0 after a restart, so that nothing waits for it
  };
  /// The home has not voted, because younger transactions hold the locks.
  struct Waiter {
    Message request;
    std::vector<Lock> locks;
  };
  /// The older one is less.
  using Age = std::pair<std::uint64_t, TransactionId>;

  [[nodiscard]] Doings doings() const override {
    Doings all;
    for (const auto& [id, voting] : voting_) all.emplace_back(id, "collects votes");
    for (const auto& [id, committing] : committing_) all.emplace_back(id, "committed, awaits acks");
    for (const auto& [age, waiter] : waiters_) all.emplace_back(age.second, "waits for locks");
    for (const auto& [id, doubt] : in_doubt_) {
      all.emplace_back(id, "in doubt, locks");
      for (const Lock& lock : doubt.record.locks)
        all.back().second += " " + lock.key + (lock.exclusive ? "" : " (shared)");
    }
    return all;
  }

  Status recover() override {
    Status status = load(kCommitPrefix, [this](std::string_view bytes) {
      std::optional<CoordinatorRecord> record = decode_coordinator_record(bytes);
      if (record) committing_.emplace(record->id, Committing{std::move(record->parts), {}});
      return record.has_value();
    });
    if (!status.ok() || planted(Bug::kT1)) return status;  // PLANT T1: the prepared records are not read.
    return load(kPreparedPrefix, [this](std::string_view bytes) {
      const std::optional<PreparedRecord> record = decode_prepared_record(bytes);
      if (record) in_doubt_.emplace(record->id, InDoubt{*record});
      if (record) event("recovered-in-doubt", "a prepared transaction has survived a restart");
      return record.has_value();
    });
  }

  Status handle(NodeId from, Message message) override {
    const Kind kind = message.kind;
    if (kind == Kind::kPrepare) return prepare(message);
    if (kind == Kind::kCommit || kind == Kind::kAbort) finish(message.id, kind == Kind::kCommit);
    if (kind == Kind::kAck) count_ack(from, message.id);
    if (kind == Kind::kInquire) tell_outcome(from, message.id);
    if (kind == Kind::kYes || kind == Kind::kNo) count_vote(std::move(message));
    return {};
  }

  MonotonicTime on_time() override {
    MonotonicTime next = now() + seconds(1);
    const auto is_due = [&](MonotonicTime& retry_at) {
      const bool due = retry_at <= now();
      if (due) retry_at = next_retry();
      next = std::min(next, retry_at);
      return due;
    };
    while (!voting_.empty() && voting_.begin()->second.until <= now()) abort_voting(voting_.begin());
    if (!voting_.empty()) next = std::min(next, voting_.begin()->second.until);
    for (auto& [id, voting] : voting_) {
      if (is_due(voting.retry_at)) ask_for_votes(id, voting);
    }
    if (planted(Bug::kT4)) abort_unacknowledged();
    for (auto& [id, committing] : committing_) {
      if (is_due(committing.retry_at)) tell_all(committing.waited_for, Kind::kCommit, id);
    }
    for (auto& [id, doubt] : in_doubt_) {
      if (is_due(doubt.retry_at)) send(id.coordinator, {Kind::kInquire, id});
    }
    return next;
  }

  // --- The coordinator

  void begin(const TransactionId& id, RequestId client, const kv::Command& command) override {
    const auto inherited = aborted_age_.extract(command.read_only());
    voting_.emplace(
        id, Voting{client, Parts(command, config().shards, Parts::Split::kByHome), command.read_only(),
                   inherited ? inherited.mapped() : tick(), now() + config().vote_timeout});
  }

  void ask_for_votes(const TransactionId& id, const Voting& voting) {
    const Parts& parts = voting.parts;
    for (std::size_t i = 0; i < parts.all().size(); ++i) {
      const Part& part = parts.all()[i];
      if (!parts.has_reply(i))
        send(part.home, {Kind::kPrepare, id, i, part.command, voting_.begin()->first.number, voting.began});
    }
  }

  void count_vote(Message vote) {
    const auto found = voting_.find(vote.id);
    if (found == voting_.end()) return;
    Voting& voting = found->second;
    if (vote.part >= voting.parts.all().size() || voting.parts.has_reply(vote.part)) return;
    if (vote.kind == Kind::kNo) return abort_voting(found);
    voting.parts.set_reply(vote.part, std::move(vote.body));
    if (!voting.parts.has_all_replies()) return;
    const kv::Reply answer = voting.parts.join();
    if (voting.read_only || answer.code != kv::ReplyCode::kCommitted) {
      // All locks were held at once, so the answer is right. An abort releases them, and needs no write.
      tell_all(voting.parts.all(), Kind::kAbort, vote.id);
    } else {
      CoordinatorRecord record{vote.id, voting.parts.all()};
      for (Part& part : record.parts) part.command.clear();
      write(record_key(kCommitPrefix, vote.id), encode(record));  // The transaction commits here.
      const bool is_new = committing_.emplace(vote.id, Committing{std::move(record.parts), now()}).second;
      ORDEAL_CHECK(is_new);
      event("commit-stored");
    }
    reply(voting.client, answer);
    voting_.erase(found);
  }

  void abort_voting(std::map<TransactionId, Voting>::iterator voting) {
    ORDEAL_CHECK(!committing_.contains(voting->first));
    tell_all(voting->second.parts.all(), Kind::kAbort, voting->first);
    refuse(voting->second.client, RefusalCode::kAborted);
    std::uint64_t& age = aborted_age_.try_emplace(voting->second.read_only, UINT64_MAX).first->second;
    age = std::min(age, voting->second.began);
    voting_.erase(voting);
  }

  void count_ack(NodeId home, const TransactionId& id) {
    const auto found = committing_.find(id);
    if (found == committing_.end()) return;
    std::erase_if(found->second.waited_for, [&](const Part& part) { return part.home == home; });
    if (!found->second.waited_for.empty()) return;
    erase(record_key(kCommitPrefix, id));  // No home will ask again.
    committing_.erase(found);
  }

  void tell_outcome(NodeId home, const TransactionId& id) {
    // PLANT T2: without a commit record, the transaction is taken to have aborted.
    if (voting_.contains(id) && !planted(Bug::kT2)) return;
    if (!committing_.contains(id)) event("abort-presumed", "a home in doubt is told to abort");
    send(home, {committing_.contains(id) ? Kind::kCommit : Kind::kAbort, id});
  }

  // PLANT T4: other homes may have committed.
  void abort_unacknowledged() {
    std::erase_if(committing_, [this](const auto& each) {
      if (now() < each.second.since + config().vote_timeout) return false;
      erase(record_key(kCommitPrefix, each.first));
      return true;
    });
  }

  void tell_all(const std::vector<Part>& parts, Kind kind, const TransactionId& id) {
    for (const Part& part : parts) send(part.home, {kind, id});
  }

  // --- A home

  Status prepare(const Message& request) {
    const TransactionId& id = request.id;
    if (!in_doubt_.contains(id)) {
      const Result<kv::Command> command = kv::decode_command(request.body);
      std::vector<Lock> locks;
      for (const kv::Step& step : command.ok() ? command->steps : std::vector<kv::Step>())
        locks.push_back({step.key, step.kind != kv::StepKind::kGet});
      if (!may_lock(request, locks)) return {};
      Batch batch;
      const Result<bool> first =
          kv::note_request(store(), {id.coordinator, id.life, id.number, request.floor}, batch);
      if (!first.ok()) return first.error();
      if (!*first) return {};  // A late copy: the transaction is over.
      auto applied = run(request.body, batch);
      if (!applied.ok()) return applied.error();
      PreparedRecord record{id, std::move(locks), std::move(applied->batch), std::move(applied->reply)};
      batch.put(Space::kLog, record_key(kPreparedPrefix, id), encode(record));
      write(std::move(batch));
      for (const auto& [other, doubt] : in_doubt_) ORDEAL_CHECK(!conflict(record.locks, doubt.record.locks));
      in_doubt_.emplace(id, InDoubt{std::move(record), next_retry(), request.time});
      event("prepared");
      wake_waiters();  // A younger one must not wait for this one.
    }
    send(id.coordinator, {Kind::kYes, id, request.part, in_doubt_.at(id).record.reply});
    return {};
  }

  [[nodiscard]] bool conflict(const std::vector<Lock>& wanted, const std::vector<Lock>& held) const {
    for (const Lock& one : wanted) {
      // PLANT T3: a read may see a transaction at one home, and miss it at another.
      if (!one.exclusive && planted(Bug::kT3)) continue;
      for (const Lock& other : held) {
        if (one.key == other.key && (one.exclusive || other.exclusive)) return true;
      }
    }
    return false;
  }

  /// If not, the transaction waits, or gets a no.
  [[nodiscard]] bool may_lock(const Message& request, const std::vector<Lock>& locks) {
    const Age age(request.time, request.id);
    waiters_.erase(age);
    bool waits = false;
    // Otherwise readers that overlap each other would keep a writer waiting for ever.
    bool dies = std::any_of(waiters_.begin(), waiters_.lower_bound(age),
                            [&](const auto& older) { return conflict(locks, older.second.locks); });
    for (const auto& [id, doubt] : in_doubt_) {
      if (conflict(locks, doubt.record.locks)) (Age(doubt.began, id) < age ? dies : waits) = true;
    }
    if (dies) {
      send(request.id.coordinator, {Kind::kNo, request.id, request.part});
    } else if (waits) {
      waiters_.emplace(age, Waiter{request, locks});
    }
    return !dies && !waits;
  }

  /// Each tries again, the oldest first.
  void wake_waiters() {
    for (auto waiter = waiters_.rbegin(); waiter != waiters_.rend(); ++waiter)
      handle_next(waiter->first.second.coordinator, std::move(waiter->second.request));
    waiters_.clear();
  }

  void finish(const TransactionId& id, bool commits) {
    std::erase_if(waiters_, [&](const auto& waiter) { return waiter.first.second == id; });
    if (auto doubt = in_doubt_.extract(id)) {
      Batch batch = commits ? std::move(doubt.mapped().record.effects) : Batch();
      batch.erase(Space::kLog, record_key(kPreparedPrefix, id));
      write(std::move(batch));
      if (commits) event("commit-applied");
      wake_waiters();
    }
    if (commits) send(id.coordinator, {Kind::kAck, id});
  }

  std::map<TransactionId, Voting> voting_;  ///< all of this life, so the first one is the oldest
  /// Wait-die is fair only if a transaction that tries again keeps its age. Here the clients try again, so
  /// the next transaction that is as read-only takes the age of the oldest that has aborted.
  std::map<bool, std::uint64_t> aborted_age_;
  std::map<TransactionId, Committing> committing_;
  std::map<TransactionId, InDoubt> in_doubt_;
  std::map<Age, Waiter> waiters_;
};

}  // namespace

std::unique_ptr<Core> make_two_phase_core(Setup setup) {
  return std::make_unique<TwoPhase>(std::move(setup));
}

}  // namespace ordeal::sharded
