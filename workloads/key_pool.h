#pragma once
// The keys of a workload: so many in use, each until it was used so often; then a fresh one takes its place,
// so that what is read and checked of one key stays small. After the heal those in use and the last that were
// retired are read back, each kFinalReadsPerKey times, unless all are asked for.

#include "common/prng.h"
#include "workloads/workload.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

/// The names of all `made` keys, which are numbered from 1. If those are more than `keys_max`: the keys in
/// use, the latest ones, and an even sample of the others.
[[nodiscard]] std::deque<std::string> keys_to_read_back(const std::string& prefix, std::uint64_t made,
                                                        const std::vector<std::string>& in_use,
                                                        std::size_t keys_max);

class KeyPool {
 public:
  /// Names are the prefix and a number. Requires: in_use > 0, uses_max > 0.
  KeyPool(std::string prefix, std::uint32_t in_use, std::uint32_t uses_max);

  /// A place whose key is in use.
  [[nodiscard]] std::size_t draw(Rng& rng) const { return rng.below(keys_.size()); }
  [[nodiscard]] const std::string& name(std::size_t place) const { return keys_[place].name; }
  /// Counts, and gives the name. After the last use there is another key in this place.
  std::string use(std::size_t place);

  /// As Workload::read_back_all.
  std::uint64_t read_back_all(std::size_t keys_max);
  /// The key to read back next; none: all were.
  [[nodiscard]] std::optional<std::string> next_final(Rng& rng);

 private:
  struct Key {
    std::string name;
    std::uint32_t uses = 0;
  };

  [[nodiscard]] Key fresh();

  const std::string prefix_;
  const std::uint32_t uses_max_;
  std::vector<Key> keys_;
  std::uint64_t made_ = 0;
  std::deque<std::string> retired_;
  std::optional<std::deque<std::string>> unread_;  ///< set by the first final read
};

/// A workload whose keys come from a pool. Unless it says otherwise, a `read` gives all that a key holds.
class PooledWorkload : public Workload {
 public:
  void completed(const Op& /*invoke*/, const Op& /*completion*/) override {}
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  std::uint64_t read_back_all(std::size_t keys_max) override { return keys_.read_back_all(keys_max); }
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "read"; }

 protected:
  PooledWorkload(std::string prefix, std::uint32_t in_use, std::uint32_t uses_max)
      : keys_(std::move(prefix), in_use, uses_max) {}

  KeyPool keys_;
};

}  // namespace ordeal
