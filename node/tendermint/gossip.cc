// The paper assumes that what one honest node has received, all others receive in the end. Here a node whose
// height stalls probes the others, and sends each what it lacks. A node that is behind asks for the decided
// blocks. The answer to a probe shows that the link has carried what was sent before it, so copies never pile
// up on a thin link.

#include "common/codec.h"
#include "node/tendermint/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::tendermint {
namespace {

/// Messages are kept for this many heights, so that a node that catches up can join the others.
constexpr std::uint64_t kHeightsKept = 16;
/// Beyond this many rounds ahead, only the highest round of each signer is kept.
constexpr std::int64_t kRoundsAhead = 2;

/// Short, because a stalled node gets a list of them from each peer. They differ from probe to probe, so a
/// collision only delays a message.
std::uint64_t fingerprint(std::uint64_t probe, std::string_view name) {
  return stable_hash(name, stable_hash(big_endian_key(probe))) % (std::uint64_t{1} << 28);
}
std::uint64_t fingerprint(std::uint64_t probe, const Proposal& proposal) {
  return fingerprint(probe, proposal.signature);
}
std::uint64_t fingerprint(std::uint64_t probe, const Vote& vote) {
  return fingerprint(probe, signed_text(vote) + big_endian_key(vote.voter.value()));
}
std::uint64_t fingerprint(std::uint64_t probe, const Request& request) {
  return fingerprint(probe, big_endian_key(request.stamp.life) + big_endian_key(request.stamp.number));
}

}  // namespace

void Core::hear(const PeerMessage& message) {
  std::optional<Message> decoded = decode_message(message.payload);
  if (!decoded) return out_.events.push_back({"message-dropped", "received a malformed message"});
  std::visit([&](auto& body) { hear(message.from, body); }, *decoded);
}

void Core::hear(NodeId from, Requests& message) {
  for (Request& request : message.requests) {
    if (request.stamp.node == from && is_valid(request)) add_pending(std::move(request), std::nullopt);
  }
}

void Core::hear(NodeId from, Proposal& proposal) {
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

void Core::hear(NodeId from, Votes& message) {
  for (Vote& vote : message.votes) {
    if (!wants(from, vote.height)) continue;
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

void Core::hear(NodeId from, const CatchUp& message) {
  if (message.height >= height()) return;
  Result<Decisions> found = ledger_.read(message.height);
  if (!found.ok()) return out_.events.push_back({"storage-error", found.error().message});
  if (!found->decisions.empty()) out_.sends.push_back({from, encode(*std::move(found)), {}});
}

void Core::hear(NodeId from, const Decisions& message) {
  const Height before = height();
  for (const Decision& decision : message.decisions) {
    if (decision.height == height() && is_proven(decision)) decide(decision);
  }
  if (height() == before) return;
  out_.events.push_back({"caught-up", fmt::format("took the blocks before height {} from a peer", height())});
  if (message.more) catch_up_from(from);
}

void Core::hear(NodeId from, const Probe& probe) {
  Holdings holdings{probe.number, height(), {}};
  std::vector<std::uint64_t>& held = holdings.fingerprints;
  if (const auto rounds = logs_.find(probe.height); rounds != logs_.end()) {
    for (const auto& [round, log] : rounds->second) {
      if (round + 1 < probe.round && round != probe.valid_round) continue;
      for (const Proposal& proposal : log.proposals) held.push_back(fingerprint(probe.number, proposal));
      if (plants_.has(Bug::kB2)) continue;  // PLANT B2, continued: a count does not say whose votes it has.
      for (const Vote& vote : log.votes) held.push_back(fingerprint(probe.number, vote));
    }
  }
  for (const auto& [key, pending] : pending_) {
    if (pending.request.stamp.node == from) held.push_back(fingerprint(probe.number, pending.request));
  }
  std::ranges::sort(held);
  out_.sends.push_back({from, encode(holdings), {}});
}

void Core::hear(NodeId from, const Holdings& holdings) {
  if (holdings.probe <= outdated_probe_[from] || holdings.probe > last_probe_) return;
  if (holdings.height > height()) {
    if (asked_height_ != height() || now_ >= ask_again_at_) catch_up_from(from);
    return;
  }
  if (!began_) return;
  outdated_probe_[from] = last_probe_;
  const auto has = [&](const auto& part) {
    return std::ranges::binary_search(holdings.fingerprints, fingerprint(holdings.probe, part));
  };
  // An own proposal or vote among them may not be durable yet.
  const auto send = [&](const Message& message) { out_.sends.push_back({from, encode(message), written_}); };
  std::vector<Request> own = pending_requests(/*only_own=*/true);
  std::erase_if(own, [&](const Request& request) { return has(request); });
  if (!own.empty()) send(Requests{std::move(own)});
  RoundRecord mine = record();
  for (Proposal& proposal : mine.proposals) {
    if (!has(proposal)) send(std::move(proposal));
  }
  std::erase_if(mine.votes, [&](const Vote& vote) { return has(vote); });
  if (!mine.votes.empty()) send(Votes{std::move(mine.votes)});
}

/// Whether a message of this height is worth keeping. One height ahead is normal, but two mean that this node
/// has missed something.
bool Core::wants(NodeId from, Height height) {
  const Height open = this->height();
  if (height > open + 1 && now_ >= probe_ahead_at_) {
    probe_ahead_at_ = now_ + config_.round_timeout;
    out_.sends.push_back({from, encode(next_probe()), {}});
  }
  return open <= height && height < open + kHeightsKept;
}

/// A liar can sign a vote for every round. Of the rounds far ahead, the highest is enough for line 55.
bool Core::make_room(NodeId signer, Height height, Round round) {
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

bool Core::is_signed(NodeId signer, std::string_view text, std::string_view signature) {
  if (std::ranges::binary_search(config_.nodes, signer) && config_.signer->verify(signer, text, signature))
    return true;
  ++bad_signatures_;
  out_.events.push_back(
      {"bad-signature", fmt::format("dropped a message that {} has not signed", node_name(signer))});
  return false;
}

bool Core::is_proven(const Decision& decision) {
  RoundLog proof;
  for (const Vote& vote : decision.precommits) {
    const bool belongs = vote.height == decision.height && vote.round == decision.precommits.front().round;
    if (belongs && is_signed(vote.voter, signed_text(vote), vote.signature)) proof.add(vote);
  }
  return quorums_.reached(proof, Step::kPrecommit, config_.signer->hash(decision.block));
}

Probe Core::next_probe() {
  return {++last_probe_, height(), round_, valid_.round};
}

void Core::probe_peers() {
  broadcast(next_probe());
  probe_at_ = now_ + config_.round_timeout * (++stalls_ == 1 ? 1 : 2);
}

void Core::catch_up_from(NodeId peer) {
  asked_height_ = height();
  ask_again_at_ = now_ + config_.round_timeout;
  outdated_probe_[peer] = last_probe_;
  out_.sends.push_back({peer, encode(CatchUp{height()}), {}});
}

void Core::note_progress() {
  stalls_ = 0;
  probe_at_ = now_ + config_.round_timeout / 2;
}

void Core::broadcast(const Message& message, Ticket after) {
  const Bytes payload = encode(message);
  for (const NodeId node : config_.nodes) {
    if (node != config_.self) out_.sends.push_back({node, payload, after});
  }
}

RoundLog* Core::find_log(Height height, Round round) {
  const auto rounds = logs_.find(height);
  if (rounds == logs_.end()) return nullptr;
  const auto log = rounds->second.find(round);
  return log == rounds->second.end() ? nullptr : &log->second;
}

}  // namespace ordeal::tendermint
