#pragma once
// Who a node is: the id of its data folder, and the cluster that the folder belongs to. A core passes every
// message through its Identity, and asks it whose votes count. README.md explains how an empty node tells a
// first start from a loss.
//
// The record "i" in Space::kLog has the folder, the stage, the cluster if there is one, and its founders.

#include "node/identity/envelope.h"
#include "node/protocol.h"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

inline constexpr std::string_view kIdentityKey = "i";

struct IdentityConfig {
  NodeId self;
  std::vector<NodeId> voters;  ///< of a new cluster; the lowest one founds it
  /// Every node that must be empty for a new cluster to form, including this one. If there are none, the host
  /// vouches for a first start, and the node takes the ids 0 without asking.
  std::vector<NodeId> peers;
  bool damaged = false;                    ///< the host has moved damaged data aside
  Duration ask_every = milliseconds(100);  ///< until the node belongs to a cluster
};

/// What a core's membership says of this node.
enum class Seat : std::uint8_t {
  kUnsettled,  ///< it is not a member, or its vote is not in effect yet
  kTaken,      ///< its name votes with another folder
  kLearner,
  kOwn,  ///< it votes with this folder, and has executed the entry that says so
};

class Identity {
 public:
  /// `is_new`: the core has stored nothing yet. kCorruption: the record cannot be decoded.
  [[nodiscard]] static Result<Identity> open(IdentityConfig config, const StoreView& store, bool is_new,
                                             Rng& rng);
  /// Adds the record of the only founder of a new cluster to `batch`, and returns the founders.
  [[nodiscard]] static Folders found_alone(NodeId self, Rng& rng, Batch& batch);

  [[nodiscard]] FolderId folder() const { return record_.folder; }
  /// Until then, no message reaches the core.
  [[nodiscard]] bool has_cluster() const { return record_.cluster.has_value(); }
  /// The node knows that it has lost its data, and does not vote again yet.
  [[nodiscard]] bool is_recovering() const {
    return record_.stage == Stage::kRecovering || durable_stage_ == Stage::kRecovering;
  }
  /// The folder has been given a vote, and no power loss can make the node forget that.
  [[nodiscard]] bool is_intact() const {
    return record_.stage == Stage::kVoting && durable_stage_ == Stage::kVoting;
  }

  /// The folder that spoke last under this name, or else the one in `known`.
  [[nodiscard]] FolderId folder_heard(NodeId node, const Folders& known) const;
  /// Whether what the core knows of `node` comes from the folder that votes among `folders`.
  [[nodiscard]] bool counts(const Folders& folders, NodeId node) const {
    return folder_heard(node, folders) == folder_of(folders, node);
  }

  struct Heard {
    std::optional<std::string_view> body = {};  ///< for the core; points into the message
    bool is_malformed = false;
    /// Another folder spoke under this name before. The core must forget all that it knows of that one.
    bool is_other_folder = false;
    bool is_for_this_folder = false;  ///< false: if it is a reply, an earlier folder asked for it
  };
  [[nodiscard]] Heard hear(const PeerMessage& message);
  /// The payload for a core's message. A reply must be sealed before the next message is heard.
  [[nodiscard]] Bytes seal(NodeId to, Bytes body) const;

  struct Founders {
    std::vector<NodeId> voters;
    Folders folders;
  };
  /// Founds or joins a cluster, if what was heard allows it. The core must then store these first voters in
  /// the batch of this step.
  [[nodiscard]] std::optional<Founders> enter_cluster();
  void note(Seat seat);

  /// The core's writes at the end of a step.
  struct Writes {
    Batch& batch;
    Ticket ticket;  ///< that the batch will get
    Ticket durable;
  };
  /// What the core knows of its cluster.
  struct Outlook {
    bool has_leader = false;
    /// Whether the node is a voter whose folder is not the one that speaks for it.
    std::function<bool(NodeId)> is_lost = [](NodeId /*node*/) { return false; };
  };
  /// Adds this step's record, messages and events, and brings `out.next_wake` forward if it must.
  void finish(MonotonicTime now, const Outlook& outlook, const Writes& writes, Output& out);

  /// What an operator should know or do, given the core's voters. Empty: nothing.
  [[nodiscard]] std::string advice(const std::vector<NodeId>& voters, const Folders& folders,
                                   bool has_leader) const;

 private:
  enum class Stage : std::uint8_t { kWaiting, kRecovering, kVoting };
  struct Record {
    FolderId folder;
    Stage stage = Stage::kVoting;
    std::optional<ClusterId> cluster = ClusterId();
    Folders founders = {};
  };
  /// A peer's word that it is empty.
  struct EmptyPeer {
    FolderId folder;
    std::uint64_t round = 0;  ///< of this node's inquiries, when it came
    Awaited awaited;
  };

  Identity(IdentityConfig config, Record record, bool is_stored);
  static void write(const Record& record, Batch& batch);
  [[nodiscard]] bool note_folder(NodeId node, FolderId folder);
  [[nodiscard]] Heard hear(NodeId from, const Envelope& envelope);
  [[nodiscard]] Heard hear(NodeId from, const Inquiry& inquiry);
  [[nodiscard]] Heard hear(NodeId from, const Introduction& introduction);
  [[nodiscard]] Heard hear(NodeId from, const Knock& knock);
  [[nodiscard]] bool is_empty(NodeId node) const;
  [[nodiscard]] Awaited awaited_peers() const;
  [[nodiscard]] bool may_found() const;
  void found();
  void move_to(Stage stage);
  void send(MonotonicTime now, const Outlook& outlook, Output& out);
  void look_for_strangers(MonotonicTime now, Output& out);
  [[nodiscard]] std::string advice_on_flags(const std::vector<NodeId>& voters) const;

  IdentityConfig config_;
  Record record_;
  bool is_stored_;       ///< the record is in a batch
  Ticket written_;       ///< of that batch
  Stage durable_stage_;  ///< follows record_.stage
  bool owes_recovered_;  ///< the event, on which the host retires damaged data

  std::map<NodeId, FolderId> heard_;
  std::set<NodeId> strangers_;                          ///< whose last message was of another cluster
  std::set<NodeId> seen_empty_;                         ///< since this node started
  std::set<NodeId> knocked_;                            ///< only grows
  std::vector<std::pair<NodeId, FolderId>> inquiries_;  ///< of this step
  std::vector<Event> events_;                           ///< of this step

  // While it has no cluster.
  bool knows_of_cluster_;
  bool is_told_lost_ = false;
  std::set<NodeId> members_;  ///< whose last message was of a cluster, or a knock
  std::map<NodeId, EmptyPeer> empty_peers_;
  std::optional<Introduction> invitation_;
  std::uint64_t round_ = 0;
  std::optional<MonotonicTime> asked_at_;
};

}  // namespace ordeal
