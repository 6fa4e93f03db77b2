#pragma once
// The Raft core: one class whose roles are spread over files by subject.
//
//   core.cc         the step, who may say what in which term, status
//   election.cc     timers, pre-vote, votes, becoming and ceasing to be leader
//   follower.cc     appends and heartbeats as they arrive
//   leader.cc       appends and heartbeats as they leave, answers to them, the commit rule
//   apply.cc        the commit index, reads that waited for it, compaction
//   requests.cc     proposals and refusals; forwarding, both sides
//   reads.cc        ReadIndex, leases, reads at followers
//   snapshots.cc    sending and receiving
//   membership.cc   joint consensus, learners
//   repair.cc       nodes that have lost their data
//   transfer.cc     handing leadership over
//
// A step takes inputs one after the other, then time, then finishes: what many inputs asked for leaves
// together.

#include "node/kv/state_view.h"
#include "node/log_replica.h"
#include "node/raft/inspection.h"
#include "node/raft/log.h"
#include "node/raft/message.h"
#include "node/raft/plants.h"
#include "node/raft/progress.h"
#include "node/raft/quorum.h"
#include "node/raft/raft.h"
#include "node/raft/stable_mark.h"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::raft {

/// Before every lease and every answer.
inline constexpr MonotonicTime kLongAgo{INT64_MIN / 2};

class Core final : public LogReplica<RaftConfig>, public kv::Viewable {
 public:
  /// What the store remembers.
  struct Recovered {
    Identity identity;
    Log log;
    HardState hard_state;
    LogIndex applied;
    Batch first_writes;  ///< of a new store: the log's beginning
  };
  /// Requires: a valid configuration; `applied` is in the log.
  Core(RaftConfig config, PlantSet plants, Recovered recovered, Now now, Rng& rng);

  Output step(Now now, Rng& rng, std::span<const Input> inputs) override;
  [[nodiscard]] ProtocolStatus status() const override;
  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override;
  Result<Output> transfer(Now now, Rng& rng, NodeId target) override;
  Result<Output> change(Now now, Rng& rng, std::vector<NodeId> voters, std::vector<NodeId> learners) override;
  void inspect(LogIndex marks_from, Inspection& seen) const;
  [[nodiscard]] Standing standing() const override {
    return {role_ == Role::kLeader, term_,           members().joint(),    vote_, commit_,
            log_.last_index(),      stable_.index(), identity_.is_intact()};
  }

 private:
  enum class Role { kFollower, kPreCandidate, kCandidate, kLeader };

  struct RemoteRead {
    NodeId node;
    std::uint64_t number = 0;  ///< of its ReadIndexRequest
  };
  /// Reads that arrived together.
  struct ReadBatch {
    std::vector<Request> local;
    std::vector<RemoteRead> remote;
    [[nodiscard]] bool empty() const { return local.empty() && remote.empty(); }
  };
  /// Reads that wait for a majority to answer heartbeat round `round`.
  struct ReadRound {
    std::uint64_t round = 0;
    LogIndex index;
    ReadBatch reads;
  };
  /// Reads of this follower that wait for the leader's read index.
  struct AskedReads {
    std::vector<Request> reads;
    MonotonicTime deadline;
  };
  /// A learner that shall become a voter is followed in rounds: in each it must reach what was the log's end
  /// when the round began, and the last round must be short (thesis 4.2.1).
  struct CatchUp {
    LogIndex goal;
    MonotonicTime started;
    int rounds = 0;
    bool done = false;
  };
  /// A membership change that waits for its new voters to catch up. What follows is in the log itself.
  struct Change {
    Configuration target;
    std::map<NodeId, CatchUp> joining;
  };
  struct OutgoingSnapshot {
    SnapshotId id;
    LogIndex floor;                 ///< the log is kept from here on while it is under way
    std::optional<LogStart> start;  ///< known when the host has taken it
    std::uint64_t offset = 0;       ///< of `chunk`
    std::optional<Bytes> chunk;     ///< read and not yet acknowledged
    bool last = false;
    std::uint64_t sent_end = 0;  ///< the end of the farthest chunk that was sent
    bool sent_last = false;      ///< that one ends the snapshot
    std::uint64_t taken = 0;     ///< what the receiver said last to have
    MonotonicTime sent_at;
    MonotonicTime progress_at;
  };
  struct IncomingSnapshot {
    SnapshotId id;
    LogStart start;
    std::uint64_t offset = 0;
  };
  /// What only a leader has; gone when it steps down.
  struct Leading {
    LogIndex first_own;  ///< the no-op of this term
    std::map<NodeId, Progress> peers;
    std::map<NodeId, OutgoingSnapshot> snapshots;
    std::uint64_t round = 0;  ///< of the last heartbeats
    MonotonicTime heartbeat_due;
    MonotonicTime checks_due;  ///< apart from the heartbeats, which reads bring forward
    ReadBatch arrived;
    std::deque<ReadRound> rounds;
    std::optional<Transfer> transfer;
    bool lease_void = false;  ///< a TimeoutNow is somewhere on the network
    std::optional<Change> change;
    /// Of a peer whose folder has changed: only an answer to this round or a later one shows that the folder
    /// still exists. An earlier message may come late, from a folder that is gone.
    std::map<NodeId, std::uint64_t> proof_rounds;
    std::map<NodeId, WallTime> wall_promises;  ///< planted bug R9 alone
  };

  // --- core.cc -------------------------------------------------------------------------------------------
  Output finish();
  using LogReplica::take;
  void take(const PeerMessage& input);
  void take(const ClientRequest& input);
  void take(const StorageDone& input);
  void take(const SnapshotTaken& input);
  void take(const SnapshotChunk& input);
  void take(const SnapshotInstalled& input);
  /// Raft 5.1: settles the terms. False when the message is not to be handled further.
  bool settle_term(NodeId from, const Message& message);
  bool answer_stale(NodeId from, const MessageBody& body);
  void tick();
  void fail_storage(const Error& error) override;
  [[nodiscard]] MonotonicTime next_wake() const;
  template <class Body>
  void send(NodeId to, const Body& body) {
    send_payload(Ticket{}, to, encode(term_, body));
  }
  /// Released when everything written so far is durable.
  template <class Body>
  void send_when_durable(NodeId to, const Body& body) {
    send_after(last_write(), to, body);
  }
  template <class Body>
  void send_after(Ticket ticket, NodeId to, const Body& body) {
    send_payload(ticket > durable_ ? ticket : Ticket{}, to, encode(term_, body));
  }
  void persist_hard_state();
  [[nodiscard]] const Configuration& members() const { return log_.configuration(); }
  [[nodiscard]] bool votes_in(const Configuration& configuration) const {
    return configuration.is_voter(config_.self, identity_.folder());
  }
  /// What a quorum has reached. A voter that speaks from another folder than its own has reached `nothing`.
  template <class Value, class ValueOf>
  [[nodiscard]] std::optional<Value> quorum_reached(Value nothing, const ValueOf& value_of) const {
    const auto among = [&](const Folders& folders) {
      return [&, half = &folders](NodeId node) {
        return identity_.counts(*half, node) ? value_of(node) : nothing;
      };
    };
    return joint_reached<Value>(members().voters, among(members().folders), members().outgoing,
                                among(members().outgoing_folders), quorum_);
  }

  // --- election.cc ---------------------------------------------------------------------------------------
  void campaign();
  void start_pre_vote();
  void start_election(bool transfer);
  void count_votes();
  void become_leader();
  void follow(Term term, NodeId leader);
  void stop_leading(std::string why);
  [[nodiscard]] bool may_campaign() const;
  [[nodiscard]] bool leader_is_alive() const;
  [[nodiscard]] bool is_current(LogIndex last_index, Term last_term) const;
  void handle(NodeId from, Term term, PreVoteRequest& m);
  void handle(NodeId from, Term term, PreVoteReply& m);
  void handle(NodeId from, Term term, VoteRequest& m);
  void handle(NodeId from, Term term, VoteReply& m);

  // --- follower.cc ---------------------------------------------------------------------------------------
  bool hear_leader(NodeId from);
  void handle(NodeId from, Term term, Append& m);
  void handle(NodeId from, Term term, Heartbeat& m);
  void handle(NodeId from, Term term, CommitNotice& m);
  /// The log is the leader's up to `index`, which was appended after `prev_index`.
  void acknowledge(NodeId to, LogIndex prev_index, LogIndex index);
  void refuse_append(NodeId from, const Append& m);
  bool link_entries(NodeId from, Append& m, std::size_t fresh);
  bool store_entries(Append& m, std::size_t fresh);
  void follow_commit(LogIndex leader_commit);

  // --- leader.cc -----------------------------------------------------------------------------------------
  void append_own(EntryKind kind, Bytes data);
  void lead_tick();
  void check_leadership();
  void start_round();
  /// Makes the peers those of the configuration; new ones are sent entries from `next` on.
  void sync_peers(LogIndex next);
  void replicate();
  void replicate_to(NodeId to, Progress& peer);
  /// What fits of the entries from peer.next() to `last_wanted`; none when that is before.
  void send_append(NodeId to, Progress& peer, LogIndex last_wanted);
  void advance_commit();
  [[nodiscard]] MonotonicTime quorum_contact() const;
  [[nodiscard]] bool recently_active(const Progress& peer) const;
  [[nodiscard]] Progress* find_peer(NodeId node);
  void handle(NodeId from, Term term, AppendReply& m);
  void handle(NodeId from, Term term, HeartbeatReply& m);

  // --- apply.cc ------------------------------------------------------------------------------------------
  void commit_to(LogIndex index);
  void compact();

  // --- requests.cc ---------------------------------------------------------------------------------------
  void propose(Origin origin, const Bytes& command);
  void abandon_proposals();
  void answer_from_log(const Proposal& proposal);
  /// And the reads that wait for a read index.
  void abandon_passed_on();
  void expire_requests();
  void start_writes();
  void forward_again(RequestId id, const Bytes& command);
  void handle(NodeId from, Term term, Forward& m);
  void handle(NodeId from, Term term, ForwardReplies& m);

  // --- reads.cc ------------------------------------------------------------------------------------------
  void start_reads();
  void ask_read_index();
  void confirm_rounds();
  void confirm(ReadBatch reads, LogIndex index);
  void refuse_reads(ReadBatch& reads);
  [[nodiscard]] bool lease_holds() const { return lease_left(now_) > Duration(); }
  [[nodiscard]] Duration lease_left(Now now) const;
  [[nodiscard]] Duration lease_left_on_wall_clock(WallTime now) const;
  void handle(NodeId from, Term term, ReadIndexRequest& m);
  void handle(NodeId from, Term term, ReadIndexReply& m);

  // --- snapshots.cc --------------------------------------------------------------------------------------
  void start_snapshot(NodeId to, Progress& peer);
  void send_part(NodeId to, OutgoingSnapshot& snapshot);
  void retry_snapshots();
  void stop_snapshot(NodeId to, LogIndex installed);
  void drop_snapshots();
  [[nodiscard]] std::pair<const NodeId, OutgoingSnapshot>* find_snapshot(SnapshotId id);
  bool settle_without_snapshot(NodeId from, const SnapshotPart& m);
  void install(const IncomingSnapshot& snapshot);
  void handle(NodeId from, Term term, SnapshotPart& m);
  void handle(NodeId from, Term term, SnapshotReply& m);

  // --- membership.cc -------------------------------------------------------------------------------------
  void advance_membership();
  void advance_catch_up();
  void propose_configuration(const Configuration& configuration);
  void leave_if_removed();

  // --- repair.cc -----------------------------------------------------------------------------------------
  void enter_cluster();
  [[nodiscard]] Seat seat() const;
  void forget_peer(NodeId node) override;
  [[nodiscard]] bool is_lost(NodeId node) const final;
  void repair_voters();

  // --- transfer.cc ---------------------------------------------------------------------------------------
  [[nodiscard]] NodeId best_successor() const;
  void advance_transfer();
  void handle(NodeId from, Term term, TimeoutNow& m);

  PlantSet plants_;
  QuorumRule quorum_;
  InflightLimits limits_;

  // Durable, or on its way to the disk.
  Log log_;
  Term term_;                  ///< only grows
  NodeId vote_;                ///< in term_; set once per term
  FolderId vote_folder_;       ///< of that candidate
  Ticket hard_state_written_;  ///< the last write of term_ and vote_
  StableMark stable_;

  // Volatile.
  Role role_ = Role::kFollower;
  LogIndex commit_;               ///< only grows
  LogIndex verified_;             ///< follower: the log is known to be the leader's up to here, in term_
  std::map<NodeId, bool> votes_;  ///< (pre-)candidate
  Ticket own_vote_;               ///< candidate: counts when this is durable
  std::optional<Leading> lead_;
  Term led_term_;  ///< the last in which this process has led

  std::uint64_t asked_number_;                 ///< last used; from incarnation_ on
  std::map<std::uint64_t, AskedReads> asked_;  ///< by number, which is by time

  std::optional<IncomingSnapshot> incoming_;
};

}  // namespace ordeal::raft
