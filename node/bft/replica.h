#pragma once
// What the nodes of Tendermint, PBFT and HotStuff have in common: one height is open at a time, each round
// has one proposer, and quorums of signed votes decide its block. A subclass has the rules of its paper.
// gossip.cc has what nodes tell each other, voting.cc the acts that the rules call for, and replica.cc the
// clients' requests and the stored record.

#include "node/bft/config.h"
#include "node/bft/ledger.h"
#include "node/bft/message.h"
#include "node/bft/quorums.h"
#include "node/bft/vocabulary.h"
#include "node/kv/state_view.h"
#include "node/protocol.h"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace ordeal::bft {

/// What a node did in its latest step, for the invariants.
struct Acts {
  std::vector<Vote> votes;  ///< that became durable, and were sent
  std::vector<std::pair<Height, BlockId>> decisions;
};

/// What the shared code must know of a protocol.
struct Traits {
  const Vocabulary& words;
  Step deciding;  ///< a quorum of these votes decides a block
  Miscounts miscounts = {};
};

class Replica : public Protocol, public kv::Viewable {
 public:
  /// Checks the configuration, and reads what the store holds. `applied`: the applied index of the state in
  /// it. kInvalidArgument: a setting.
  [[nodiscard]] static Result<std::unique_ptr<Protocol>> start(std::unique_ptr<Replica> replica,
                                                               LogIndex applied, Now now);

  Output step(Now now, Rng& rng, std::span<const Input> inputs) final;
  [[nodiscard]] ProtocolStatus status() const override;
  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const final;
  [[nodiscard]] Standing standing() const final;

  [[nodiscard]] NodeId self() const { return config_.self; }
  [[nodiscard]] const Config& config() const { return config_; }
  [[nodiscard]] const Traits& traits() const { return traits_; }
  [[nodiscard]] const Acts& acts() const { return acts_; }

 protected:
  using HeightLog = std::map<Round, RoundLog>;

  /// `store` must outlive this.
  Replica(Config config, Traits traits, const StoreView& store, Rng& rng);

  // --- What a protocol supplies
  /// Returns whether a rule applied. It is called only while a height has begun.
  [[nodiscard]] virtual bool apply_a_rule(Rng& rng) = 0;
  [[nodiscard]] virtual NodeId proposer(Height height, Round round) const = 0;
  /// An override calls this one first.
  virtual void start_round(Round round);
  /// The next height is open, and has not begun.
  virtual void decided() = 0;
  virtual void send_vote(Vote vote, Ticket stored);
  [[nodiscard]] virtual std::optional<MonotonicTime> next_timeout() const { return step_until_; }
  /// Reads what only this protocol stores. It is called before `resume`.
  [[nodiscard]] virtual Status restore_own() { return {}; }
  virtual void resume(RoundRecord record);
  virtual void take_view_change(ViewChange& change);
  virtual void take_new_view(NewView& new_view);
  /// Adds the fingerprints of the prober's messages that only this protocol has.
  virtual void answer_probe(NodeId /*from*/, const Probe& /*probe*/, Holdings& /*holdings*/) {}
  /// Sends those of them that the peer lacks.
  virtual void resend(NodeId /*peer*/, const Holdings& /*holdings*/) {}

  // --- Acts (voting.cc)
  /// Proposes the valid block, or else a new one. Returns false if it is not this node's turn.
  [[nodiscard]] bool propose(Rng& rng);
  /// Whether the proposal's own certificate is here, if it names one.
  [[nodiscard]] bool is_justified(const Proposal& proposal);
  /// Null: none of the round's proposals has a quorum of these votes.
  [[nodiscard]] const Proposal* certified(const RoundLog& log, Step step) const;
  void cast(Step step, BlockId block);
  /// As `cast`, without its checks and without leaving the step. Only planted bugs need that.
  void sign_and_send(Step step, Round round, BlockId block);
  [[nodiscard]] bool decide_on_quorum();
  /// From now on, after this many rounds have failed.
  [[nodiscard]] MonotonicTime timeout(std::int64_t failures) const;

  // --- Between nodes (gossip.cc)
  [[nodiscard]] bool is_signed(NodeId signer, std::string_view text, std::string_view signature);
  [[nodiscard]] static std::uint64_t fingerprint(std::uint64_t probe, std::string_view name);
  void note_progress();
  void send(NodeId peer, const Message& message, Ticket after = {});
  void broadcast(const Message& message, Ticket after = {});

  // --- Requests and the disk (replica.cc)
  [[nodiscard]] bool is_valid(const Proposal& proposal);
  /// The requests that have waited since that time, oldest first, as many as fit a block.
  [[nodiscard]] std::vector<Request> requests_since(MonotonicTime arrived) const;
  /// Stores the record of the open round together with `batch`.
  [[nodiscard]] Ticket store_record(Batch batch = {});

  [[nodiscard]] NodeId in_turn(std::uint64_t turn) const {
    return config_.nodes[turn % config_.nodes.size()];
  }
  [[nodiscard]] Height height() const { return ledger_.open_height(); }
  [[nodiscard]] HeightLog& rounds() { return logs_[height()]; }
  /// Makes the open height begin, although this node has no request for it.
  void want_block() { logs_.try_emplace(height()); }
  [[nodiscard]] RoundLog& log_of(Round round) { return rounds()[round]; }

  const Config config_;
  const Traits traits_;
  const Quorums quorums_;
  const StoreView& store_;

  // The papers' state, for the open height.
  Round round_;
  Step step_ = Step::kPropose;  ///< of its latest vote in this round
  Prepared locked_;
  Prepared valid_;                           ///< the latest prepared block that it knows
  std::optional<MonotonicTime> step_until_;  ///< a vote or a new round stops this timer

  Ticket written_;
  MonotonicTime now_;
  Output out_;

 private:
  /// A request that waits for a block.
  struct Pending {
    Request request;
    MonotonicTime arrived;
    std::optional<RequestId> client;  ///< if it came from a client of this node
  };
  using RequestKey = std::tuple<NodeId, std::uint64_t, std::uint64_t>;

  [[nodiscard]] bool begin_height();
  void begin_at(Round round);
  void decide(const Decision& decision);

  void hear(const PeerMessage& message);
  void hear(NodeId from, Requests& message);
  void hear(NodeId from, Proposal& proposal);
  void hear(NodeId from, Votes& message);
  void hear(NodeId from, const CatchUp& message);
  void hear(NodeId from, const Decisions& message);
  void hear(NodeId from, const Probe& probe);
  void hear(NodeId from, const Holdings& holdings);
  void hear(NodeId /*from*/, ViewChange& change) { take_view_change(change); }
  void hear(NodeId /*from*/, NewView& new_view) { take_new_view(new_view); }
  [[nodiscard]] bool wants(NodeId from, Height height);
  [[nodiscard]] bool make_room(NodeId signer, Height height, Round round);
  /// The decision with only the votes that prove it. None: they do not.
  [[nodiscard]] std::optional<Decision> with_proof(const Decision& decision);
  [[nodiscard]] Probe next_probe();
  void probe_peers();
  void catch_up_from(NodeId peer);
  /// Null: nothing was received for that round.
  [[nodiscard]] RoundLog* find_log(Height height, Round round);

  void take(const ClientRequest& input);
  void take(const StorageDone& input);
  [[nodiscard]] bool is_valid(const Request& request) const;
  [[nodiscard]] bool is_valid(const Block& block);
  [[nodiscard]] bool is_signed(const Request& request);
  [[nodiscard]] bool has_room_for(NodeId origin) const;
  void add_pending(Request request, std::optional<RequestId> client);
  void expire_requests();
  [[nodiscard]] std::vector<Request> pending_requests(MonotonicTime arrived, bool only_own) const;
  void hand_to_host(std::vector<Ledger::Entry> entries);
  [[nodiscard]] Status restore(LogIndex applied, MonotonicTime now);
  [[nodiscard]] RoundRecord record() const;
  [[nodiscard]] MonotonicTime next_wake() const;

  const std::uint64_t life_;  ///< tells this process's requests from those of earlier ones
  Ledger ledger_;
  bool began_ = false;                ///< a height begins when there is something to decide
  std::map<Height, HeightLog> logs_;  ///< of the open height and a few later ones
  std::set<BlockId> refused_blocks_;  ///< of the open height

  std::map<RequestKey, Pending> pending_;
  Height expired_at_height_;   ///< when `pending_` was last searched. Only a new block ends a request early.
  MonotonicTime next_expiry_;  ///< no pending request times out earlier
  std::uint64_t last_number_ = 0;
  std::deque<std::pair<Ticket, Vote>> unsynced_;  ///< own votes, which count once they are durable

  MonotonicTime probe_at_;
  std::uint32_t stalls_ = 0;  ///< how often it has probed since the last progress
  std::uint64_t last_probe_ = 0;
  /// By peer: the answers to probes up to this one do not show what was sent or asked for since.
  std::map<NodeId, std::uint64_t> outdated_probe_;
  MonotonicTime probe_ahead_at_;  ///< when a node that is far ahead may be probed again
  Height asked_height_;           ///< in the last CatchUp
  MonotonicTime ask_again_at_;
  std::uint64_t bad_signatures_ = 0;

  Acts acts_;
};

}  // namespace ordeal::bft
