// The comments give the sections of the paper.

#include "node/pbft/pbft.h"

#include "node/bft/view_replica.h"
#include "node/pbft/plants.h"

#include <algorithm>
#include <set>
#include <utility>

namespace ordeal::pbft {
namespace {

using namespace bft;

/// A request waits for the open height and for its own, which have three steps each, and for one relay.
constexpr std::int64_t kTimeoutsOfPatience = 8;

class Core final : public ViewReplica {
 public:
  Core(const Config& config, PlantSet planted, const StoreView& store, Rng& rng)
      // PLANT V2: a prepare is taken for a commit.
      : ViewReplica(config, {.words = kWords, .deciding = planted.has(Bug::kV2) ? kPrepare : kCommit}, store,
                    rng),
        plants_(planted) {}

 private:
  bool apply_a_rule(Rng& rng) override;
  [[nodiscard]] NodeId proposer(Height /*height*/, Round view) const override {
    return in_turn(static_cast<std::uint64_t>(view.value()));
  }
  [[nodiscard]] Prepared reported() const override;
  void decided() override;
  void take_new_view(NewView& new_view) override;
  void answer_probe(NodeId from, const Probe& probe, Holdings& holdings) override;
  void resend(NodeId peer, const Holdings& holdings) override;

  // Each rule returns whether it applied.
  [[nodiscard]] bool announce_view();
  [[nodiscard]] bool accept_view();
  [[nodiscard]] bool prepare();
  [[nodiscard]] bool commit();
  [[nodiscard]] bool watch_requests();
  [[nodiscard]] bool awaits(Round view) const {
    return view > round_ || (view == round_ && !stored().started);
  }

  const PlantSet plants_;
  NewView new_view_;               ///< the latest; of view 0 if there was none
  bool block_decided_ = false;     ///< since it last looked at the waiting requests
  Round watched_view_ = kNoRound;  ///< in which it last looked at them
  MonotonicTime watched_since_;    ///< its first look in that view
  MonotonicTime relay_again_at_;
};

bool Core::apply_a_rule(Rng& rng) {
  return accept_view() || follow_votes() || decide_on_quorum() || announce_view() || watch_requests() ||
         (may_propose() && (propose(rng) || prepare() || commit())) || leave_view();
}

// 4.2. The primary prepares too, so that a quorum is always a set of votes.
bool Core::prepare() {
  if (step_ != Step::kPropose) return false;
  const ViewStart& start = stored().start;
  const bool is_free = start.height < height() || start.prepared.round == kNoRound;
  for (const Proposal& proposal : log_of(round_).proposals) {
    if ((!is_free && proposal.id != start.prepared.block) || !is_valid(proposal)) continue;
    cast(kPrepare, proposal.id);
    return true;
  }
  return false;
}

// 4.2.
bool Core::commit() {
  const Proposal* proposal = step_ == kPrepare ? certified(log_of(round_), kPrepare) : nullptr;
  if (proposal == nullptr) return false;
  locked_ = valid_ = {round_, proposal->id};
  cast(kCommit, proposal->id);
  out_.events.push_back({"prepared", ""});
  return true;
}

Prepared Core::reported() const {
  return plants_.has(Bug::kV1) ? Prepared() : valid_;  // PLANT V1
}

// 4.4.
bool Core::announce_view() {
  if (stored().started || proposer(height(), round_) != self()) return false;
  NewView new_view{round_, usable_changes()};
  if (new_view.changes.empty()) return false;
  new_view.signature = config_.signer->sign(signed_text(new_view));
  if (plants_.has(Bug::kV1)) locked_ = {};  // PLANT V1, continued: the primary drops its own block too.
  broadcast(new_view, start_view_from(new_view.changes));
  new_view_ = std::move(new_view);
  return true;
}

// 4.4: a backup repeats the primary's computation, and so need not trust it.
void Core::take_new_view(NewView& new_view) {
  if (new_view.view <= new_view_.view || new_view.view < round_) return;
  if (!is_signed(proposer(height(), new_view.view), signed_text(new_view), new_view.signature)) return;
  std::set<NodeId> senders;
  for (const ViewChange& change : new_view.changes) {
    if (change.view != new_view.view || !senders.insert(change.sender).second || !is_authentic(change))
      return;
  }
  if (senders.size() < quorums_.size()) return;
  new_view_ = std::move(new_view);
  if (awaits(new_view_.view)) want_block();
}

bool Core::accept_view() {
  if (!awaits(new_view_.view)) return false;
  start_view(new_view_.view, start_of(new_view_.changes));
  return true;
}

void Core::decided() {
  ViewReplica::decided();
  block_decided_ = true;
}

// 4.1 and 4.4. A primary that decides blocks may still lack a request, or leave it out on purpose.
bool Core::watch_requests() {
  if (!std::exchange(block_decided_, false) || !stored().started) return false;
  if (std::exchange(watched_view_, round_) != round_) watched_since_ = now_;
  // The patience must end before the request expires.
  const Duration timeout =
      std::min(config_.round_timeout, config_.request_timeout / (2 * kTimeoutsOfPatience));
  const MonotonicTime long_ago = now_ - timeout * kTimeoutsOfPatience;
  if (watched_since_ <= long_ago && !requests_since(long_ago).empty()) {
    out_.events.push_back({"request-ignored", "suspects the primary, whose blocks leave out a request"});
    change_view(round_ + 1);
    return true;
  }
  if (now_ < relay_again_at_) return false;
  relay_again_at_ = now_ + timeout;
  if (Requests late{requests_since(now_ - timeout)}; !late.requests.empty())
    send(proposer(height(), round_), std::move(late));
  return false;
}

void Core::answer_probe(NodeId from, const Probe& probe, Holdings& holdings) {
  ViewReplica::answer_probe(from, probe, holdings);
  holdings.fingerprints.push_back(fingerprint(probe.number, new_view_.signature));
}

void Core::resend(NodeId peer, const Holdings& holdings) {
  // PLANT V3: a view change is sent only once.
  if (!plants_.has(Bug::kV3)) ViewReplica::resend(peer, holdings);
  if (new_view_.view == round_ && round_ > Round() && !holds(holdings, new_view_.signature))
    send(peer, new_view_, written_);
}

}  // namespace

Result<std::unique_ptr<Protocol>> make_pbft(const Config& config, const StoreView& store, LogIndex applied,
                                            Now now, Rng& rng) {
  const auto planted = PlantSet::parse(config.plants);
  if (!planted.ok()) return planted.error();
  return Replica::start(std::make_unique<Core>(config, *planted, store, rng), applied, now);
}

}  // namespace ordeal::pbft
