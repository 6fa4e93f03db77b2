#include "node/bft/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::bft {
namespace {

constexpr std::string_view kRecordKey = "round";
constexpr std::size_t kPendingMax = 4096;
/// Of the commands in a block. A single larger one still goes through alone.
constexpr std::size_t kBlockBytesMax = 1 << 20;
/// More than a client can send, and little enough that a proposal always fits a message.
constexpr std::size_t kCommandBytesMax = 4 << 20;
constexpr Duration kIdleWake = seconds(1);

/// The order decides who proposes.
Config with_sorted_nodes(Config config) {
  std::ranges::sort(config.nodes);
  return config;
}

}  // namespace

Replica::Replica(Config config, Traits traits, const StoreView& store, Rng& rng)
    : config_(with_sorted_nodes(std::move(config))),
      traits_(traits),
      quorums_(config_.nodes.size(), traits.miscounts),
      store_(store),
      life_(rng.next()),
      ledger_(store) {}

Result<std::unique_ptr<Protocol>> Replica::start(std::unique_ptr<Replica> replica, LogIndex applied,
                                                 Now now) {
  const Config& config = replica->config_;
  if (!std::ranges::contains(config.nodes, config.self))
    return invalid_argument("this protocol has a fixed membership, and this node is not a member");
  if (config.round_timeout <= Duration())
    return invalid_argument(
        fmt::format("{}_timeout: must be greater than zero", replica->traits_.words.round));
  if (const Status status = replica->restore(applied, now.monotonic); !status.ok()) return status.error();
  return std::unique_ptr<Protocol>(std::move(replica));
}

Output Replica::step(Now now, Rng& rng, std::span<const Input> inputs) {
  now_ = now.monotonic;
  acts_ = {};
  for (const Input& input : inputs) {
    if (const auto* message = std::get_if<PeerMessage>(&input)) hear(*message);
    if (const auto* request = std::get_if<ClientRequest>(&input)) take(*request);
    if (const auto* done = std::get_if<StorageDone>(&input)) take(*done);
  }
  expire_requests();
  while (began_ ? apply_a_rule(rng) : begin_height()) {
  }
  if (began_ && now_ >= probe_at_) probe_peers();
  out_.next_wake = next_wake();
  return std::exchange(out_, {});
}

MonotonicTime Replica::next_wake() const {
  return began_ ? std::min(probe_at_, next_timeout().value_or(probe_at_)) : now_ + kIdleWake;
}

ProtocolStatus Replica::status() const {
  ProtocolStatus status;
  status.serving = stalls_ < 2;
  status.figures = {{"blocks", height().value() - 1}, {"bad-signatures", bad_signatures_}};
  status.commit = status.applied = status.last_index = ledger_.last_index();
  status.first_index = LogIndex(1);
  status.voters = config_.nodes;
  status.plants = config_.plants;
  return status;
}

Standing Replica::standing() const {
  Standing standing;
  standing.commit = standing.last = ledger_.last_index();
  return standing;
}

// --- Requests ---------------------------------------------------------------------------------------------

void Replica::take(const ClientRequest& input) {
  if (input.command.size() > kCommandBytesMax)
    return out_.refusals.push_back({input.id, RefusalCode::kUnsupported, kNoNode, {}});
  if (!has_room_for(config_.self))
    return out_.refusals.push_back({input.id, RefusalCode::kOverloaded, kNoNode, {}});
  ++last_number_;
  Request request{{config_.self, life_, last_number_, last_number_}, input.command};
  const auto oldest = pending_.lower_bound({config_.self, life_, 0});
  if (oldest != pending_.end() && oldest->second.client && oldest->second.request.stamp.life == life_)
    request.stamp.floor = oldest->second.request.stamp.number;
  request.signature = config_.signer->sign(signed_text(request));
  broadcast(Requests{{request}});
  add_pending(std::move(request), input.id);
}

/// The papers' valid(). Clients have no keys, so a node vouches for its own.
bool Replica::is_valid(const Request& request) const {
  const kv::RequestStamp& stamp = request.stamp;
  return std::ranges::binary_search(config_.nodes, stamp.node) && stamp.floor <= stamp.number &&
         !request.command.empty() && request.command.size() <= kCommandBytesMax;
}

/// A pending request was verified when it arrived.
bool Replica::is_signed(const Request& request) {
  const kv::RequestStamp& stamp = request.stamp;
  if (const auto held = pending_.find({stamp.node, stamp.life, stamp.number}); held != pending_.end()) {
    const Request& verified = held->second.request;
    if (verified.stamp.floor == stamp.floor && verified.command == request.command &&
        verified.signature == request.signature)
      return true;
  }
  return is_signed(stamp.node, signed_text(request), request.signature);
}

bool Replica::is_valid(const Proposal& proposal) {
  // An honest node of the quorum that prepared this block has checked it.
  if (proposal.valid_round != kNoRound && is_justified(proposal)) return true;
  // The rules ask at every step, and a liar's block may have thousands of signatures.
  if (refused_blocks_.contains(proposal.id)) return false;
  if (is_valid(decode_block(proposal.block).value_or(Block()))) return true;
  refused_blocks_.insert(proposal.id);
  return false;
}

bool Replica::is_valid(const Block& block) {
  const std::vector<Request>& requests = block.requests;
  std::size_t size = 0;
  for (const Request& request : requests) {
    if (!is_valid(request) || !is_signed(request)) return false;
    size += request.command.size();
  }
  return requests.size() <= kPendingMax && (size <= kBlockBytesMax || requests.size() == 1);
}

/// Each node keeps its share, so that the others' requests cannot crowd out its own.
bool Replica::has_room_for(NodeId origin) const {
  if (pending_.size() < kPendingMax) return true;
  const auto held =
      std::distance(pending_.lower_bound({origin, 0, 0}), pending_.lower_bound({origin + 1, 0, 0}));
  return std::cmp_less(held, kPendingMax / config_.nodes.size());
}

void Replica::add_pending(Request request, std::optional<RequestId> client) {
  const kv::RequestStamp stamp = request.stamp;
  if (ledger_.is_over(stamp) || !has_room_for(stamp.node)) return;
  pending_.try_emplace({stamp.node, stamp.life, stamp.number}, Pending{std::move(request), now_, client});
}

void Replica::expire_requests() {
  if (std::exchange(expired_at_height_, height()) == height() && now_ < next_expiry_) return;
  next_expiry_ = now_ + config_.request_timeout;
  std::erase_if(pending_, [&](const auto& each) {
    const Pending& pending = each.second;
    const MonotonicTime expiry = pending.arrived + config_.request_timeout;
    if (now_ < expiry && !ledger_.is_over(pending.request.stamp)) {
      next_expiry_ = std::min(next_expiry_, expiry);
      return false;
    }
    // Another node may still propose it.
    if (pending.client) out_.refusals.push_back({*pending.client, RefusalCode::kTimeout, kNoNode, {}});
    return true;
  });
}

std::vector<Request> Replica::requests_since(MonotonicTime arrived) const {
  return pending_requests(arrived, /*only_own=*/false);
}

std::vector<Request> Replica::pending_requests(MonotonicTime arrived, bool only_own) const {
  std::vector<const Pending*> waiting;
  for (const auto& [key, pending] : pending_) {
    if (pending.arrived <= arrived && (!only_own || pending.client)) waiting.push_back(&pending);
  }
  // In the order of their keys, the first nodes' requests could fill every block.
  std::ranges::stable_sort(waiting, {}, &Pending::arrived);
  std::vector<Request> requests;
  std::size_t size = 0;
  for (const Pending* pending : waiting) {
    size += pending->request.command.size();
    if (requests.size() == kPendingMax || (size > kBlockBytesMax && !requests.empty())) break;
    requests.push_back(pending->request);
  }
  return requests;
}

void Replica::hand_to_host(std::vector<Ledger::Entry> entries) {
  for (Ledger::Entry& entry : entries) {
    const kv::RequestStamp& stamp = entry.request.stamp;
    CommittedEntry committed{entry.index, std::move(entry.request.command), std::nullopt};
    const auto pending = pending_.extract({stamp.node, stamp.life, stamp.number});
    const std::optional<RequestId> client = pending ? pending.mapped().client : std::nullopt;
    // With too many liars, a block may have another command under this stamp.
    if (client && pending.mapped().request.command == committed.command) {
      committed.origin = Origin{config_.self, *client};
    } else if (client) {
      out_.refusals.push_back({*client, RefusalCode::kAborted, kNoNode, {}});
    }
    out_.committed.push_back(std::move(committed));
  }
}

// --- The disk ---------------------------------------------------------------------------------------------

/// Has the messages of this round and the one before, which let other nodes follow, and those that prove the
/// valid block.
RoundRecord Replica::record() const {
  RoundRecord record{height(), round_, locked_, valid_};
  for (const auto& [round, log] : logs_.at(height())) {
    if (round + 1 < round_ && round != valid_.round) continue;
    record.proposals.insert(record.proposals.end(), log.proposals.begin(), log.proposals.end());
    record.votes.insert(record.votes.end(), log.votes.begin(), log.votes.end());
  }
  for (const auto& [ticket, vote] : unsynced_) {
    if (vote.height == height()) record.votes.push_back(vote);
  }
  return record;
}

Ticket Replica::store_record(Batch batch) {
  batch.put(Space::kLog, Bytes(kRecordKey), encode_record(record()));
  out_.writes.push_back({++written_, std::move(batch)});
  return written_;
}

void Replica::take(const StorageDone& input) {
  for (; !unsynced_.empty() && unsynced_.front().first <= input.ticket; unsynced_.pop_front()) {
    const Vote& vote = unsynced_.front().second;
    acts_.votes.push_back(vote);
    if (vote.height == height()) log_of(vote.round).add(vote);
  }
}

Status Replica::restore(LogIndex applied, MonotonicTime now) {
  now_ = now;
  auto unapplied = ledger_.restore(applied);
  if (!unapplied.ok()) return unapplied.error();
  hand_to_host(*std::move(unapplied));
  if (const Status status = restore_own(); !status.ok()) return status;
  const auto stored = store_.get(Space::kLog, kRecordKey);
  if (!stored.ok()) return stored.error();
  if (!stored->has_value()) return {};
  std::optional<RoundRecord> record = decode_record(**stored);
  if (!record || record->height > height())
    return Error{ErrorCode::kCorruption, "the record of the open round is damaged, or blocks are missing"};
  if (record->height == height()) resume(*std::move(record));
  return {};
}

void Replica::resume(RoundRecord record) {
  begin_at(record.round);
  locked_ = std::move(record.locked);
  valid_ = std::move(record.valid);
  for (Proposal& proposal : record.proposals) {
    proposal.id = config_.signer->hash(proposal.block);
    RoundLog& log = log_of(proposal.round);
    log.proposals.push_back(std::move(proposal));
  }
  for (const Vote& vote : record.votes) {
    if (vote.voter == config_.self && vote.round == round_) step_ = std::max(step_, vote.step);
    log_of(vote.round).add(vote);
  }
  if (step_ != Step::kPropose) step_until_.reset();
  probe_at_ = now_;
}

}  // namespace ordeal::bft
