#pragma once
// The Multi-Paxos core: one class whose roles are spread over files by subject.
//
//   core.cc         the step, storage, status
//   acceptor.cc     promises and acceptances, as prepares, accepts and heartbeats arrive
//   proposer.cc     timers, surveys, phase 1, becoming and ceasing to be leader
//   leader.cc       phase 2: which value goes into which slot, acceptances counted, heartbeats
//   learner.cc      what is chosen, and asking others for it
//   teacher.cc      teaching it, from the log or by a snapshot
//   apply.cc        reads that waited for a slot, compaction
//   requests.cc     proposals and refusals; forwarding, both sides
//   reads.cc        confirmation rounds and leases
//   changes.cc      members; handing leadership over
//   repair.cc       nodes that have lost their data
//
// A step takes inputs one after the other, then time, then finishes: what many inputs asked for leaves
// together.

#include "node/kv/state_view.h"
#include "node/log_replica.h"
#include "node/multipaxos/inspection.h"
#include "node/multipaxos/message.h"
#include "node/multipaxos/multipaxos.h"
#include "node/multipaxos/plants.h"
#include "node/multipaxos/quorum.h"
#include "node/multipaxos/slots.h"
#include "node/multipaxos/tally.h"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::multipaxos {

/// Before every lease and every answer.
inline constexpr MonotonicTime kLongAgo{INT64_MIN / 2};

class Core final : public LogReplica<MultiPaxosConfig>, public kv::Viewable {
 public:
  /// What the store remembers.
  struct Recovered {
    Identity identity;
    Slots slots;
    Ballot promised;
    Batch first_writes;  ///< of a new store: the log's beginning
  };
  /// Requires: a valid configuration.
  Core(MultiPaxosConfig config, PlantSet plants, Recovered recovered, Now now, Rng& rng);

  Output step(Now now, Rng& rng, std::span<const Input> inputs) override;
  [[nodiscard]] ProtocolStatus status() const override;
  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override;
  Result<Output> transfer(Now now, Rng& rng, NodeId target) override;
  Result<Output> change(Now now, Rng& rng, std::vector<NodeId> voters, std::vector<NodeId> learners) override;
  void inspect(LogIndex marks_from, Inspection& seen) const;
  [[nodiscard]] Standing standing() const override;

 private:
  enum class Role { kFollower, kSurveying, kPreparing, kLeader };

  /// A value that waits for a slot.
  struct Waiting {
    EntryKind kind = EntryKind::kCommand;
    Bytes data;
    Origin origin;
  };
  /// Reads that wait for a quorum to answer heartbeat round `round`.
  struct ReadRound {
    std::uint64_t round = 0;
    LogIndex index;
    std::vector<Request> reads;
  };
  /// A change of members that waits for its new voters to learn.
  struct Change {
    Members target;
    MonotonicTime deadline;
  };
  /// What a proposer knows of another node.
  struct Peer {
    Peer(LogIndex first, MonotonicTime now) : ask_from(first), next(first), answered_at(now) {}

    LogIndex ask_from;     ///< its promise is wanted from this slot on
    LogIndex next;         ///< the next slot to send
    LogIndex received;     ///< what it said last to have from this leader
    LogIndex chosen;       ///< what it said last to know as chosen
    LogIndex told_chosen;  ///< what it was told last to be chosen
    /// The newest heartbeat round that it answered, and when its last answer came; before any, when the peer
    /// was added, so that it has time to answer.
    std::uint64_t answered_round = 0;
    MonotonicTime answered_at;
    /// When that round was sent; long ago before any: that a peer is new is no promise.
    MonotonicTime lease_from = kLongAgo;
    /// When it answers this round, everything before `probe_next` has arrived or is lost. 0: no such round.
    std::uint64_t probe_round = 0;
    LogIndex probe_next;
  };
  /// What only a proposer has, from its Prepare on; gone when it is pre-empted.
  struct Proposing {
    Proposing(Ballot of, Tally first, Ticket promise)
        : ballot(of), tally(std::move(first)), own_promise(promise) {}

    Ballot ballot;
    Tally tally;
    Ticket own_promise;  ///< counts when this is durable
    std::map<NodeId, Peer> peers;
    std::map<LogIndex, Accepted> found;      ///< by phase 1, highest ballots, in slots from `next` on
    LogIndex found_to;                       ///< the highest slot in which something was found
    LogIndex floor;                          ///< somebody knows that everything up to here is chosen
    LogIndex settled;                        ///< reads wait until everything up to here is chosen
    LogIndex next;                           ///< the next slot to propose in
    std::map<LogIndex, LogIndex> undecided;  ///< open slots with members, and from where they would count
    std::deque<Waiting> queue;
    MonotonicTime leads_from;  ///< it proposes and answers nothing before
    std::uint64_t round = 0;   ///< of the last heartbeats
    MonotonicTime heartbeat_due;
    MonotonicTime checks_due;  ///< apart from the heartbeats, which reads bring forward
    std::vector<Request> arrived_reads;
    std::deque<ReadRound> rounds;
    std::optional<Transfer> transfer;
    bool lease_void = false;   ///< a TakeOver is somewhere on the network
    bool handed_over = false;  ///< the leader before asked for this
    std::optional<Change> change;
    /// Of a peer whose folder has changed: only an answer to this round or a later one shows that the folder
    /// still exists. An earlier message may come late, from a folder that is gone.
    std::map<NodeId, std::uint64_t> proof_rounds;
  };
  /// Slots that this node knows to be chosen somewhere and does not have.
  struct Studies {
    LogIndex wanted;
    NodeId teacher;
    MonotonicTime deadline;  ///< for the teacher's answer
  };
  struct IncomingSnapshot {
    SnapshotId id;
    LogStart start;
    std::uint64_t offset = 0;
  };
  struct OutgoingSnapshot {
    SnapshotId id;
    std::optional<LogStart> start;  ///< known when the host has taken it
    LogIndex floor;                 ///< the log is kept from here on while it is under way
    std::uint64_t offset = 0;       ///< of `chunk`
    std::optional<Bytes> chunk;
    bool last = false;
    MonotonicTime asked_at;
  };
  /// "Everything up to `received` is durable when `ticket` is."
  struct Claim {
    Ticket ticket;
    LogIndex received;
  };

  // --- core.cc -------------------------------------------------------------------------------------------
  Output finish();
  void act();
  using LogReplica::take;
  void take(const PeerMessage& input);
  void take(const ClientRequest& input);
  void take(const StorageDone& input);
  void take(const SnapshotTaken& input);
  void take(const SnapshotChunk& input);
  void take(const SnapshotInstalled& input);
  void tick();
  void fail_storage(const Error& error) override;
  [[nodiscard]] MonotonicTime next_wake() const;
  template <class Body>
  void send(NodeId to, const Ballot& ballot, const Body& body) {
    send_payload(Ticket{}, to, encode(ballot, body));
  }
  /// Released when `ticket` is durable.
  template <class Body>
  void send_after(Ticket ticket, NodeId to, const Ballot& ballot, const Body& body) {
    send_payload(ticket > durable_ ? ticket : Ticket{}, to, encode(ballot, body));
  }
  [[nodiscard]] bool leads() const { return role_ == Role::kLeader; }
  [[nodiscard]] LogIndex chosen() const { return slots_.chosen(); }
  /// In force for the next slot to be chosen.
  [[nodiscard]] const Members& members() const { return slots_.eras().at(chosen() + 1); }
  /// Whether `node` is one of these voters, and speaks from the folder that they name.
  [[nodiscard]] bool counts(const Members& among, NodeId node) const {
    return among.is_voter(node) && identity_.counts(among.folders, node);
  }
  /// What an accept quorum of these members has reached. A voter that does not count has reached `nothing`.
  template <class Value, class ValueOf>
  [[nodiscard]] Value quorum_reached(const Members& among, Value nothing, const ValueOf& value_of) const {
    return reached<Value>(among.voters, accept_quorum(among.voters.size(), quorum_),
                          [&](NodeId node) { return counts(among, node) ? value_of(node) : nothing; });
  }

  // --- acceptor.cc ---------------------------------------------------------------------------------------
  void promise(const Ballot& ballot);
  void preempt(NodeId from);
  bool hear_leader(NodeId from, const Ballot& ballot);
  void follow(NodeId leader, const Ballot& ballot);
  void restart_claims();
  void claim(LogIndex received);
  [[nodiscard]] bool is_withheld(NodeId from) const;
  [[nodiscard]] Promise report_slots(const Prepare& asked, LogIndex from);
  /// Whether another than `node` has this acceptor's promise and is getting on with phase 1.
  [[nodiscard]] bool helps_another(NodeId node) const;
  /// The last slot of it that this acceptor now has, or the one before the first.
  LogIndex store_values(const Ballot& ballot, Accept& m);
  /// A value that was accepted here and never chosen gives way to this one.
  void tell_replaced(const Entry* old, std::uint64_t value);
  void handle(NodeId from, const Ballot& ballot, Prepare& m);
  void handle(NodeId from, const Ballot& ballot, Accept& m);
  void handle(NodeId from, const Ballot& ballot, Heartbeat& m);
  void handle(NodeId from, const Ballot& ballot, ChosenNotice& m);

  // --- proposer.cc ---------------------------------------------------------------------------------------
  [[nodiscard]] bool leader_is_alive() const;
  [[nodiscard]] bool may_propose() const;
  /// Whether this node goes for the lead although somebody has it.
  [[nodiscard]] bool duels() const;
  [[nodiscard]] bool recently_active(const Peer& peer) const;
  [[nodiscard]] Peer* find_peer(NodeId node);
  /// Makes the peers those who are members now or about to be.
  void sync_peers();
  void campaign();
  void ask_for_news();
  void survey();
  void count_willing();
  void prepare(bool transfer);
  void ask_for_promises();
  void ask_for_promise(Ticket after, NodeId node, LogIndex from);
  void note(const Accepted& slot);
  void advance_phase_1();
  void become_leader();
  void tell_phase_1();
  void stop_proposing(const std::string& why);
  void back_off(const Ballot& rival);
  void handle(NodeId from, const Ballot& ballot, Survey& m);
  void handle(NodeId from, const Ballot& ballot, SurveyReply& m);
  void handle(NodeId from, const Ballot& ballot, Promise& m);
  void handle(NodeId from, const Ballot& ballot, Preempted& m);

  // --- leader.cc -----------------------------------------------------------------------------------------
  void propose_open();
  /// The value for the next slot, when there is one.
  std::optional<Waiting> next_value(LogIndex slot);
  void propose(LogIndex slot, Waiting value);
  void send_accepts();
  [[nodiscard]] std::vector<Bytes> write_accepts(LogIndex from) const;
  void count_acceptances();
  void lead_tick();
  void check_leadership();
  void start_round();
  void handle(NodeId from, const Ballot& ballot, AcceptReply& m);
  void handle(NodeId from, const Ballot& ballot, HeartbeatReply& m);

  // --- learner.cc ----------------------------------------------------------------------------------------
  /// The value in the next slot is the chosen one.
  void choose();
  void follow_chosen(NodeId leader, LogIndex leader_chosen);
  void study(NodeId teacher, LogIndex wanted);
  void ask_teacher();
  [[nodiscard]] NodeId next_teacher() const;
  void learn(const Accepted& slot);
  void install(const IncomingSnapshot& snapshot);
  void handle(NodeId from, const Ballot& ballot, Lesson& m);
  void handle(NodeId from, const Ballot& ballot, SnapshotPart& m);

  // --- teacher.cc ----------------------------------------------------------------------------------------
  void teach_slots(NodeId to, LogIndex from);
  void teach_state(NodeId to, const LearnRequest& m);
  void send_part(NodeId to, const OutgoingSnapshot& snapshot);
  void drop_snapshot(NodeId receiver);
  void drop_idle_snapshots();
  [[nodiscard]] std::pair<const NodeId, OutgoingSnapshot>* find_snapshot(SnapshotId id);
  void handle(NodeId from, const Ballot& ballot, LearnRequest& m);

  // --- apply.cc ------------------------------------------------------------------------------------------
  void compact();

  // --- requests.cc ---------------------------------------------------------------------------------------
  void start_requests();
  void forward(std::vector<Forward::Item> items);
  void enqueue(Request request);
  void abandon_proposals();
  void handle(NodeId from, const Ballot& ballot, Forward& m);
  void handle(NodeId from, const Ballot& ballot, ForwardReplies& m);

  // --- reads.cc ------------------------------------------------------------------------------------------
  void start_reads();
  void confirm_rounds();
  void restart_rounds();
  [[nodiscard]] bool lease_holds() const { return lease_left(clock()) > Duration(); }
  [[nodiscard]] Duration lease_left(MonotonicTime now) const;

  // --- changes.cc ----------------------------------------------------------------------------------------
  void propose_members(Members target);
  /// Whether a change is proposed, or chosen and not in force yet.
  [[nodiscard]] bool members_change() const;
  /// Whether this node could vote without holding anybody up.
  [[nodiscard]] bool has_learned(NodeId node) const;
  void advance_change();
  void leave_if_removed();
  [[nodiscard]] NodeId best_successor() const;
  void advance_transfer();
  void handle(NodeId from, const Ballot& ballot, TakeOver& m);

  // --- repair.cc -----------------------------------------------------------------------------------------
  void enter_cluster();
  [[nodiscard]] Seat seat() const;
  void forget_peer(NodeId node) override;
  [[nodiscard]] bool is_lost(NodeId node) const final;
  void repair_voters();

  PlantSet plants_;
  QuorumRule quorum_;

  // Durable, or on its way to the disk.
  Slots slots_;
  Ballot promised_;         ///< only grows
  Ticket promise_written_;  ///< with this write

  // As an acceptor.
  Ballot following_;   ///< of that leader
  LogIndex received_;  ///< every slot up to here is chosen or came from that leader
  LogIndex accepted_;  ///< and up to here that is durable
  std::deque<Claim> claims_;
  LogIndex asked_from_;     ///< where phase 1 of the promised ballot has got to here; 0: it has not begun
  MonotonicTime asked_at_;  ///< since when
  std::uint64_t answered_accepts_ = 0;  ///< planted bug P10 alone

  // As a proposer.
  Role role_ = Role::kFollower;
  std::uint64_t round_seen_ = 0;  ///< the highest round that anybody told of
  std::uint64_t survey_ = 0;      ///< last used number; from incarnation_ on
  std::set<NodeId> willing_;
  bool dismissed_ = false;  ///< no member any more, and the members know
  std::optional<Proposing> proposing_;
  bool again_ = false;  ///< planted bug P15 alone: prepare at once

  // As a learner.
  std::optional<Studies> studies_;
  std::optional<IncomingSnapshot> incoming_;
  std::map<NodeId, OutgoingSnapshot> outgoing_;
  bool diverged_ = false;  ///< told once

  // Requests.
  Ballot led_ballot_;  ///< the last with which this process has led
};

}  // namespace ordeal::multipaxos
