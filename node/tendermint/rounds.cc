// Algorithm 1 of the paper. The comments give its line numbers.

#include "common/check.h"
#include "node/tendermint/core.h"

#include <fmt/format.h>

namespace ordeal::tendermint {

bool Core::apply_a_rule(Rng& rng) {
  if (!began_) return begin_height();
  return decide_on_precommits() || skip_to_later_round() || propose(rng) || prevote_for_proposal() ||
         lock_on_polka() || precommit_nil() || time_out();
}

/// The paper never rests. Here a height waits for a request, or for another node that has begun it.
bool Core::begin_height() {
  if (pending_.empty() && logs_.empty()) return false;
  began_ = true;
  start_round(Round());
  return true;
}

// Lines 11 to 13, and 21.
void Core::start_round(Round round) {
  ORDEAL_CHECK(began_ && round >= round_);
  round_ = round;
  step_ = Step::kPropose;
  step_until_ = timeout();
  round_until_.reset();
  note_progress();
  if (round > Round())
    out_.events.push_back({"round-started", fmt::format("round {} of height {} begins", round, height())});
}

// Lines 14 to 19.
bool Core::propose(Rng& rng) {
  RoundLog& log = log_of(round_);
  if (step_ != Step::kPropose || proposer(height(), round_) != config_.self || !log.proposals.empty())
    return false;
  Proposal proposal{height(), round_, valid_.round, {}};
  if (valid_.round == kNoRound) {
    proposal.block = encode_block({rng.next(), pending_requests(/*only_own=*/false)});
  } else {
    const RoundLog& earlier = log_of(valid_.round);
    proposal.block = earlier.find(valid_.block)->block;
    broadcast(Votes{earlier.votes_for(Step::kPrevote, valid_.block)});  // Line 28 needs them.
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

// Lines 22 to 33.
bool Core::prevote_for_proposal() {
  if (step_ != Step::kPropose) return false;
  for (const Proposal& proposal : log_of(round_).proposals) {
    const Round earlier = proposal.valid_round;
    if (earlier != kNoRound && !quorums_.reached(log_of(earlier), Step::kPrevote, proposal.id)) continue;
    // A quorum that prevoted in the round of the lock, or later, shows that the locked block was not decided.
    // PLANT B4: the lock holds all the same.
    const bool released = locked_.round <= earlier && !plants_.has(Bug::kB4);
    const bool free = locked_.round == kNoRound || locked_.block == proposal.id;
    if (released && !free) out_.events.push_back({"lock-released", "a newer quorum has released the lock"});
    cast(Step::kPrevote, (free || released) && is_valid(proposal) ? proposal.id : BlockId());
    return true;
  }
  return false;
}

// Lines 36 to 43.
bool Core::lock_on_polka() {
  if (step_ == Step::kPropose || valid_.round == round_) return false;
  const RoundLog& log = log_of(round_);
  for (const Proposal& proposal : log.proposals) {
    if (!quorums_.reached(log, Step::kPrevote, proposal.id)) continue;
    valid_ = {round_, proposal.id};
    if (step_ == Step::kPrevote) {
      locked_ = valid_;
      cast(Step::kPrecommit, proposal.id);
      out_.events.push_back({"locked", ""});
    }
    return true;
  }
  return false;
}

// Lines 44 to 46.
bool Core::precommit_nil() {
  if (step_ != Step::kPrevote || !quorums_.reached(log_of(round_), Step::kPrevote, "")) return false;
  cast(Step::kPrecommit, {});
  return true;
}

// Lines 49 to 54.
bool Core::decide_on_precommits() {
  for (const auto& [round, log] : logs_[height()]) {
    for (const Proposal& proposal : log.proposals) {
      if (!quorums_.reached(log, Step::kPrecommit, proposal.id)) continue;
      decide({height(), proposal.block, log.votes_for(Step::kPrecommit, proposal.id)});
      return true;
    }
  }
  return false;
}

// Lines 55 and 56.
bool Core::skip_to_later_round() {
  const HeightLog& rounds = logs_[height()];
  for (auto later = rounds.rbegin(); later != rounds.rend() && later->first > round_; ++later) {
    if (!quorums_.has_honest_voter(later->second)) continue;
    start_round(later->first);
    return true;
  }
  return false;
}

// Lines 34, 35, 47, 48, and 57 to 67.
bool Core::time_out() {
  const RoundLog& log = log_of(round_);
  if (step_ == Step::kPrevote && !step_until_ && quorums_.reached(log, Step::kPrevote, std::nullopt))
    step_until_ = timeout();
  if (!round_until_ && quorums_.reached(log, Step::kPrecommit, std::nullopt)) round_until_ = timeout();
  if (step_until_ && now_ >= *step_until_) {
    cast(step_ == Step::kPropose ? Step::kPrevote : Step::kPrecommit, {});
    return true;
  }
  // It waits after a quorum of nil too, so that the next proposer learns of this round's valid block.
  if (!round_until_ || now_ < *round_until_) return false;
  start_round(round_ + 1);
  return true;
}

void Core::cast(Step step, BlockId block) {
  ORDEAL_CHECK(step > step_);
  ORDEAL_CHECK(locked_.round <= valid_.round && valid_.round <= round_);
  ORDEAL_CHECK(step == Step::kPrevote || block.empty() ||
               (locked_.round == round_ && locked_.block == block));
  if (step == Step::kPrevote) out_.events.push_back({"prevoted", ""});
  step_ = step;
  step_until_.reset();
  note_progress();
  Vote vote{step, height(), round_, std::move(block), config_.self};
  vote.signature = config_.signer->sign(signed_text(vote));
  unsynced_.emplace_back(written_ + 1, vote);
  const Ticket stored = store_record();
  broadcast(Votes{{std::move(vote)}}, stored);
}

void Core::decide(const Decision& decision) {
  ORDEAL_CHECK(decision.height == height());
  out_.events.push_back({"decided", ""});
  acts_.decisions.emplace_back(decision.height, config_.signer->hash(decision.block));
  Batch batch;
  hand_to_host(ledger_.append(decision, batch));
  out_.writes.push_back({Ticket(), std::move(batch)});
  logs_.erase(decision.height);
  began_ = false;
  round_ = Round();
  locked_ = valid_ = {};
  step_until_ = round_until_ = std::nullopt;
  note_progress();
}

/// Timeouts grow, so that they outlast the delay of any network in the end.
MonotonicTime Core::timeout() const {
  return now_ + config_.round_timeout + config_.round_timeout / 2 * round_.value();
}

NodeId Core::proposer(Height height, Round round) const {
  return config_.nodes[(height.value() + static_cast<std::uint64_t>(round.value())) % config_.nodes.size()];
}

}  // namespace ordeal::tendermint
