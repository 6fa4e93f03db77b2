// A lease in a linearizable store. The lock is a record that names its holder, changed by compare-and-set
// alone, and each extension writes a new name. A client that has seen the same name for a whole ttl on its
// own monotonic clock may replace it. So no server's clock matters, and a change of leader changes nothing.
// The fencing token is the log index at which the lock was taken.

#include "controller/clients/lock/lock.h"

#include <fmt/format.h>

#include <map>
#include <utility>

namespace ordeal::lock {
namespace {

class Lease : public Lock {
 public:
  Lease(const ClientOptions& options, Rounds& rounds)
      : options_(options), rounds_(rounds), own_prefix_(fmt::format("p{}-", options.process)) {}

  void try_acquire(const Bytes& key, Held next) override {
    const Hold hold = fresh_hold(key, 0);
    rounds_.ask({.verb = Verb::kSwap, .key = key, .value = hold.owner, .expected = expired_owner(key)},
                [this, hold, next = std::move(next)](const Votes& votes) {
                  const Vote& vote = votes.all.front();
                  if (vote.answered()) observe(hold.key, vote.value);
                  if (!vote.yes()) return next(not_held(votes.why_lost("locked")));
                  check_time(hold, vote.version, next);
                });
  }

  void extend(const Hold& hold, Held next) override {
    const Hold longer = fresh_hold(hold.key, hold.token);
    rounds_.ask({.verb = Verb::kSwap, .key = hold.key, .value = longer.owner, .expected = hold.owner},
                [longer, next = std::move(next)](const Votes& votes) {
                  if (!votes.won()) return next(not_held(votes.why_lost("expired")));
                  next(longer);
                });
  }

  void release(const Hold& hold, Rounds::Counted next) override {
    rounds_.ask({.verb = Verb::kErase, .key = hold.key, .expected = hold.owner}, std::move(next));
  }

 private:
  struct Sighting {
    Bytes owner;
    MonotonicTime first;  ///< of the reply, so after the moment from which the owner counts
  };

  [[nodiscard]] Hold fresh_hold(const Bytes& key, std::int64_t token) {
    return {key, own_prefix_ + fmt::to_string(++names_), token, rounds_.now() + options_.validity()};
  }

  void observe(const Bytes& key, const std::optional<Bytes>& owner) {
    if (!owner) {
      seen_.erase(key);
    } else if (Sighting& sighting = seen_[key]; sighting.owner != *owner) {
      sighting = {*owner, rounds_.now()};
    }
  }

  /// Whom this client may replace. What its own earlier tries left behind, nobody relies on.
  [[nodiscard]] std::optional<Bytes> expired_owner(const Bytes& key) const {
    const auto seen = seen_.find(key);
    if (seen == seen_.end()) return std::nullopt;
    const Sighting& sighting = seen->second;
    const bool over =
        sighting.owner.starts_with(own_prefix_) || sighting.first + options_.lock.ttl <= rounds_.now();
    return over ? std::optional(sighting.owner) : std::nullopt;
  }

  void check_time(Hold hold, std::uint64_t index, const Held& next) {
    if (options_.fenced()) hold.token = static_cast<std::int64_t>(index);
    rounds_.reach(HolderStage::kAcquiring, [this, hold = std::move(hold), next] {
      if (rounds_.now() < hold.valid_until) return next(hold);
      release(hold, [next](const Votes& /*votes*/) { next(not_held("expired")); });
    });
  }

  const ClientOptions& options_;
  Rounds& rounds_;
  const Bytes own_prefix_;
  std::uint64_t names_ = 0;
  std::map<Bytes, Sighting> seen_;  ///< by lock
};

}  // namespace

std::unique_ptr<Lock> make_lease(const ClientOptions& options, Rounds& rounds) {
  return std::make_unique<Lease>(options, rounds);
}

}  // namespace ordeal::lock
