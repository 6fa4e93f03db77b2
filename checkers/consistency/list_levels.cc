#include "checkers/consistency/list_levels.h"

#include "checkers/causal/causal.h"
#include "checkers/causal/session_guarantees.h"
#include "checkers/transactions/anomaly_tally.h"
#include "checkers/transactions/list_append.h"
#include "checkers/transactions/path.h"
#include "checkers/transactions/version_order.h"
#include "checkers/transactions/weak_isolation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// Whether the anomaly shows that there is no order of all transactions, or a read that none explains.
bool refutes_one_order(const TransactionAnomaly& anomaly) {
  return anomaly.name == kOwnWriteMissed || anomaly.name == kNonRepeatableRead ||
         (anomaly.weakest <= IsolationLevel::kReadCommitted && anomaly.order <= SessionOrder::kProcess);
}

/// Whether it is about the order of appends alone, which each transaction may see differently.
bool is_about_appends(const TransactionAnomaly& anomaly) {
  return anomaly.name == "incompatible-order" ||
         std::ranges::find(anomaly.edges, Dependency::kWw, &DependencyEdge::kind) != anomaly.edges.end();
}

/// Whether it is about a read that no session can explain.
bool is_about_a_read(const TransactionAnomaly& anomaly) {
  constexpr std::array<std::string_view, 5> kReads = {"thin-air-read", "duplicate-elements", "future-read",
                                                      "G1a", "G1b"};
  return std::ranges::find(kReads, anomaly.name) != kReads.end();
}

/// Whether the level forbids what refutes one order of all transactions.
bool is_forbidden(const TransactionAnomaly& anomaly, ListLevel level) {
  if (level == ListLevel::kReadAtomic || level == ListLevel::kCausalConvergence) return true;
  return level == ListLevel::kCausal ? !is_about_appends(anomaly) : is_about_a_read(anomaly);
}

using Circle = std::vector<DependencyEdge>;

/// The same transactions over registers: a key holds its last element. That a reader of the list sees the
/// others' appends, too, is said by one more register for each element, which nobody else writes.
class ListsAsRegisters {
 public:
  /// Requires: nothing refutes one order of the transactions.
  ListsAsRegisters(const ListHistory& history, const ListVersions& versions)
      : history_(history), versions_(versions) {
    add_transactions();
    add_order();
    reads_ = *resolve_reads(table_);
  }

  [[nodiscard]] LevelFinding check(ListLevel level, const Budget& budget) const {
    const auto check = [&](SessionGuarantee guarantee) {
      return check_session_guarantee(guarantee, table_, reads_, Writers(table_, reads_), order_);
    };
    switch (level) {
      case ListLevel::kReadYourWrites:
        return check(SessionGuarantee::kReadYourWrites);
      case ListLevel::kMonotonicReads:
        return check(SessionGuarantee::kMonotonicReads);
      case ListLevel::kMonotonicWrites:
        return check(SessionGuarantee::kMonotonicWrites);
      case ListLevel::kWritesFollowReads:
        return check(SessionGuarantee::kWritesFollowReads);
      case ListLevel::kReadAtomic:
        return check_read_atomic(table_, reads_, order_);
      case ListLevel::kCausal:  // There is one order, so whoever misses nothing has it, too.
      case ListLevel::kCausalConvergence:
        return check_causal(table_, reads_, budget, CausalScope::kWithoutMemory, order_).convergence;
    }
    return {};
  }

  /// A reader of a list that lacks what somebody appended whom the level lets it see, and how: the shortest
  /// such circle among those whom the violation names. The first step is the read.
  [[nodiscard]] Circle find_missed(ListLevel level, const Violation& violation) const {
    if (level < ListLevel::kReadAtomic) return find_refused(level, violation);
    std::set<TransactionIndex> readers = {violation.reader.value_or(kInitialWriter)};
    std::set<TransactionIndex> writers;
    for (const OrderStep& step : violation.steps) {
      readers.insert(step.reader);
      writers.insert({step.from, step.to});
    }
    readers.erase(kInitialWriter);
    Circle shortest;
    for (const TransactionIndex reader : readers) {
      for (const TransactionIndex writer : writers) {
        Circle missed = find_missed(level, reader, writer);
        if (missed.empty() || (!shortest.empty() && shortest.size() <= missed.size())) continue;
        shortest = std::move(missed);
      }
    }
    return shortest;
  }

 private:
  [[nodiscard]] std::uint32_t list_of(TransactionIndex t) const {
    return static_cast<std::uint32_t>(table_.origin(t));
  }
  [[nodiscard]] std::uint32_t writer_of(std::uint32_t append) const {
    return versions_.appends[append].transaction;
  }

  void add_transactions() {
    TransactionTableBuilder builder;
    std::vector<std::uint32_t> copy_of(history_.transactions.size());
    for (std::uint32_t t = 0; t < copy_of.size(); ++t) {
      if (!versions_.present[t]) continue;
      const SessionIndex session = builder.session(history_.transactions[t].process.value());
      copy_of[t] = builder.begin(session, TransactionOutcome::kCommitted, t);
    }
    const auto keys = static_cast<std::uint32_t>(versions_.order.size());
    for (std::int64_t key = 0; key < keys; ++key)
      (void)builder.key(key);  // The same numbers as in the lists.
    lists_.resize(keys);
    std::iota(lists_.begin(), lists_.end(), KeyIndex{0});
    for (KeyIndex key = 0; key < keys; ++key) {
      for (const std::uint32_t append : versions_.order[key]) {
        (void)builder.key(std::int64_t{keys} + append);
        lists_.push_back(key);
      }
    }
    const auto add = [&](std::uint32_t t, bool write, std::uint32_t key, std::uint32_t append) {
      builder.add(copy_of[t], {.write = write,
                               .key = builder.key(std::int64_t{key}),
                               .value = builder.value(std::int64_t{append} + 1)});
    };
    // Reads first: they are of what came before the transaction's own appends.
    for (const auto& [reader, key, length, appends] : versions_.reads) {
      const std::span<const std::uint32_t> seen = std::span(versions_.order[key]).first(length);
      for (const std::uint32_t append : seen) add(reader, false, keys + append, append);
      if (!seen.empty()) {
        add(reader, false, key, seen.back());
      } else {
        builder.add(copy_of[reader], {.key = builder.key(std::int64_t{key}), .value = kInitialCode});
      }
    }
    for (std::uint32_t key = 0; key < keys; ++key) {
      for (const std::uint32_t append : versions_.order[key])
        add(writer_of(append), true, keys + append, append);
      for (const auto* const appends : {&versions_.order[key], &versions_.unread[key]}) {
        for (const std::uint32_t append : *appends) {
          if (versions_.appends[append].last) add(writer_of(append), true, key, append);
        }
      }
    }
    table_ = *std::move(builder).finish();
  }

  /// Who nobody read comes after all whom somebody did.
  void add_order() {
    std::vector<TransactionIndex> place(history_.transactions.size());
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) place[list_of(t)] = t;
    for (KeyIndex key = 0; key < versions_.order.size(); ++key) {
      const std::vector<std::uint32_t>& read = versions_.order[key];
      const auto follow = [&](std::uint32_t before, std::uint32_t after) {
        const TransactionIndex from = place[writer_of(before)];
        const TransactionIndex to = place[writer_of(after)];
        if (from != to) order_.push_back({from, to, Dependency::kWw, key});
      };
      for (std::size_t i = 1; i < read.size(); ++i) follow(read[i - 1], read[i]);
      for (std::size_t i = 0; !read.empty() && i < versions_.unread[key].size(); ++i)
        follow(read.back(), versions_.unread[key][i]);
    }
  }

  /// Whether a list was read without all that the writer appended to it.
  [[nodiscard]] bool lacks(const ListVersions::ExternalRead& read, TransactionIndex writer) const {
    const auto is_by_writer = [&](std::uint32_t append) { return writer_of(append) == list_of(writer); };
    return std::ranges::any_of(std::span(versions_.order[read.key]).subspan(read.length), is_by_writer) ||
           std::ranges::any_of(versions_.unread[read.key], is_by_writer);
  }

  /// What a session guarantee refuses is a read: that of the initial value, or one of the circle's steps.
  [[nodiscard]] Circle find_refused(ListLevel level, const Violation& violation) const {
    if (violation.reader) return find_missed(level, *violation.reader, violation.steps.front().from);
    for (const OrderStep& step : violation.steps) {
      if (step.reader == kInitialWriter) continue;
      Circle missed = find_missed(level, step.reader, step.from);
      if (!missed.empty()) return missed;
    }
    return {};
  }

  [[nodiscard]] Circle find_missed(ListLevel level, TransactionIndex reader, TransactionIndex writer) const {
    if (reader == writer) return {};
    Circle out;
    const std::optional<KeyIndex> key = find_read(reader, [&](const ListVersions::ExternalRead& read) {
      if (!lacks(read, writer)) return false;
      out = level < ListLevel::kReadAtomic ? find_shown(level, writer, reader, read.key)
                                           : find_path(writer, reader);
      return !out.empty();
    });
    if (key) out.insert(out.begin(), {list_of(reader), list_of(writer), Dependency::kRw, *key});
    return out;
  }

  [[nodiscard]] Circle find_path(TransactionIndex writer, TransactionIndex reader) const {
    Circle out;
    for (const PathStep& step : PathSearch(table_).find(writer, reader, ReadDependencies{reads_}))
      out.push_back(edge_of(step));
    return out;
  }

  /// Why a session guarantee shows what the writer appended to the key to the reader: the steps from the one
  /// to the other. Empty: it does not.
  [[nodiscard]] Circle find_shown(ListLevel level, TransactionIndex writer, TransactionIndex reader,
                                  KeyIndex key) const {
    Circle out;
    const auto go_on = [&](TransactionIndex from, TransactionIndex to) {
      if (from != to) out.push_back({list_of(from), list_of(to), Dependency::kProcess, 0});
    };
    const auto read = [&](TransactionIndex from, TransactionIndex to, KeyIndex in) {
      out.push_back({list_of(from), list_of(to), Dependency::kWr, in});
    };
    const SessionIndex session = table_.session_of(reader);
    if (level == ListLevel::kReadYourWrites) {
      if (table_.session_of(writer) == session && writer < reader) go_on(writer, reader);
      return out;
    }
    // Who sees later transactions of a session has to see the writer: those from here on.
    std::vector<TransactionIndex> shows(table_.session_count(), kInitialWriter);
    if (level == ListLevel::kMonotonicWrites) shows[table_.session_of(writer)] = writer;
    for (TransactionIndex t = table_.transaction_count(); t > 0 && level != ListLevel::kMonotonicWrites;) {
      --t;
      for (const ExternalRead& each : reads_.reads_of(t)) {
        if (each.writer == writer && lists_[each.key] == key) shows[table_.session_of(t)] = t;
      }
    }
    if (level == ListLevel::kMonotonicReads) {
      if (shows[session] >= reader) return out;
      read(writer, shows[session], key);
      go_on(shows[session], reader);
      return out;
    }
    // Monotonic writes: the writer that was read itself has to be seen in place of an earlier one of its
    // session.
    const bool instead = level == ListLevel::kWritesFollowReads ||
                         std::ranges::any_of(reads_.reads_of(reader), [&](const ExternalRead& each) {
                           return each.key == key && each.writer != kInitialWriter &&
                                  table_.session_of(each.writer) == table_.session_of(writer);
                         });
    for (TransactionIndex t = table_.session_begin(session); t <= reader; ++t) {
      for (const ExternalRead& each : reads_.reads_of(t)) {
        if (each.writer == kInitialWriter) continue;
        const TransactionIndex from = shows[table_.session_of(each.writer)];
        if (from == kInitialWriter || from > each.writer || (from == each.writer && !instead)) continue;
        if (level == ListLevel::kWritesFollowReads) read(writer, from, key);
        go_on(from, each.writer);
        read(each.writer, t, lists_[each.key]);
        go_on(t, reader);
        return out;
      }
    }
    return out;
  }

  [[nodiscard]] DependencyEdge edge_of(const PathStep& step) const {
    const std::uint32_t from = list_of(step.from);
    const std::uint32_t to = list_of(step.to);
    if (step.session) return {from, to, Dependency::kProcess, 0};
    const auto key = find_read(step.to, [&](const ListVersions::ExternalRead& read) {
      return std::ranges::any_of(std::span(versions_.order[read.key]).first(read.length),
                                 [&](std::uint32_t append) { return writer_of(append) == from; });
    });
    return {from, to, Dependency::kWr, key.value_or(0)};
  }

  /// The key of a read of the transaction for which `is_sought` holds.
  template <class IsSought>
  [[nodiscard]] std::optional<KeyIndex> find_read(TransactionIndex reader, const IsSought& is_sought) const {
    for (const ListVersions::ExternalRead& read : versions_.reads) {
      if (read.transaction == list_of(reader) && is_sought(read)) return read.key;
    }
    return std::nullopt;
  }

  const ListHistory& history_;
  const ListVersions& versions_;
  TransactionTable table_;
  ReadsFrom reads_;
  std::vector<DependencyEdge> order_;  ///< writers of a key that follow each other
  std::vector<KeyIndex> lists_;        ///< by register: the list that it is of
};

}  // namespace

ListLevelFinding check_list_level(const ListHistory& history, const IsolationFinding& isolation,
                                  ListLevel level, const Budget& budget) {
  ListLevelFinding out;
  bool one_order = true;
  for (const TransactionAnomaly& anomaly : isolation.anomalies) {
    if (!refutes_one_order(anomaly)) continue;
    one_order = false;
    if (is_forbidden(anomaly, level)) out.forbidden.anomalies.push_back(anomaly);
  }
  if (!out.forbidden.anomalies.empty()) {
    out.verdict = Verdict::kInvalid;
  } else if (!one_order) {
    out.verdict = Verdict::kUnknown;
    out.why =
        "no order of the transactions explains the lists, so causal-convergence and read-atomic are "
        "violated. This level does not require such an order, and was not checked";
  }
  if (!one_order) return out;
  const ListVersions versions = read_versions(history)->versions;
  const ListsAsRegisters registers(history, versions);
  const LevelFinding found = registers.check(level, budget);
  out.verdict = found.verdict;
  out.why = found.why;
  if (!found.violation) return out;
  const DescribeEdge describe = [&](const DependencyEdge& edge) { return describe_step(history, edge); };
  out.forbidden.anomalies.push_back(describe_circle(registers.find_missed(level, *found.violation),
                                                    IsolationLevel::kReadUncommitted, SessionOrder::kNone,
                                                    describe));
  return out;
}

}  // namespace ordeal
