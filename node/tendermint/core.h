#pragma once
// One Tendermint node. rounds.cc has the rules of Algorithm 1, gossip.cc what nodes tell each other, and
// core.cc the clients' requests and the stored record.

#include "node/kv/state_view.h"
#include "node/protocol.h"
#include "node/tendermint/ledger.h"
#include "node/tendermint/message.h"
#include "node/tendermint/plants.h"
#include "node/tendermint/quorums.h"
#include "node/tendermint/tendermint.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace ordeal::tendermint {

/// What a node did in its latest step, for the invariants.
struct Acts {
  std::vector<Vote> votes;  ///< that became durable, and were sent
  std::vector<std::pair<Height, BlockId>> decisions;
};

class Core final : public Protocol, public kv::Viewable {
 public:
  Core(Config config, PlantSet planted, const StoreView& store, std::uint64_t life);
  /// Before the first step.
  [[nodiscard]] Status restore(LogIndex applied, MonotonicTime now);

  Output step(Now now, Rng& rng, std::span<const Input> inputs) override;
  [[nodiscard]] ProtocolStatus status() const override;
  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override;
  [[nodiscard]] Standing standing() const override;

  [[nodiscard]] NodeId self() const { return config_.self; }
  [[nodiscard]] const Acts& acts() const { return acts_; }

 private:
  using HeightLog = std::map<Round, RoundLog>;
  /// A request that waits for a block.
  struct Pending {
    Request request;
    MonotonicTime until;
    std::optional<RequestId> client;  ///< if it came from a client of this node
  };
  using RequestKey = std::tuple<NodeId, std::uint64_t, std::uint64_t>;

  // --- Algorithm 1 (rounds.cc). Each rule returns whether it applied.
  [[nodiscard]] bool apply_a_rule(Rng& rng);
  [[nodiscard]] bool begin_height();
  void start_round(Round round);
  [[nodiscard]] bool propose(Rng& rng);
  [[nodiscard]] bool prevote_for_proposal();
  [[nodiscard]] bool lock_on_polka();
  [[nodiscard]] bool precommit_nil();
  [[nodiscard]] bool decide_on_precommits();
  [[nodiscard]] bool skip_to_later_round();
  [[nodiscard]] bool time_out();
  void cast(Step step, BlockId block);
  void decide(const Decision& decision);
  [[nodiscard]] MonotonicTime timeout() const;
  [[nodiscard]] NodeId proposer(Height height, Round round) const;

  // --- Between nodes (gossip.cc)
  void hear(const PeerMessage& message);
  void hear(NodeId from, Requests& message);
  void hear(NodeId from, Proposal& proposal);
  void hear(NodeId from, Votes& message);
  void hear(NodeId from, const CatchUp& message);
  void hear(NodeId from, const Decisions& message);
  void hear(NodeId from, const Probe& probe);
  void hear(NodeId from, const Holdings& holdings);
  [[nodiscard]] bool wants(NodeId from, Height height);
  [[nodiscard]] bool make_room(NodeId signer, Height height, Round round);
  [[nodiscard]] bool is_signed(NodeId signer, std::string_view text, std::string_view signature);
  [[nodiscard]] bool is_proven(const Decision& decision);
  [[nodiscard]] Probe next_probe();
  void probe_peers();
  void catch_up_from(NodeId peer);
  void note_progress();
  void broadcast(const Message& message, Ticket after = {});

  // --- Requests and the disk (core.cc)
  void take(const ClientRequest& input);
  void take(const StorageDone& input);
  [[nodiscard]] bool is_valid(const Request& request) const;
  [[nodiscard]] bool is_valid(const Proposal& proposal) const;
  void add_pending(Request request, std::optional<RequestId> client);
  void expire_requests();
  [[nodiscard]] std::vector<Request> pending_requests(bool only_own) const;
  void hand_to_host(std::vector<Ledger::Entry> entries);
  [[nodiscard]] RoundRecord record() const;
  [[nodiscard]] Ticket store_record();
  void resume(RoundRecord record);
  [[nodiscard]] MonotonicTime next_wake() const;

  [[nodiscard]] Height height() const { return ledger_.open_height(); }
  [[nodiscard]] RoundLog& log_of(Round round) { return logs_[height()][round]; }
  /// Null: nothing was received for that round.
  [[nodiscard]] RoundLog* find_log(Height height, Round round);

  const Config config_;
  const PlantSet plants_;
  const Quorums quorums_;
  const StoreView& store_;
  const std::uint64_t life_;  ///< tells this process's requests from those of earlier ones
  Ledger ledger_;

  // The paper's state, for the open height.
  bool began_ = false;  ///< a height begins when there is something to decide
  Round round_;
  Step step_ = Step::kPropose;
  Polka locked_;
  Polka valid_;
  std::optional<MonotonicTime> step_until_;   ///< timeoutPropose or timeoutPrevote
  std::optional<MonotonicTime> round_until_;  ///< timeoutPrecommit
  std::map<Height, HeightLog> logs_;          ///< of the open height and a few later ones

  std::map<RequestKey, Pending> pending_;
  std::uint64_t last_number_ = 0;
  Ticket written_;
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

  MonotonicTime now_;
  Output out_;
  Acts acts_;
};

}  // namespace ordeal::tendermint
