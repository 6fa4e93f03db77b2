#include "checkers/transactions/reads_from.h"

#include "checkers/transactions/sources.h"

#include <array>
#include <set>
#include <utility>

namespace ordeal {
namespace {

constexpr std::uint32_t kNone = UINT32_MAX;

/// What the transaction at hand did with a key so far. Kept for all keys; the number of the transaction says
/// whether it is of this one.
struct LocalKey {
  TransactionIndex writer = kNone;
  std::uint32_t write = kNone;  ///< its last write so far
};

/// Calls `write(key)` for each key that t writes, once, and `read(position, access, had_written)` for each
/// read that its own last write of the key does not explain. `keys` is taken on from transaction to
/// transaction.
template <class Write, class Read>
void walk_through(const TransactionTable& table, TransactionIndex t, std::vector<LocalKey>& keys,
                  const Write& write, const Read& read) {
  for (std::uint32_t i = table.access_begin(t); i < table.access_begin(t + 1); ++i) {
    const Access access = table.access(i);
    LocalKey& local = keys[access.key];
    const bool had_written = local.writer == t;
    if (access.write) {
      if (!had_written) write(access.key);
      local = {.writer = t, .write = i};
    } else if (!had_written || access.value != table.access(local.write).value) {
      read(i, access, had_written);
    }
  }
}

/// Tells of the faulty reads of a transaction what is not kept of all. To be asked in their order.
class FaultyTransaction {
 public:
  explicit FaultyTransaction(const TransactionTable& table) : table_(table) {}

  /// Position of the access of the read that `walk_through` found after `before` others.
  std::uint32_t access_of(TransactionIndex t, std::uint32_t before) {
    if (t != transaction_) look_at(t);
    return accesses_[before];
  }

  /// Whether the same transaction wrote the value before it read it, at `position`.
  [[nodiscard]] bool wrote_before(std::uint32_t position) {
    for (; next_ < position; ++next_) {
      const Access access = table_.access(next_);
      if (access.write) written_.emplace(access.key, access.value);
    }
    const Access read = table_.access(position);
    return written_.contains({read.key, read.value});
  }

 private:
  void look_at(TransactionIndex t) {
    keys_.resize(table_.key_count());
    accesses_.clear();
    written_.clear();
    transaction_ = t;
    next_ = table_.access_begin(t);
    walk_through(
        table_, t, keys_, [](KeyIndex) {},
        [this](std::uint32_t position, const Access&, bool) { accesses_.push_back(position); });
  }

  const TransactionTable& table_;
  TransactionIndex transaction_ = kNone;
  std::vector<LocalKey> keys_;
  std::vector<std::uint32_t> accesses_;
  std::uint32_t next_ = 0;  ///< not in written_ yet
  std::set<std::pair<KeyIndex, ValueCode>> written_;
};

class Resolver {
 public:
  explicit Resolver(const TransactionTable& table) : table_(table), faulty_(table) {}

  Result<ReadsFrom> run() && {
    collect();
    const Result<std::vector<std::uint32_t>> intermediate = find_writers(table_, out_.reads);
    if (!intermediate.ok()) return intermediate.error();
    find_present();
    settle_reads(*intermediate);
    drop_absent_writes();
    return std::move(out_);
  }

 private:
  void collect() {
    std::vector<LocalKey> keys(table_.key_count());
    out_.read_begin.reserve(table_.transaction_count() + 1U);
    out_.write_begin.reserve(table_.transaction_count() + 1U);
    // Room for no more than there are: in large pages the rest would be taken, too.
    std::uint32_t writes = 0;
    for (std::uint32_t i = 0; i < table_.access_count(); ++i) writes += table_.access(i).write ? 1 : 0;
    out_.reads.reserve(table_.access_count() - writes);
    out_.writes.reserve(writes);
    const auto begin = [this] {
      out_.read_begin.push_back(static_cast<std::uint32_t>(out_.reads.size()));
      out_.write_begin.push_back(static_cast<std::uint32_t>(out_.writes.size()));
    };
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      begin();
      if (table_.outcome(t) == TransactionOutcome::kAborted) continue;
      walk_through(
          table_, t, keys, [this](KeyIndex key) { out_.writes.push_back(key); },
          [this](std::uint32_t position, const Access& access, bool had_written) {
            if (had_written) after_own_write_.push_back(static_cast<std::uint32_t>(out_.reads.size()));
            out_.reads.push_back({.key = access.key, .writer = position});
          });
    }
    begin();
  }

  void find_present() {
    out_.present.assign(table_.transaction_count(), false);
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      out_.present[t] = table_.outcome(t) == TransactionOutcome::kCommitted;
      unknown_ = unknown_ || table_.outcome(t) == TransactionOutcome::kUnknown;
    }
    if (unknown_) find_present_unknown();
  }

  // An unknown transaction that somebody read from happened, so whom it read from happened too.
  void find_present_unknown() {
    std::vector<TransactionIndex> fresh;
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (out_.present[t]) fresh.push_back(t);
    }
    while (!fresh.empty()) {
      const TransactionIndex reader = fresh.back();
      fresh.pop_back();
      for (const auto& [key, writer] : out_.reads_of(reader)) {
        if (writer >= table_.transaction_count() || out_.present[writer] ||
            table_.outcome(writer) != TransactionOutcome::kUnknown) {
          continue;
        }
        out_.present[writer] = true;
        fresh.push_back(writer);
      }
    }
  }

  /// Leaves the reads that have a writer and are of transactions that took place.
  void settle_reads(const std::vector<std::uint32_t>& intermediate) {
    auto own = after_own_write_.begin();
    auto replaced = intermediate.begin();
    const auto passes = [](auto& next, const auto& positions, std::uint32_t position) {
      const bool is_next = next != positions.end() && *next == position;
      if (is_next) ++next;
      return is_next;
    };
    std::uint32_t kept = 0;
    std::uint32_t begin = 0;
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      const std::uint32_t end = out_.read_begin[t + 1];
      out_.read_begin[t] = kept;
      for (std::uint32_t i = begin; i < end; ++i) {
        const bool had_written = passes(own, after_own_write_, i);
        const bool is_replaced = passes(replaced, intermediate, i);
        if (!out_.present[t]) continue;
        const ExternalRead read = out_.reads[i];
        const std::optional<ReadFault> fault =
            had_written ? after_own_write(t, i - begin, read.writer) : external(t, read.writer, is_replaced);
        if (fault) add_fault(*fault, t, i - begin, read.writer);
        if (!fault || fault == ReadFault::kIntermediate) out_.reads[kept++] = read;
      }
      begin = end;
    }
    out_.read_begin.back() = kept;
    out_.reads.resize(kept);
  }

  void add_fault(ReadFault fault, TransactionIndex reader, std::uint32_t read, TransactionIndex writer) {
    out_.faults.push_back({.fault = fault,
                           .reader = reader,
                           .access = faulty_.access_of(reader, read),
                           .writer = writer == kNoWriter ? kInitialWriter : writer});
  }

  [[nodiscard]] ReadFault after_own_write(TransactionIndex t, std::uint32_t read, TransactionIndex writer) {
    if (writer == kNoWriter) return ReadFault::kThinAir;
    if (writer != t) return ReadFault::kNotOwnWrite;
    return faulty_.wrote_before(faulty_.access_of(t, read)) ? ReadFault::kNotLastOwnWrite
                                                            : ReadFault::kFuture;
  }

  [[nodiscard]] std::optional<ReadFault> external(TransactionIndex t, TransactionIndex writer,
                                                  bool is_replaced) const {
    if (writer == kInitialWriter) return std::nullopt;
    if (writer == kNoWriter) return ReadFault::kThinAir;
    if (writer == t) return ReadFault::kFuture;
    if (!out_.present[writer]) return ReadFault::kAborted;
    if (is_replaced) return ReadFault::kIntermediate;
    return std::nullopt;
  }

  void drop_absent_writes() {
    if (!unknown_) return;
    std::uint32_t kept = 0;
    std::uint32_t begin = 0;
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      const std::uint32_t end = out_.write_begin[t + 1];
      out_.write_begin[t] = kept;
      for (std::uint32_t i = begin; out_.present[t] && i < end; ++i) out_.writes[kept++] = out_.writes[i];
      begin = end;
    }
    out_.write_begin.back() = kept;
    out_.writes.resize(kept);
  }

  const TransactionTable& table_;
  std::vector<std::uint32_t> after_own_write_;  ///< reads of transactions that had written the key, in order
  bool unknown_ = false;                        ///< there are unknown transactions
  FaultyTransaction faulty_;
  ReadsFrom out_;
};

}  // namespace

std::string_view to_text(ReadFault fault) {
  constexpr std::array<std::string_view, 6> kNames = {"ThinAirRead", "AbortedRead",   "IntermediateRead",
                                                      "FutureRead",  "NotMyOwnWrite", "NotMyLastWrite"};
  return kNames.at(static_cast<std::size_t>(fault));
}

Result<ReadsFrom> resolve_reads(const TransactionTable& table) {
  return Resolver(table).run();
}

}  // namespace ordeal
