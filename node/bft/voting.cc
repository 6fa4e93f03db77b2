// What a node does when a rule of its protocol applies.

#include "common/check.h"
#include "node/bft/replica.h"

#include <algorithm>

namespace ordeal::bft {

/// The papers never rest. Here a height waits for a request, or for another node that has begun it.
bool Replica::begin_height() {
  if (pending_.empty() && logs_.empty()) return false;
  begin_at(round_);
  return true;
}

void Replica::begin_at(Round round) {
  began_ = true;
  want_block();  // The stored record is made from the height's log, so that must exist.
  start_round(round);
}

void Replica::start_round(Round round) {
  ORDEAL_CHECK(began_ && round >= round_);
  round_ = round;
  step_ = Step::kPropose;
  step_until_.reset();
  note_progress();
}

bool Replica::propose(Rng& rng) {
  RoundLog& log = log_of(round_);
  if (step_ != Step::kPropose || proposer(height(), round_) != config_.self || !log.proposals.empty())
    return false;
  Proposal proposal{height(), round_, valid_.round, {}};
  if (valid_.round == kNoRound) {
    proposal.block = encode_block({rng.next(), requests_since(now_)});
  } else {
    const RoundLog& earlier = log_of(valid_.round);
    proposal.block = earlier.find(valid_.block)->block;
    broadcast(Votes{earlier.votes_for(Step::kFirstVote, valid_.block)});  // They justify the proposal.
    out_.events.push_back({"block-reproposed", "a block of an earlier round is proposed again"});
  }
  proposal.id = config_.signer->hash(proposal.block);
  proposal.signature = config_.signer->sign(signed_text(proposal));
  log.proposals.push_back(proposal);
  const Ticket stored = store_record();
  broadcast(std::move(proposal), stored);
  out_.events.push_back({"proposed", ""});
  return true;
}

bool Replica::is_justified(const Proposal& proposal) {
  return proposal.valid_round == kNoRound ||
         quorums_.reached(log_of(proposal.valid_round), Step::kFirstVote, proposal.id);
}

const Proposal* Replica::certified(const RoundLog& log, Step step) const {
  const auto found = std::ranges::find_if(
      log.proposals, [&](const Proposal& proposal) { return quorums_.reached(log, step, proposal.id); });
  return found == log.proposals.end() ? nullptr : &*found;
}

void Replica::cast(Step step, BlockId block) {
  ORDEAL_CHECK(step > step_);
  ORDEAL_CHECK(locked_.round <= valid_.round && valid_.round <= round_);
  ORDEAL_CHECK(step == Step::kFirstVote || block.empty() ||
               (valid_.round == round_ && valid_.block == block));
  step_ = step;
  step_until_.reset();
  note_progress();
  sign_and_send(step, round_, std::move(block));
}

void Replica::sign_and_send(Step step, Round round, BlockId block) {
  Vote vote{step, height(), round, std::move(block), config_.self};
  vote.signature = config_.signer->sign(signed_text(vote));
  unsynced_.emplace_back(written_ + 1, vote);
  const Ticket stored = store_record();
  send_vote(std::move(vote), stored);
}

void Replica::send_vote(Vote vote, Ticket stored) {
  broadcast(Votes{{std::move(vote)}}, stored);
}

bool Replica::decide_on_quorum() {
  for (const auto& [round, log] : rounds()) {
    const Proposal* proposal = certified(log, traits_.deciding);
    if (proposal == nullptr) continue;
    decide({height(), proposal->block, log.votes_for(traits_.deciding, proposal->id)});
    return true;
  }
  return false;
}

void Replica::decide(const Decision& decision) {
  ORDEAL_CHECK(decision.height == height());
  out_.events.push_back({"decided", ""});
  acts_.decisions.emplace_back(decision.height, config_.signer->hash(decision.block));
  Batch batch;
  hand_to_host(ledger_.append(decision, batch));
  out_.writes.push_back({Ticket(), std::move(batch)});
  logs_.erase(decision.height);
  refused_blocks_.clear();
  began_ = false;
  locked_ = valid_ = {};
  step_until_.reset();
  note_progress();
  decided();
}

/// Timeouts grow, so that they outlast the delay of any network in the end.
MonotonicTime Replica::timeout(std::int64_t failures) const {
  constexpr std::int64_t kFailuresMax = 1'000'000;  // More could overflow.
  return now_ + config_.round_timeout + config_.round_timeout / 2 * std::min(failures, kFailuresMax);
}

}  // namespace ordeal::bft
