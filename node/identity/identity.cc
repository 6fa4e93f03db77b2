#include "node/identity/identity.h"

#include "common/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

namespace ordeal {
namespace {

/// Rounds of inquiries for which an answer counts. Peers that were emptied and repaired one after the other
/// must not add up to a first start.
constexpr std::uint64_t kAnswerRounds = 10;
/// How often the name of an awaited node is passed on. Without a limit, two nodes would repeat it to each
/// other for ever, even after that node has answered.
constexpr std::uint8_t kHopsMax = 16;
constexpr Duration kGreetEvery = seconds(1);

FolderId random_folder(Rng& rng) {
  return FolderId(rng.next() | 1);
}

template <class Nodes>
std::string names_of(const Nodes& nodes) {
  std::string names;
  for (const NodeId node : nodes) names += (names.empty() ? "" : ", ") + node_name(node);
  return names;
}

}  // namespace

// --- The record -------------------------------------------------------------------------------------------

Identity::Identity(IdentityConfig config, Record record, bool is_stored)
    : config_(std::move(config)),
      record_(std::move(record)),
      is_stored_(is_stored),
      durable_stage_(record_.stage),
      owes_recovered_(config_.damaged || record_.stage == Stage::kRecovering),
      knows_of_cluster_(record_.stage == Stage::kRecovering) {}

Result<Identity> Identity::open(IdentityConfig config, const StoreView& store, bool is_new, Rng& rng) {
  const Result<std::optional<Bytes>> stored = store.get(Space::kLog, kIdentityKey);
  if (!stored.ok()) return stored.error();
  Record record;
  if (stored->has_value()) {
    Decoder in(**stored);
    record.folder = in.id<FolderId>();
    record.stage = static_cast<Stage>(in.u8());
    record.cluster = in.boolean() ? std::optional(in.id<ClusterId>()) : std::nullopt;
    record.founders = decode_folders(in);
    if (!in.finished() || record.stage > Stage::kVoting)
      return Error{ErrorCode::kCorruption, "the id of the data folder cannot be decoded. Check --data"};
    return Identity(std::move(config), std::move(record), /*is_stored=*/true);
  }
  // Without a record, all ids are 0.
  if (!is_new || config.peers.empty()) return Identity(std::move(config), record, /*is_stored=*/true);
  record.folder = random_folder(rng);
  record.stage = config.damaged ? Stage::kRecovering : Stage::kWaiting;
  record.cluster.reset();
  return Identity(std::move(config), record, /*is_stored=*/false);
}

void Identity::write(const Record& record, Batch& batch) {
  Encoder out;
  out.id(record.folder);
  out.u8(static_cast<std::uint8_t>(record.stage));
  out.boolean(record.cluster.has_value());
  if (record.cluster) out.id(*record.cluster);
  encode_folders(out, record.founders);
  batch.put(Space::kLog, Bytes(kIdentityKey), std::move(out).take());
}

Folders Identity::found_alone(NodeId self, Rng& rng, Batch& batch) {
  const FolderId folder = random_folder(rng);
  const Record record{folder, Stage::kVoting, ClusterId(folder.value()), {{self, folder}}};
  write(record, batch);
  return record.founders;
}

void Identity::move_to(Stage stage) {
  if (stage == record_.stage) return;
  record_.stage = stage;
  is_stored_ = false;
  if (stage != Stage::kRecovering) return;
  owes_recovered_ = true;
  events_.push_back({"recovering", fmt::format("{} has lost its data, and does not vote until it is repaired",
                                               node_name(config_.self))});
}

void Identity::note(Seat seat) {
  if (seat == Seat::kTaken) move_to(Stage::kRecovering);
  if (seat == Seat::kOwn) move_to(Stage::kVoting);
  if (seat == Seat::kLearner && record_.stage == Stage::kRecovering) move_to(Stage::kWaiting);
}

// --- Messages ---------------------------------------------------------------------------------------------

FolderId Identity::folder_heard(NodeId node, const Folders& known) const {
  if (node == config_.self) return record_.folder;
  const auto heard = heard_.find(node);
  return heard == heard_.end() ? folder_of(known, node) : heard->second;
}

Bytes Identity::seal(NodeId to, Bytes body) const {
  ORDEAL_CHECK(record_.cluster.has_value());
  return ordeal::seal(*record_.cluster, record_.folder, folder_of(heard_, to), std::move(body));
}

bool Identity::note_folder(NodeId node, FolderId folder) {
  strangers_.erase(node);
  return std::exchange(heard_.try_emplace(node, folder).first->second, folder) != folder;
}

Identity::Heard Identity::hear(const PeerMessage& message) {
  const std::optional<Parcel> parcel = decode_parcel(message.payload);
  if (!parcel || message.from == kNoNode || message.from == config_.self) return {.is_malformed = true};
  return std::visit([&](const auto& content) { return hear(message.from, content); }, *parcel);
}

Identity::Heard Identity::hear(NodeId from, const Envelope& envelope) {
  if (!has_cluster()) {
    members_.insert(from);
    empty_peers_.erase(from);
    return {.is_other_folder = note_folder(from, envelope.from)};
  }
  if (envelope.cluster != *record_.cluster) {
    if (strangers_.insert(from).second)
      events_.push_back({"other-cluster", fmt::format("{} belongs to another cluster", node_name(from))});
    return {};
  }
  const bool is_greeting = envelope.body.empty() && envelope.cluster != ClusterId();
  return {.body = is_greeting ? std::nullopt : std::optional(envelope.body),
          .is_other_folder = note_folder(from, envelope.from),
          .is_for_this_folder = envelope.to == record_.folder};
}

Identity::Heard Identity::hear(NodeId from, const Inquiry& inquiry) {
  inquiries_.emplace_back(from, inquiry.from);
  seen_empty_.insert(from);
  return {.is_other_folder = note_folder(from, inquiry.from)};
}

Identity::Heard Identity::hear(NodeId from, const Introduction& introduction) {
  // An answer to an earlier folder may be from before the cluster had any data.
  if (has_cluster() || introduction.to != record_.folder) return {};
  if (introduction.past == Introduction::Past::kMember) {
    empty_peers_.erase(from);
  } else {
    members_.erase(from);
    seen_empty_.insert(from);
    empty_peers_[from] = {introduction.from, round_, introduction.awaited};
  }
  if (introduction.past == Introduction::Past::kNone) return {};
  knows_of_cluster_ = true;
  is_told_lost_ = is_told_lost_ || introduction.is_lost;
  // Without a leader there is nothing to join yet. A node that stays empty can still join the cluster that an
  // operator continues in this one's place.
  const bool is_founder = folder_of(introduction.founders, config_.self) == record_.folder;
  if (is_founder || introduction.has_leader) invitation_ = introduction;
  return {};
}

Identity::Heard Identity::hear(NodeId from, const Knock& /*knock*/) {
  knocked_.insert(from);
  if (!has_cluster()) members_.insert(from);
  return {};
}

// --- Entering a cluster -----------------------------------------------------------------------------------

bool Identity::is_empty(NodeId node) const {
  const auto peer = empty_peers_.find(node);
  return peer != empty_peers_.end() && round_ - peer->second.round <= kAnswerRounds;
}

/// The flags may be older than the cluster's members, so every node counts that any empty node knows of.
Awaited Identity::awaited_peers() const {
  Awaited awaited;
  for (const NodeId node : config_.peers) awaited[node] = 0;
  for (const NodeId node : members_) awaited[node] = 0;
  for (const auto& [teller, peer] : empty_peers_) {
    for (const auto& [node, hops] : peer.awaited) {
      if (!is_empty(teller) || hops >= kHopsMax) continue;
      std::uint8_t& least = awaited.try_emplace(node, kHopsMax).first->second;
      least = std::min<std::uint8_t>(least, hops + 1);
    }
  }
  std::erase_if(awaited,
                [this](const auto& each) { return each.first == config_.self || is_empty(each.first); });
  return awaited;
}

bool Identity::may_found() const {
  // With a single founder, all nodes get the same cluster id and the same first voters.
  const bool is_lowest = !config_.voters.empty() && std::ranges::min(config_.voters) == config_.self;
  return is_lowest && !knows_of_cluster_ && awaited_peers().empty();
}

void Identity::found() {
  record_.cluster = ClusterId(record_.folder.value());
  for (const NodeId voter : config_.voters)
    set_folder(record_.founders, voter, voter == config_.self ? record_.folder : empty_peers_[voter].folder);
  for (const auto& [node, peer] : empty_peers_) inquiries_.emplace_back(node, peer.folder);
  events_.push_back({"cluster-founded", "every peer is empty, so a new cluster begins"});
}

std::optional<Identity::Founders> Identity::enter_cluster() {
  if (has_cluster()) return std::nullopt;
  if (invitation_) {
    record_.cluster = invitation_->cluster;
    record_.founders = invitation_->founders;
  } else if (may_found()) {
    found();
  }
  if (folder_of(record_.founders, config_.self) == record_.folder) {
    move_to(Stage::kVoting);
  } else if (is_told_lost_ || (knows_of_cluster_ && std::ranges::count(config_.voters, config_.self) > 0)) {
    move_to(Stage::kRecovering);
  }
  if (!has_cluster()) return std::nullopt;
  is_stored_ = false;
  // A cluster from before these ids has recorded no founders. They are those of the flags.
  if (record_.founders.empty()) return Founders{config_.voters, {}};
  Founders founders{{}, record_.founders};
  for (const auto& [node, folder] : record_.founders) founders.voters.push_back(node);
  return founders;
}

// --- The end of a step ------------------------------------------------------------------------------------

void Identity::finish(MonotonicTime now, const Outlook& outlook, const Writes& writes, Output& out) {
  if (!std::exchange(is_stored_, true)) {
    write(record_, writes.batch);
    written_ = writes.ticket;
  }
  if (written_ <= writes.durable) durable_stage_ = record_.stage;
  if (owes_recovered_ && has_cluster() && !is_recovering()) {
    owes_recovered_ = false;
    events_.push_back({"recovered", fmt::format("{} is repaired", node_name(config_.self))});
  }
  for (Event& event : events_) out.events.push_back(std::move(event));
  events_.clear();
  send(now, outlook, out);
}

/// Everything waits for the record, because the peers rely on the ids that they are told.
void Identity::send(MonotonicTime now, const Outlook& outlook, Output& out) {
  for (const auto& [node, folder] : inquiries_) {
    using Past = Introduction::Past;
    const Past past = has_cluster() ? Past::kMember : knows_of_cluster_ ? Past::kLost : Past::kNone;
    const Introduction answer{record_.folder,
                              folder,
                              past,
                              record_.cluster.value_or(ClusterId()),
                              outlook.has_leader,
                              record_.founders,
                              has_cluster() && outlook.is_lost(node),
                              past == Past::kNone ? awaited_peers() : Awaited()};
    out.sends.push_back({node, encode(answer), written_});
  }
  inquiries_.clear();
  if (has_cluster() && outlook.has_leader) look_for_strangers(now, out);
  if (has_cluster()) return;
  if (!asked_at_ || now >= *asked_at_ + config_.ask_every) {
    asked_at_ = now;
    ++round_;
    // A member that joined later may be missing from this node's flags.
    std::set<NodeId> asked(config_.peers.begin(), config_.peers.end());
    for (const auto& [node, folder] : heard_) asked.insert(node);
    asked.insert_range(members_);
    asked.erase(config_.self);
    for (const NodeId node : asked) out.sends.push_back({node, encode(Inquiry{record_.folder}), written_});
  }
  out.next_wake = std::min(out.next_wake, *asked_at_ + config_.ask_every);
}

/// A cluster sends nothing to nodes that are not its members, so two clusters could serve unnoticed. That
/// happens if several nodes got a command that founds one, or if old flags have founded a second.
void Identity::look_for_strangers(MonotonicTime now, Output& out) {
  if (asked_at_ && now < *asked_at_ + kGreetEvery) return;
  asked_at_ = now;
  std::set<NodeId> greeted;
  if (record_.founders.size() == 1) greeted.insert_range(config_.peers);
  // A cluster with the id 0 would take its own greeting for a malformed message.
  if (record_.cluster != ClusterId()) greeted.insert_range(knocked_);
  std::erase_if(greeted, [this](NodeId node) { return node == config_.self || heard_.contains(node); });
  greeted.insert_range(strangers_);
  for (const NodeId node : greeted) out.sends.push_back({node, seal(node, {}), written_});
}

std::string Identity::advice_on_flags(const std::vector<NodeId>& voters) const {
  std::vector<NodeId> missing = voters;
  std::erase_if(missing, [this](NodeId node) { return std::ranges::count(config_.peers, node) > 0; });
  if (missing.empty() || config_.peers.empty()) return {};
  return fmt::format(
      "This node has no --peer for these voters: {}. Add them before its next start. With an empty data "
      "folder, it could otherwise take that start for the first one.",
      names_of(missing));
}

std::string Identity::advice(const std::vector<NodeId>& voters, const Folders& folders,
                             bool has_leader) const {
  if (!strangers_.empty()) {
    return fmt::format(
        "These nodes belong to another cluster of the same name: {}. Decide which cluster to keep. Then stop "
        "the nodes of the other one, and start them with empty data folders.",
        names_of(strangers_));
  }
  if (!has_cluster() && !knows_of_cluster_) {
    const Awaited awaited = awaited_peers();
    if (awaited.empty()) return "This node is empty, and waits for a cluster to be founded.";
    return fmt::format(
        "This node is empty, and waits for an answer from {}. Start all peers. If that is not possible, run "
        "`ordeal-node continue` on a node that has data, or `ordeal-node init` for a new cluster.",
        names_of(std::views::keys(awaited)));
  }
  if (has_leader) {
    if (!is_recovering()) return advice_on_flags(voters);
    return "This node has lost its data, and the leader repairs it. If it is not a member, add it with POST "
           "/v1/members.";
  }
  std::set<NodeId> lost;
  if (is_recovering()) lost.insert(config_.self);
  for (const NodeId voter : config_.voters) {
    if (!has_cluster() && is_empty(voter)) lost.insert(voter);
  }
  for (const NodeId voter : voters) {
    // The folders that a recovering node knows may be out of date.
    if ((is_intact() || seen_empty_.contains(voter)) && !counts(folders, voter)) lost.insert(voter);
  }
  if (lost.empty()) return {};
  return fmt::format(
      "No leader is known, and these nodes have lost their data: {}. Start every node that still has its "
      "data. "
      "If those are too few to elect a leader, stop the one with the newest data, and run `ordeal-node "
      "continue` on it. Writes that it lacks may be lost.",
      names_of(lost));
}

}  // namespace ordeal
