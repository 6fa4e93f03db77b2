// Redlock, after "Distributed Locks with Redis" in the Redis documentation, whose steps the comments number.
// That algorithm has no fencing token. Here each server counts its grants, and the token is the highest
// count.

#include "controller/clients/lock/lock.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace ordeal::lock {
namespace {

class Redlock : public Lock {
 public:
  Redlock(const ClientOptions& options, Rounds& rounds) : options_(options), rounds_(rounds) {}

  void try_acquire(const Bytes& key, Held next) override {
    next_ = std::move(next);
    if (!options_.planted("L10") || key != hold_.key) granted_.clear();  // PLANT L10
    // Each try has an owner of its own, or the late release of one would free the next.
    if (granted_.empty()) hold_.owner = fmt::format("p{}-{}", options_.process, ++tries_);
    hold_.key = key;
    // Steps 1 and 4: the validity counts from before the first request.
    hold_.valid_until = rounds_.now() + options_.validity();
    // Step 2.
    rounds_.ask(request(Verb::kAcquire), [this](const Votes& votes) { count_grants(votes); });
  }

  void extend(const Hold& hold, Held next) override {
    next_ = std::move(next);
    hold_ = hold;
    hold_.valid_until = rounds_.now() + options_.validity();
    rounds_.ask(request(Verb::kExtend), [this, old_end = hold.valid_until](const Votes& votes) {
      bool extended = votes.won() && rounds_.now() < old_end;
      if (options_.planted("L6")) extended = true;                               // PLANT L6
      if (options_.planted("L7")) extended = votes.count(Vote::Kind::kYes) > 0;  // PLANT L7
      if (!extended) return finish(not_held(votes.won() ? "expired" : votes.why_lost("expired")));
      finish(hold_);
    });
  }

  void release(const Hold& hold, Rounds::Counted next) override {
    hold_ = hold;
    rounds_.ask(request(Verb::kRelease), std::move(next));
  }

  void outbid(std::int64_t token) override { token_min_ = std::max(token_min_, token + 1); }

 private:
  [[nodiscard]] Request request(Verb verb) const {
    return {verb, hold_.key, hold_.owner, hold_.token, options_.lock.ttl};
  }

  /// Step 3, first half: a majority.
  void count_grants(const Votes& votes) {
    for (const NodeId node : votes.consenting()) granted_.insert(node);
    std::size_t quorum = votes.quorum;
    if (options_.planted("L3"))  // PLANT L3
      quorum = (votes.count(Vote::Kind::kYes) + votes.count(Vote::Kind::kNo)) / 2 + 1;
    if (granted_.size() >= quorum) return options_.fenced() ? choose_token(votes, quorum) : check_time();
    const bool left_nothing = granted_.empty() && votes.count(Vote::Kind::kUnknown) == 0;
    if (left_nothing || options_.planted("L10")) return finish(not_held(votes.why_lost("locked")));
    give_up(votes.why_lost("locked"));
  }

  // The highest count alone is not enough:
  //   1. A is granted by n1 (count 9), n2 and n3 (count 2), and uses 9.
  //   2. B is granted by n3, n4 and n5 (count 3 at most), and uses 3.
  // So A first brings a majority up to 9. Only servers that granted count, since any other may have
  // answered B already.
  void choose_token(const Votes& votes, std::size_t quorum) {
    hold_.token = token_min_;
    for (const Vote& vote : votes.all) {
      if (vote.yes()) hold_.token = std::max(hold_.token, vote.number());
    }
    const auto stored = std::ranges::count_if(
        votes.all, [this](const Vote& vote) { return vote.yes() && vote.number() == hold_.token; });
    const bool naive = options_.lock.fencing == Fencing::kNaive || options_.planted("L8");  // PLANT L8
    if (naive || static_cast<std::size_t>(stored) >= quorum) return check_time();
    rounds_.ask(request(Verb::kAdvance), {granted_.begin(), granted_.end()},
                [this, quorum](const Votes& advanced) {
                  if (advanced.count(Vote::Kind::kYes) < quorum) return give_up(advanced.why_lost("locked"));
                  check_time();
                });
  }

  /// Step 3, second half: time is left. This catches every delay up to here, and none after.
  void check_time() {
    rounds_.reach(HolderStage::kAcquiring, [this] {
      if (options_.planted("L1")) hold_.valid_until = rounds_.now() + options_.lock.ttl;  // PLANT L1
      if (hold_.valid_until <= rounds_.now()) return give_up("expired");
      granted_.clear();
      finish(hold_);
    });
  }

  /// Step 5: at every server, because one that did not answer may have granted.
  void give_up(std::string why) {
    const std::set<NodeId> granted = std::exchange(granted_, {});
    const auto released = [this, why = std::move(why)](const Votes& /*votes*/) { finish(not_held(why)); };
    if (options_.planted("L11"))  // PLANT L11
      return rounds_.ask(request(Verb::kRelease), {granted.begin(), granted.end()}, released);
    rounds_.ask(request(Verb::kRelease), released);
  }

  void finish(Result<Hold> result) { std::exchange(next_, nullptr)(std::move(result)); }

  const ClientOptions& options_;
  Rounds& rounds_;
  std::uint64_t tries_ = 0;
  std::int64_t token_min_ = 1;  ///< only grows
  Hold hold_;                   ///< that is being asked for
  std::set<NodeId> granted_;
  Held next_;
};

}  // namespace

std::unique_ptr<Lock> make_redlock(const ClientOptions& options, Rounds& rounds) {
  return std::make_unique<Redlock>(options, rounds);
}

}  // namespace ordeal::lock
