#pragma once
// The protocol core: takes requests and what other nodes tell, and gives the host one batch a step.
//
//   core.cc      the step, requests, status
//   updates.cc   updates: made here, and taken from others in an order that shows no effect before its cause
//   sync.cc      what nodes tell each other of what they have, and what is sent again or forgotten then
//   transfer.cc  the whole state, for a node that lacks what nobody keeps
//   escrow.cc    bounded counters
//   members.cc   nodes that have lost their data, and nodes that are removed for good
//   view.cc      what the player shows

#include "node/crdt/clock.h"
#include "node/crdt/crdt.h"
#include "node/crdt/message.h"
#include "node/crdt/plants.h"
#include "node/crdt/transaction.h"
#include "node/crdt/update_log.h"
#include "node/crdt/workspace.h"
#include "node/kv/state_view.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace ordeal::crdt {

class Core final : public Protocol, public MembershipControl, public kv::Viewable {
 public:
  /// What the store holds.
  struct Recovered {
    VersionVector has;
    Stamp last;
    Census census;
    UpdateLog log;
    std::set<Actor> lives;
    std::vector<NodeId> removed;
  };

  Core(CrdtConfig config, PlantSet plants, const StoreView& store, Recovered recovered, Now now, Rng& rng);

  Output step(Now now, Rng& rng, std::span<const Input> inputs) override;
  [[nodiscard]] ProtocolStatus status() const override;
  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override;
  MembershipControl* membership() override { return this; }
  /// Removes the nodes that `voters` leaves out, for good. Any node takes this, and tells the others.
  Result<Output> change(Now now, Rng& rng, std::vector<NodeId> voters, std::vector<NodeId> learners) override;
  [[nodiscard]] Inspection inspect() const { return {config_.self, has_.sum(), has_.mark(), census_.digest}; }

 private:
  /// A command whose client has seen what is not here yet.
  struct Request {
    RequestId id;
    kv::Command command;
    VersionVector seen;
    MonotonicTime until;
    bool asked_for_rights = false;
  };
  /// What this node knows of another.
  struct Peer {
    std::uint64_t life = 0;
    std::uint64_t number = 0;  ///< of its last digest
    VersionVector has;         ///< on its disk, by that
    VersionVector settled;     ///< the last of these that this node had all of, too
    VersionVector settling;    ///< the next, as soon as this node has all of it
    std::uint64_t acked = 0;   ///< the last digest of this node that it has
    std::uint64_t probe = 0;   ///< when it acknowledges this digest, it should have `owed`; 0: the next one
    VersionVector owed;
    std::uint64_t mismatches = 0;  ///< digests in a row with the same updates as here and another state
    bool needs_state = false;
    std::vector<NodeId> removed;  ///< by its last digest
    VersionVector pinned;         ///< of the state that it was sent: later updates are kept for it
    MonotonicTime pinned_until;
  };
  /// The state on its way to a node.
  struct Outgoing {
    std::uint64_t id = 0;
    Bytes bytes;
    std::uint64_t asked = 0;  ///< from where on
  };
  /// The state as it comes.
  struct Incoming {
    NodeId from;
    std::uint64_t id = 0;
    Bytes bytes;
    MonotonicTime heard;
  };

  // core.cc
  void take(const PeerMessage& input);
  void take(const ClientRequest& input);
  template <class Other>
  void take(const Other& /*input*/) {}  ///< nothing that this core has to know
  void serve_requests();
  /// False: not now.
  [[nodiscard]] bool serve(Request& request);
  void answer(RequestId id, kv::Reply reply, Ticket after);
  void finish(Output& output);
  void write_figures();
  void roll_back_counts();
  void event(std::string name, std::string text);
  /// What is common enough to fill a log is told once in a life.
  void event_once(std::string_view name, std::string_view text);
  /// An error of the store ends the node.
  [[nodiscard]] bool worked(const Status& status);
  /// Of what this step writes.
  [[nodiscard]] Ticket this_ticket() const { return written_ + 1; }

  // updates.cc
  [[nodiscard]] Signature signature(Stamp stamp) const {
    return {{self_, has_.at(self_) + 1}, stamp, lives_};
  }
  /// False, and said in the log, when it is too far ahead of this node's clock.
  [[nodiscard]] bool is_in_bounds(Stamp stamp);
  void make_update(Stamp stamp, std::vector<Change> changes);
  void push_updates();
  void take(const Deltas& message, NodeId from);
  void receive(const Delta& delta);
  [[nodiscard]] bool is_due(const Delta& delta) const;
  void take_effect(const Delta& delta);
  void apply_changes(const Delta& delta);
  void catch_up();
  void count_as_seen(const Dot& dot);
  void remember_deletion(const Change& change);

  // sync.cc
  void take(const Digest& message, NodeId from);
  void compare_states(NodeId with, Peer& peer, std::uint64_t state);
  void send_missing(NodeId to, Peer& peer);
  void send_updates(NodeId to, const std::vector<Dot>& after);
  void say_what_is_here();
  [[nodiscard]] VersionVector raised_since(std::uint64_t digest) const;
  void forget();
  void forget_updates();
  void forget_deletions();
  [[nodiscard]] bool is_settled(const Dot& dot) const;

  // transfer.cc
  void send_states();
  void send_state(NodeId to);
  void send_part(NodeId to, const Outgoing& transfer);
  void take(const StateWanted& message, NodeId from);
  void take(const StatePart& message, NodeId from);
  void merge_state(std::string_view bytes);

  // escrow.cc
  void ask_for_rights(const RightsWanted& wanted);
  void take(const RightsWanted& message, NodeId from);
  void remember_life();

  // members.cc
  void remove_nodes(const std::vector<NodeId>& nodes);
  void take_from_removed(const Message& message, NodeId from);
  void answer_removed(Digest digest, Ticket after);
  [[nodiscard]] std::string advice_when_removed() const;
  [[nodiscard]] bool is_removed(NodeId node) const;
  void notice_loss(const Digest& message);
  void notice_repair();

  const CrdtConfig config_;
  const PlantSet plants_;
  const StoreView& store_;
  const std::uint64_t life_;
  const Actor self_;
  std::vector<NodeId> others_;   ///< the other members, also if this node was removed
  std::vector<NodeId> removed_;  ///< sorted; only grows
  bool began_empty_;             ///< and does not know yet whether it has lost something
  bool recovering_;

  VersionVector has_;  ///< updates in the state; only grows
  /// Who has these has all of `has_`, since updates take effect in causal order. Tokens and dependencies name
  /// only these, and so do not grow with the number of restarts.
  VersionVector frontier_;
  VersionVector raised_in_;  ///< for each actor that wrote in this life, the first digest with its count
  HybridClock clock_;
  Census census_;  ///< of the state
  UpdateLog log_;
  Workspace workspace_;
  std::set<Actor> lives_;  ///< of this node on this disk, this one included
  bool life_stored_ = false;

  std::map<Dot, Delta> early_;  ///< updates that wait for others
  std::set<Dot> in_effect_;     ///< PLANT C4: of these, those that did not
  std::vector<Request> requests_;
  std::map<NodeId, Peer> peers_;
  std::map<NodeId, Digest> unanswered_;  ///< the last digest of each removed node, until the next heartbeat
  std::map<NodeId, Outgoing> outgoing_;
  std::optional<Incoming> incoming_;

  Ticket written_;      ///< the last write that was given out
  Ticket own_written_;  ///< the last with an update of this node
  std::uint64_t digests_sent_ = 0;
  MonotonicTime next_digest_;
  std::vector<Bytes> unpushed_;  ///< updates made here, encoded
  MonotonicTime next_push_;
  bool states_needed_ = false;  ///< by some peer
  bool failed_ = false;

  // Of the step under way.
  Now now_;
  Rng* rng_ = nullptr;
  Output out_;
  Batch batch_;
  std::map<Actor, std::uint64_t> raised_;  ///< whose counts are to be written, and what those were before
  std::vector<Event> first_events_;
  std::set<std::string, std::less<>> told_once_;
};

}  // namespace ordeal::crdt
