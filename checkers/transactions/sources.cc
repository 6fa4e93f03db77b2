#include "checkers/transactions/sources.h"

#include "checkers/mix.h"
#include "checkers/transactions/describe.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>

namespace ordeal {
namespace {

/// `Code`: as wide as the values of the history need.
template <class Code>
struct KeyAccess {
  Code value = 0;
  std::uint32_t id = 0;  ///< of a write the transaction, of a read its position
};

/// How many accesses are looked at together, unless one key alone has more: few enough for the nearest cache,
/// and a quarter of a short history, whose table would be small beside them. A long one is looked through
/// eight times at most.
template <class Code>
constexpr std::uint32_t count_together(std::uint32_t accesses) {
  constexpr std::uint32_t kLeast = (std::uint32_t{1} << 18) / sizeof(KeyAccess<Code>);
  constexpr std::uint32_t kCached = (std::uint32_t{1} << 22) / sizeof(KeyAccess<Code>);
  return std::max({kLeast, std::min(kCached, accesses / 4), accesses / 8});
}

template <class Code>
class SourceSearch {
 public:
  SourceSearch(const TransactionTable& table, std::span<ExternalRead> reads) : table_(table), reads_(reads) {}

  Result<std::vector<std::uint32_t>> run() && {
    if (Status counted = count(); !counted.ok()) return counted.error();
    const std::uint32_t all = begin_.back();
    const std::uint32_t together = count_together<Code>(all);
    accesses_.reserve(std::min(together, all));
    for (KeyIndex begin = 0; begin < table_.key_count();) {
      KeyIndex end = begin + 1;
      while (end < table_.key_count() && begin_[2 * end + 2] - begin_[2 * begin] <= together) ++end;
      collect(begin, end);
      for (KeyIndex key = begin; key < end; ++key) {
        if (Status unique = match(key, begin_[2 * begin]); !unique.ok()) return unique.error();
      }
      begin = end;
    }
    std::sort(intermediate_.begin(), intermediate_.end());
    return std::move(intermediate_);
  }

 private:
  /// Aborted writes of the initial value are none: nobody can have read them.
  [[nodiscard]] static bool counts(const Access& access) {
    const bool told = access.value != kInitialCode;
    return access.write & told;
  }

  Status count() {
    begin_.assign(2 * std::size_t{table_.key_count()} + 1, 0);
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
        const Access access = table_.access(i);
        begin_[group_of(access.key, Kind::kWrite) + 1] += counts(access) ? 1 : 0;
        const bool nil = access.value == kInitialCode;
        if (nil && access.write && table_.outcome(t) != TransactionOutcome::kAborted)
          return writes_nil(t, access);
      }
    }
    for (ExternalRead& read : reads_) {
      if (table_.access(read.writer).value == kInitialCode) {
        read.writer = kInitialWriter;
      } else {
        ++begin_[group_of(read.key, Kind::kRead) + 1];
      }
    }
    for (std::size_t group = 1; group < begin_.size(); ++group) begin_[group] += begin_[group - 1];
    return {};
  }

  enum class Kind : std::uint8_t { kWrite, kRead };

  /// The writes of a key, then its reads.
  [[nodiscard]] static std::size_t group_of(KeyIndex key, Kind kind) {
    return 2 * std::size_t{key} + (kind == Kind::kWrite ? 0 : 1);
  }

  /// Sorts what was done to these keys by key, and writes before reads.
  void collect(KeyIndex begin, KeyIndex end) {
    const std::size_t first = 2 * std::size_t{begin};
    next_.assign(begin_.begin() + first, begin_.begin() + 2 * std::size_t{end});
    accesses_.resize(begin_[2 * std::size_t{end}] - begin_[first]);
    const auto put = [&](KeyIndex key, Kind kind, const KeyAccess<Code>& access) {
      accesses_[next_[group_of(key, kind) - first]++ - begin_[first]] = access;
    };
    TransactionIndex t = 0;
    for_each_wanted(
        table_.access_count(),
        [&](std::uint32_t i) {
          const Access access = table_.access(i);
          const bool here = access.key - begin < end - begin;
          const bool told = counts(access);
          return here & told;
        },
        [&](std::uint32_t i) {
          while (i >= table_.access_begin(t + 1)) ++t;
          const Access access = table_.access(i);
          put(access.key, Kind::kWrite, {.value = static_cast<Code>(access.value), .id = t});
        });
    for_each_wanted(
        static_cast<std::uint32_t>(reads_.size()),
        [&](std::uint32_t i) {
          const bool here = reads_[i].key - begin < end - begin;
          const bool written = reads_[i].writer != kInitialWriter;
          return here & written;
        },
        [&](std::uint32_t i) {
          const Access access = table_.access(reads_[i].writer);
          put(access.key, Kind::kRead, {.value = static_cast<Code>(access.value), .id = i});
        });
  }

  /// Calls `take(i)` for each i below `count` that is wanted. Which are follows no pattern, and to guess
  /// wrong costs a processor more than all the rest, so no jump depends on it.
  template <class Wanted, class Take>
  static void for_each_wanted(std::uint32_t count, const Wanted& wanted, const Take& take) {
    std::array<std::uint32_t, 512> chosen;
    for (std::uint32_t begin = 0; begin < count;) {
      const std::uint32_t end = begin + std::min<std::uint32_t>(count - begin, chosen.size());
      std::uint32_t size = 0;
      for (; begin < end; ++begin) {
        chosen[size] = begin;
        size += wanted(begin) ? 1 : 0;
      }
      for (std::uint32_t i = 0; i < size; ++i) take(chosen[i]);
    }
  }

  /// `base`: where accesses_ begins among all.
  Status match(KeyIndex key, std::uint32_t base) {
    const std::size_t group = 2 * std::size_t{key};
    const std::span<const KeyAccess<Code>> all = accesses_;
    const auto writes = all.subspan(begin_[group] - base, begin_[group + 1] - begin_[group]);
    const auto reads = all.subspan(begin_[group + 1] - base, begin_[group + 2] - begin_[group + 1]);
    slots_.assign(std::bit_ceil(2 * writes.size() + 1), kFree);
    // A slot holds the last write of its value, so a value is replaced when its writer has another one behind
    // it. What was aborted did not happen, and stands there only if nobody else wrote the value.
    for (std::uint32_t i = 0; i < writes.size(); ++i) {
      std::uint32_t& slot = find(writes, writes[i].value);
      if (slot == kFree || writes[slot].id == writes[i].id || is_aborted(writes[slot])) {
        slot = i;
      } else if (!is_aborted(writes[i])) {
        return written_twice(key, writes[slot], writes[i]);
      }
    }
    for (const KeyAccess<Code>& read : reads) {
      const std::uint32_t write = find(writes, read.value);
      reads_[read.id].writer = write == kFree ? kNoWriter : writes[write].id;
      if (write != kFree && is_replaced(writes, write)) intermediate_.push_back(read.id);
    }
    return {};
  }

  [[nodiscard]] bool is_aborted(const KeyAccess<Code>& write) const {
    return table_.outcome(write.id) == TransactionOutcome::kAborted;
  }

  /// Where the write of this value is, or belongs.
  [[nodiscard]] std::uint32_t& find(std::span<const KeyAccess<Code>> writes, Code value) {
    const std::size_t mask = slots_.size() - 1;
    std::size_t at = mix(value) & mask;
    while (slots_[at] != kFree && writes[slots_[at]].value != value) at = (at + 1) & mask;
    return slots_[at];
  }

  /// Whether the writer's last value of the key is another. Its writes are neighbours. Requires: `write` is
  /// the last of its value.
  [[nodiscard]] static bool is_replaced(std::span<const KeyAccess<Code>> writes, std::size_t write) {
    return write + 1 < writes.size() && writes[write + 1].id == writes[write].id;
  }

  [[nodiscard]] Error writes_nil(TransactionIndex t, const Access& access) const {
    return invalid_argument(
        fmt::format("{} writes nil to {}, but nil is also the initial value of every key, so reads of it are "
                    "ambiguous. This level needs a history without deletes",
                    describe_transaction(table_, t), to_text(table_.key_name(access.key))));
  }

  [[nodiscard]] Error written_twice(KeyIndex key, const KeyAccess<Code>& one,
                                    const KeyAccess<Code>& other) const {
    return invalid_argument(fmt::format(
        "{} and {} both write {} to {}, so reads of it are ambiguous. This level needs unique written values",
        describe_transaction(table_, one.id), describe_transaction(table_, other.id),
        to_text(table_.value_name(one.value)), to_text(table_.key_name(key))));
  }

  static constexpr std::uint32_t kFree = UINT32_MAX;

  const TransactionTable& table_;
  const std::span<ExternalRead> reads_;
  std::vector<std::uint32_t>
      begin_;  ///< by group, one more than there are: where its accesses begin among all
  std::vector<std::uint32_t> next_;        ///< by group of the keys at hand
  std::vector<KeyAccess<Code>> accesses_;  ///< of the keys at hand
  std::vector<std::uint32_t> slots_;       ///< of the key at hand: its writes by the hash of their value
  std::vector<std::uint32_t> intermediate_;
};

}  // namespace

Result<std::vector<std::uint32_t>> find_writers(const TransactionTable& table,
                                                std::span<ExternalRead> reads) {
  if (table.has_wide_values()) return SourceSearch<ValueCode>(table, reads).run();
  return SourceSearch<std::uint32_t>(table, reads).run();
}

}  // namespace ordeal
