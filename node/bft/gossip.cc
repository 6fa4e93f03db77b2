// The papers assume that what one honest node has received, all others receive in the end. Here a node whose
// height stalls probes the others, and sends each what it lacks. A node that is behind asks for the decided
// blocks. The answer to a probe shows that the link has carried what was sent before it, so copies never pile
// up on a thin link.

#include "common/codec.h"
#include "node/bft/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::bft {
namespace {

/// Messages are kept for this many heights, so that a node that catches up can join the others.
constexpr std::uint64_t kHeightsKept = 16;
/// Beyond this many rounds ahead, only the highest round of each signer is kept.
constexpr std::int64_t kRoundsAhead = 2;

Bytes name_of(const Proposal& proposal) {
  return proposal.signature;
}
Bytes name_of(const Vote& vote) {
  return signed_text(vote) + big_endian_key(vote.voter.value());
}
Bytes name_of(const Request& request) {
  return big_endian_key(request.stamp.life) + big_endian_key(request.stamp.number);
}

}  // namespace

/// Short, because a stalled node gets a list of them from each peer. They differ from probe to probe, so a
/// collision only delays a message.
std::uint64_t Replica::fingerprint(std::uint64_t probe, std::string_view name) {
  return stable_hash(name, stable_hash(big_endian_key(probe))) % (std::uint64_t{1} << 28);
}

void Replica::hear(const PeerMessage& message) {
  std::optional<Message> decoded = decode_message(message.payload);
  if (!decoded) return out_.events.push_back({"message-dropped", "received a malformed message"});
  std::visit([&](auto& body) { hear(message.from, body); }, *decoded);
}

void Replica::take_view_change(ViewChange& /*change*/) {
  out_.events.push_back({"message-dropped", "received a view change, which this protocol does not have"});
}

void Replica::take_new_view(NewView& /*new_view*/) {
  out_.events.push_back({"message-dropped", "received a new view, which this protocol does not have"});
}

void Replica::hear(NodeId /*from*/, Requests& message) {
  for (Request& request : message.requests) {
    if (is_valid(request) && !ledger_.is_over(request.stamp) && is_signed(request))
      add_pending(std::move(request), std::nullopt);
  }
}

void Replica::hear(NodeId from, Proposal& proposal) {
  if (!wants(from, proposal.height)) return;
  proposal.id = config_.signer->hash(proposal.block);
  const RoundLog* log = find_log(proposal.height, proposal.round);
  if (log != nullptr && log->find(proposal.id) != nullptr) return;
  const bool is_second = log != nullptr && !log->proposals.empty();
  const NodeId signer = proposer(proposal.height, proposal.round);
  if (!is_signed(signer, signed_text(proposal), proposal.signature) ||
      !make_room(signer, proposal.height, proposal.round))
    return;
  if (is_second) out_.events.push_back({"equivocation", "a proposer has signed two blocks for one round"});
  logs_[proposal.height][proposal.round].proposals.push_back(std::move(proposal));
}

void Replica::hear(NodeId from, Votes& message) {
  for (Vote& vote : message.votes) {
    if (traits_.words.of(vote.step).empty() || !wants(from, vote.height)) continue;
    RoundLog* log = find_log(vote.height, vote.round);
    if (Vote* held = log == nullptr ? nullptr : log->find(vote)) {
      ++held->arrivals;
    } else if (is_signed(vote.voter, signed_text(vote), vote.signature) &&
               make_room(vote.voter, vote.height, vote.round)) {
      RoundLog& round = logs_[vote.height][vote.round];
      round.add(std::move(vote));
    }
  }
}

void Replica::hear(NodeId from, const CatchUp& message) {
  if (message.height >= height()) return;
  Result<Decisions> found = ledger_.read(message.height);
  if (!found.ok()) return out_.events.push_back({"storage-error", found.error().message});
  if (!found->decisions.empty()) send(from, *std::move(found));
}

void Replica::hear(NodeId from, const Decisions& message) {
  const Height before = height();
  for (const Decision& decision : message.decisions) {
    if (decision.height != height()) continue;
    if (const std::optional<Decision> proven = with_proof(decision)) decide(*proven);
  }
  if (height() == before) return;
  out_.events.push_back({"caught-up", fmt::format("took the blocks before height {} from a peer", height())});
  if (message.more) catch_up_from(from);
}

void Replica::hear(NodeId from, const Probe& probe) {
  Holdings holdings{probe.number, height(), {}};
  std::vector<std::uint64_t>& held = holdings.fingerprints;
  if (const auto rounds = logs_.find(probe.height); rounds != logs_.end()) {
    for (const auto& [round, log] : rounds->second) {
      if (round + 1 < probe.round && round != probe.valid_round) continue;
      for (const Proposal& proposal : log.proposals)
        held.push_back(fingerprint(probe.number, name_of(proposal)));
      if (quorums_.counts_arrivals()) continue;  // A count does not say whose votes it has.
      for (const Vote& vote : log.votes) held.push_back(fingerprint(probe.number, name_of(vote)));
    }
  }
  for (const auto& [key, pending] : pending_) {
    if (pending.request.stamp.node == from)
      held.push_back(fingerprint(probe.number, name_of(pending.request)));
  }
  answer_probe(from, probe, holdings);
  std::ranges::sort(held);
  send(from, holdings);
}

void Replica::hear(NodeId from, const Holdings& holdings) {
  if (holdings.probe <= outdated_probe_[from] || holdings.probe > last_probe_) return;
  if (holdings.height > height()) {
    if (asked_height_ != height() || now_ >= ask_again_at_) catch_up_from(from);
    return;
  }
  if (!began_) return;
  outdated_probe_[from] = last_probe_;
  const auto has = [&](const auto& part) {
    return std::ranges::binary_search(holdings.fingerprints, fingerprint(holdings.probe, name_of(part)));
  };
  // An own proposal or vote among them may not be durable yet.
  const auto send_stored = [&](const Message& message) { send(from, message, written_); };
  std::vector<Request> own = pending_requests(now_, /*only_own=*/true);
  std::erase_if(own, [&](const Request& request) { return has(request); });
  if (!own.empty()) send_stored(Requests{std::move(own)});
  RoundRecord mine = record();
  for (Proposal& proposal : mine.proposals) {
    if (!has(proposal)) send_stored(std::move(proposal));
  }
  std::erase_if(mine.votes, [&](const Vote& vote) { return has(vote); });
  if (!mine.votes.empty()) send_stored(Votes{std::move(mine.votes)});
  resend(from, holdings);
}

/// Whether a message of this height is worth keeping. One height ahead is normal, but two mean that this node
/// has missed something.
bool Replica::wants(NodeId from, Height height) {
  const Height open = this->height();
  if (height > open + 1 && now_ >= probe_ahead_at_) {
    probe_ahead_at_ = now_ + config_.round_timeout;
    send(from, next_probe());
  }
  return open <= height && height < open + kHeightsKept;
}

/// A liar can sign a vote for every round. Of the rounds far ahead, the highest is enough to follow it.
bool Replica::make_room(NodeId signer, Height height, Round round) {
  const Round near = (height == this->height() ? round_ : Round()) + kRoundsAhead;
  if (round <= near) return true;
  HeightLog& rounds = logs_[height];
  for (auto next = rounds.upper_bound(near); next != rounds.end();) {
    auto& [other, log] = *next;
    const bool proposes = proposer(height, other) == signer;
    const auto is_own = [&](const Vote& vote) { return vote.voter == signer; };
    if (other > round && (std::ranges::any_of(log.votes, is_own) || (proposes && !log.proposals.empty())))
      return false;
    if (other < round) std::erase_if(log.votes, is_own);
    if (other < round && proposes) log.proposals.clear();
    next = log.votes.empty() && log.proposals.empty() ? rounds.erase(next) : std::next(next);
  }
  return true;
}

bool Replica::is_signed(NodeId signer, std::string_view text, std::string_view signature) {
  if (std::ranges::binary_search(config_.nodes, signer) && config_.signer->verify(signer, text, signature))
    return true;
  ++bad_signatures_;
  out_.events.push_back(
      {"bad-signature", fmt::format("dropped a message that {} has not signed", node_name(signer))});
  return false;
}

std::optional<Decision> Replica::with_proof(const Decision& decision) {
  RoundLog proof;
  for (const Vote& vote : decision.votes) {
    const bool belongs = vote.height == decision.height && vote.round == decision.votes.front().round;
    if (belongs && is_signed(vote.voter, signed_text(vote), vote.signature)) proof.add(vote);
  }
  const BlockId block = config_.signer->hash(decision.block);
  if (!quorums_.reached(proof, traits_.deciding, block)) return std::nullopt;
  return Decision{decision.height, decision.block, proof.votes_for(traits_.deciding, block)};
}

Probe Replica::next_probe() {
  return {++last_probe_, height(), round_, valid_.round};
}

void Replica::probe_peers() {
  broadcast(next_probe());
  probe_at_ = now_ + config_.round_timeout * (++stalls_ == 1 ? 1 : 2);
}

void Replica::catch_up_from(NodeId peer) {
  // Only the first peer that is asked has this height to itself. A liar could otherwise always be first.
  if (std::exchange(asked_height_, height()) != height()) ask_again_at_ = now_ + config_.round_timeout;
  outdated_probe_[peer] = last_probe_;
  send(peer, CatchUp{height()});
}

void Replica::note_progress() {
  stalls_ = 0;
  probe_at_ = now_ + config_.round_timeout / 2;
}

void Replica::send(NodeId peer, const Message& message, Ticket after) {
  if (peer != config_.self) out_.sends.push_back({peer, encode(message), after});
}

void Replica::broadcast(const Message& message, Ticket after) {
  const Bytes payload = encode(message);
  for (const NodeId node : config_.nodes) {
    if (node != config_.self) out_.sends.push_back({node, payload, after});
  }
}

RoundLog* Replica::find_log(Height height, Round round) {
  const auto rounds = logs_.find(height);
  if (rounds == logs_.end()) return nullptr;
  const auto log = rounds->second.find(round);
  return log == rounds->second.end() ? nullptr : &log->second;
}

}  // namespace ordeal::bft
