#pragma once
// The line of one seed in a shard's log (README.md). It has those members of a SimResult that
// campaign::HuntResult and the list of failures use.

#include "common/result.h"
#include "common/value.h"
#include "controller/campaign/sim_hunt.h"
#include "controller/sim/simulation.h"
#include "tools/shards/shard_set.h"

#include <map>
#include <string>
#include <vector>

namespace ordeal::shards {

/// The names of a protocol's own coverage marks are long, so a log has them only where they change.
using MarkNames = std::vector<std::string>;

/// A copy of the members that a line has.
[[nodiscard]] sim::SimResult seed_outline(const sim::SimResult& result);
/// `names`: those of the log's previous line; they become those of this one.
[[nodiscard]] Value print_seed_line(const sim::SimResult& result, MarkNames& names);
/// The same for `names`, to which the result refers.
[[nodiscard]] Result<sim::SimResult> parse_seed_line(const Value& line, MarkNames& names);

/// Threads end their seeds in any order, but a line's seed must follow from its place in the log.
class OrderedSeedLog {
 public:
  OrderedSeedLog(ShardWriter& writer, std::uint64_t first) : writer_(writer), first_(first) {}

  void add(const sim::SimResult& result) {
    early_.emplace(result.seed, seed_outline(result));
    while (!early_.empty() && early_.begin()->first == first_ + offset_in_shard(writer_.shard(), logged_)) {
      writer_.log(print_seed_line(early_.begin()->second, names_));
      early_.erase(early_.begin());
      ++logged_;
    }
  }

 private:
  ShardWriter& writer_;
  std::uint64_t first_;
  std::uint64_t logged_ = 0;
  std::map<std::uint64_t, sim::SimResult> early_;  ///< by seed
  MarkNames names_;
};

/// Adds the seeds of the logs to `hunt` in ascending order, as one thread would have run them, and calls
/// `on_seed` after each. Without `keep_going` it stops at the first failure.
[[nodiscard]] Status replay_seeds(
    const ShardSet& set, campaign::SeedRange seeds, bool keep_going, campaign::HuntResult& hunt,
    const std::function<void(const sim::SimResult&, const sim::HuntTally&)>& on_seed);

}  // namespace ordeal::shards
