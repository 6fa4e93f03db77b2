#pragma once
// What the cores of Raft and Multi-Paxos do alike, and what is no part of their consensus. It gathers the
// output of a step, hands committed entries to the host, and answers requests.

#include "common/replay_window.h"
#include "node/identity/identity.h"
#include "node/protocol.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <deque>
#include <map>
#include <utility>

namespace ordeal {

/// The leader's answers to requests that another node passed on.
struct ForwardReplies {
  struct Item {
    RequestId id;
    std::optional<RefusalCode> refused;
    Bytes reply;  ///< empty when refused
    friend bool operator==(const Item&, const Item&) = default;
  };
  NodeId leader;  ///< whom to ask instead; kNoNode when not known
  std::vector<Item> items;
  friend bool operator==(const ForwardReplies&, const ForwardReplies&) = default;
};

[[nodiscard]] inline std::string text_of(const ForwardReplies& m) {
  std::size_t refused = 0;
  for (const ForwardReplies::Item& item : m.items) refused += item.refused.has_value() ? 1 : 0;
  return fmt::format("{} replies, {} refusals", m.items.size() - refused, refused);
}

/// The settings that both cores have.
struct LogReplicaConfig {
  NodeId self;
  /// Voters of a cluster that is born; used only when the store is empty. Empty: this node waits to be added.
  std::vector<NodeId> voters;
  std::vector<NodeId> peers;  ///< as in IdentityConfig
  bool damaged = false;       ///< as in IdentityConfig

  Duration election_timeout = milliseconds(1000);  ///< timeouts are drawn in [1, 2) of it (Raft thesis 9.1)
  Duration heartbeat = milliseconds(100);          ///< less than half of election_timeout
  /// How much longer another node's clock may say that an election timeout is over than the leader's.
  Duration clock_drift_max = milliseconds(100);

  bool forward = true;  ///< a node that does not lead passes requests on; false: Refusal kNotLeader
  Duration forward_timeout = milliseconds(5000);

  std::uint64_t snapshot_every = 10'000;  ///< entries executed beyond the log's beginning before it is cut
  std::uint64_t snapshot_keep = 1'000;    ///< entries kept behind the executed one, for nodes that lag
  std::uint32_t snapshot_chunk_bytes = 256 * 1024;

  std::uint64_t append_bytes_max = 1024 * 1024;      ///< of one message; a single larger entry still goes
  std::uint64_t apply_entries_max = 4'096;           ///< handed to the host and not yet reported as executed
  std::uint64_t apply_bytes_max = 32 * 1024 * 1024;  ///< and their bytes
  std::uint64_t cache_bytes_max = 32 * 1024 * 1024;  ///< recent entries kept in memory

  std::vector<std::string> plants;  ///< ids of the core's all_plants()

  [[nodiscard]] IdentityConfig identity() const { return {self, voters, peers, damaged, heartbeat}; }
};

template <class Config>
class LogReplica : public Protocol, public LeadershipControl, public MembershipControl {
 public:
  LeadershipControl* leadership() override { return this; }
  MembershipControl* membership() override { return this; }

 protected:
  /// An entry of this leader for which somebody waits, or that counts against the back-pressure.
  struct Proposal {
    LogIndex index;
    std::uint64_t bytes = 0;
    Origin origin;
  };
  struct Request {
    Origin origin;
    Bytes command;
  };
  /// A read that may be answered as soon as the state includes entry `index`.
  struct ReadyRead {
    LogIndex index;
    Request request;
    MonotonicTime deadline;
  };
  struct Forwarded {
    RequestId id;
    MonotonicTime deadline;
    Bytes command;  ///< Raft's planted bug R23 alone
  };
  struct Transfer {
    NodeId target;
    MonotonicTime deadline;
    bool asked = false;  ///< the target was told to take over
  };
  struct Installing {
    SnapshotId id;
    LogIndex index;
  };

  LogReplica(Config config, Identity identity, Batch first_writes, LogIndex applied, Rng& rng)
      : config_(std::move(config)),
        identity_(std::move(identity)),
        batch_(std::move(first_writes)),
        handed_out_(applied),
        executed_(applied),
        incarnation_(rng.next()) {}

  [[nodiscard]] MonotonicTime clock() const { return now_.monotonic; }

  void begin(Now now, Rng& rng) {
    now_ = now;
    rng_ = &rng;
    std::swap(out_.events, first_events_);
  }

  /// `send(to, replies)` puts a message into the output.
  template <class Send>
  Output end_step(MonotonicTime next_wake, const Send& send) {
    if (failed_) {
      // What this step decided hangs on a log that cannot be read: none of it leaves.
      Output refused;
      refused.refusals = std::move(out_.refusals);
      refused.events = std::move(out_.events);
      out_ = std::move(refused);
      batch_ = {};
      replies_.clear();
    }
    flush_replies(send);
    out_.next_wake = next_wake;
    if (!failed_)
      identity_.finish(clock(), {leader_ != kNoNode, [this](NodeId node) { return is_lost(node); }},
                       {batch_, issued_ + 1, durable_}, out_);
    if (!batch_.empty()) out_.writes.push_back({++issued_, std::exchange(batch_, {})});
    rng_ = nullptr;
    return std::move(out_);  // A vector that was moved from is empty: ready for the next step.
  }

  /// The core's message in `input`, if it has one for this cluster.
  [[nodiscard]] std::optional<std::string_view> open_envelope(const PeerMessage& input) {
    const Identity::Heard heard = identity_.hear(input);
    if (heard.is_malformed) drop_malformed(input.from);
    if (heard.is_other_folder) forget_peer(input.from);
    is_for_this_folder_ = heard.is_for_this_folder;
    return heard.body;
  }

  /// Forgets what this node has acknowledged, voted and promised.
  virtual void forget_peer(NodeId node) = 0;
  /// Whether `node` is a voter whose folder is not the one that speaks for it.
  [[nodiscard]] virtual bool is_lost(NodeId node) const = 0;

  /// A membership that the node replays on its way may be long gone.
  [[nodiscard]] bool has_caught_up() const {
    return heard_commit_ > LogIndex() && executed_ >= heard_commit_;
  }
  void hear_commit(LogIndex commit) { heard_commit_ = std::max(heard_commit_, commit); }

  /// Fills in what the node says of its repair.
  void tell_repair(const std::vector<NodeId>& voters, const Folders& folders, ProtocolStatus& status) const {
    status.recovering = identity_.is_recovering();
    status.serving = status.serving && !status.recovering;
    status.advice = identity_.advice(voters, folders, leader_ != kNoNode);
  }

  void drop_malformed(NodeId from) {
    ++malformed_;
    // One event for 1, 2, 4, 8 ... of them: a flood does not fill the host's log.
    if (std::has_single_bit(malformed_)) {
      event("message-dropped",
            fmt::format("{} malformed messages so far, the last from {}", malformed_, node_name(from)));
    }
  }

  /// The write that holds everything written so far.
  [[nodiscard]] Ticket last_write() const { return batch_.empty() ? issued_ : issued_ + 1; }

  void send_payload(Ticket after, NodeId to, Bytes payload) {
    if (out_.sends.empty()) out_.sends.reserve(8);  // A leader sends to every peer.
    out_.sends.push_back({to, identity_.seal(to, std::move(payload)), after});
  }

  void event(std::string name, std::string text) {
    out_.events.push_back({std::move(name), std::move(text)});
  }

  void take(const Executed& input) {
    executed_ = std::max(executed_, std::min(input.index, handed_out_));
    while (!unexecuted_.empty() && unexecuted_.front().first <= executed_) {
      unexecuted_bytes_ -= unexecuted_.front().second;
      unexecuted_.pop_front();
    }
    for (const Executed::Remote& remote : input.replies) reply({remote.origin, remote.id}, remote.reply);
  }

  void refuse(const Origin& origin, RefusalCode code) {
    if (origin.node == config_.self) {
      out_.refusals.push_back({origin.id, code, other_leader(), Ticket{}});
    } else {
      replies_[origin.node].push_back({origin.id, code, {}});
    }
  }

  void refuse_all(std::vector<Request>& requests, RefusalCode code) {
    for (const Request& request : requests) refuse(request.origin, code);
    requests.clear();
  }

  void reply(const Origin& origin, Bytes reply) {
    if (origin.node != config_.self)
      replies_[origin.node].push_back({origin.id, std::nullopt, std::move(reply)});
  }

  /// Whom a refused client may ask instead.
  [[nodiscard]] NodeId other_leader() const { return leader_ == config_.self ? kNoNode : leader_; }

  [[nodiscard]] Error not_leading() const {
    const std::string whom =
        leader_ == kNoNode ? "no leader is known; try again later" : "ask " + node_name(leader_);
    return Error{ErrorCode::kUnavailable, "this node does not lead; " + whom};
  }

  template <class OutgoingSnapshot>
  void read_chunk(OutgoingSnapshot& snapshot, std::uint64_t offset) {
    snapshot.offset = offset;
    snapshot.chunk.reset();
    out_.snapshots.emplace_back(SnapshotRead{snapshot.id, offset, config_.snapshot_chunk_bytes});
  }

  template <class Send>
  void flush_replies(const Send& send) {
    for (auto& [node, items] : std::exchange(replies_, {})) {
      ForwardReplies message{other_leader(), {}};
      std::uint64_t bytes = 0;
      for (ForwardReplies::Item& item : items) {
        if (!message.items.empty() && bytes + item.reply.size() > config_.append_bytes_max) {
          send(node, std::exchange(message, ForwardReplies{other_leader(), {}}));
          bytes = 0;
        }
        bytes += item.reply.size();
        message.items.push_back(std::move(item));
      }
      if (!message.items.empty()) send(node, message);
    }
  }

  /// Gives the host the entries up to `commit`, as far as it has room.
  template <class Log>
  void hand_out(const Log& log, LogIndex commit) {
    if (installing_ || handed_out_ >= commit) return;
    const auto room = [this] {
      return handed_out_ - executed_ < config_.apply_entries_max &&
             unexecuted_bytes_ < config_.apply_bytes_max;
    };
    if (!room()) return;
    const Status read = log.visit(handed_out_ + 1, commit, [&](const auto& entry) {
      if (!room()) return false;
      CommittedEntry committed{.index = entry.index, .command = {}, .origin = std::nullopt};
      if (entry.kind == decltype(entry.kind)::kCommand) committed.command = entry.data;
      if (!proposals_.empty() && proposals_.front().index == entry.index) {
        committed.origin = proposals_.front().origin;
        proposed_bytes_ -= proposals_.front().bytes;
        proposals_.pop_front();
      }
      handed_out_ = entry.index;
      unexecuted_.emplace_back(entry.index, entry.data.size());
      unexecuted_bytes_ += entry.data.size();
      out_.committed.push_back(std::move(committed));
      return true;
    });
    static_cast<void>(survives(read));  // Ignored here: end_step() sees failed_.
  }

  void make_ready(std::vector<Request> reads, LogIndex index) {
    for (Request& read : reads)
      ready_reads_.push_back({index, std::move(read), clock() + config_.forward_timeout});
  }

  void answer_ready_reads() {
    if (installing_ || ready_reads_.empty()) return;
    // Raft thesis 6.4: a read waits until the state has everything up to its read index.
    const auto waits = [this](const ReadyRead& ready) { return ready.index > handed_out_; };
    const auto ready = std::stable_partition(ready_reads_.begin(), ready_reads_.end(), waits);
    for (auto it = ready; it != ready_reads_.end(); ++it)
      out_.answers.push_back({it->request.origin, std::move(it->request.command)});
    ready_reads_.erase(ready, ready_reads_.end());
  }

  void expire_ready_reads() {
    std::erase_if(ready_reads_, [this](const ReadyRead& ready) {
      if (ready.deadline > clock()) return false;
      refuse(ready.request.origin, RefusalCode::kTimeout);
      return true;
    });
  }

  void reset_election_timer() {
    // Paxos Made Simple 2.4: progress needs one distinguished proposer. Chance keeps two from going on at the
    // same pace.
    const auto range = static_cast<std::uint64_t>(config_.election_timeout.ns());
    const auto extra = static_cast<std::int64_t>(rng_->below(range));
    election_deadline_ = clock() + config_.election_timeout + nanoseconds(extra);
  }

  void expire_forwards() {
    while (!forwards_.empty() && forwards_.begin()->second.deadline <= clock()) {
      refuse({config_.self, forwards_.begin()->second.id}, RefusalCode::kTimeout);
      forwards_.erase(forwards_.begin());
    }
  }

  /// The leader to which they were passed on may have taken them into its log.
  void abandon_forwards() {
    for (const auto& [number, forwarded] : std::exchange(forwards_, {}))
      refuse({config_.self, forwarded.id}, RefusalCode::kTimeout);
  }

  /// Whether this leader sees the message with forwarded requests for the first time.
  [[nodiscard]] bool admit_forward(NodeId from, std::uint64_t incarnation, std::uint64_t number) {
    constexpr std::size_t kSendersMax = 4096;  // Restarts make new ones.
    const auto sender = std::pair(from, incarnation);
    if (seen_forwards_.size() >= kSendersMax && !seen_forwards_.contains(sender)) return false;
    return seen_forwards_[sender].admit(number);
  }

  /// Calls `executed(id, forwarded)` for each open request that the leader did not refuse.
  template <class OnExecuted>
  void take_replies(ForwardReplies& m, const OnExecuted& executed) {
    for (ForwardReplies::Item& item : m.items) {
      const auto forwarded = forwards_.find(item.id.value() - incarnation_);
      if (forwarded == forwards_.end()) continue;  // Answered before, or timed out.
      const RequestId id = forwarded->second.id;
      if (!item.refused) executed(item.id, forwarded->second);
      forwards_.erase(forwarded);
      if (item.refused) {
        out_.refusals.push_back({id, *item.refused, m.leader, Ticket{}});
      } else {
        out_.forwarded_replies.push_back({id, std::move(item.reply)});
      }
    }
  }

  /// The node's part ends here.
  virtual void fail_storage(const Error& error) = 0;
  /// The last step of fail_storage.
  void stop_participating(const Error& error) {
    for (const ReadyRead& ready : std::exchange(ready_reads_, {}))
      refuse(ready.request.origin, RefusalCode::kNoLeader);
    refuse_all(arrived_reads_, RefusalCode::kNoLeader);
    refuse_all(arrived_writes_, RefusalCode::kNoLeader);
    failed_ = true;
    event("storage-error", "this node stops participating: " + error.message);
  }

  /// True when fine; else the node has failed.
  bool survives(const Status& status) {
    if (!status) fail_storage(status.error());
    return status.ok();
  }

  Config config_;
  Identity identity_;
  Batch batch_;     ///< of the step under way
  Ticket issued_;   ///< the last ticket given out
  Ticket durable_;  ///< reported by the host; only grows

  NodeId leader_;  ///< of the current term or ballot; kNoNode: not known
  MonotonicTime election_deadline_;
  std::optional<MonotonicTime> heard_leader_at_;
  LogIndex handed_out_;  ///< given to the host for execution; only grows, and is committed
  LogIndex executed_;    ///< reported by the host; only grows, <= handed_out_
  std::deque<std::pair<LogIndex, std::uint64_t>> unexecuted_;  ///< sizes of what was handed out
  std::uint64_t unexecuted_bytes_ = 0;
  std::optional<Installing> installing_;

  std::vector<Request> arrived_writes_;  ///< of this step
  std::vector<Request> arrived_reads_;   ///< of this step
  std::vector<ReadyRead> ready_reads_;
  /// By sender and incarnation, since this node last became the leader.
  std::map<std::pair<NodeId, std::uint64_t>, ReplayWindow> seen_forwards_;
  std::deque<Proposal> proposals_;    ///< of this node as leader, not yet handed out, in order of index
  std::uint64_t proposed_bytes_ = 0;  ///< of these, and of commands that wait for a place in the log
  std::map<NodeId, std::vector<ForwardReplies::Item>> replies_;  ///< to leave at the end of the step
  /// Random: what this process names in messages counts from here, so that a late answer to an earlier life
  /// of the node answers nothing of this one.
  std::uint64_t incarnation_;
  std::uint64_t forward_number_ = 0;             ///< last used
  std::uint64_t forward_message_ = 0;            ///< last used
  std::map<std::uint64_t, Forwarded> forwards_;  ///< by number, which is by time

  bool failed_ = false;
  std::uint64_t malformed_ = 0;
  std::vector<Event> first_events_;

  // Of the step under way.
  Now now_;
  Rng* rng_ = nullptr;
  Output out_;
  LogIndex heard_commit_;           ///< the highest that a leader has told of
  bool is_for_this_folder_ = true;  ///< of the message that is being handled
};

}  // namespace ordeal
