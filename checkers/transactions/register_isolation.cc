#include "checkers/transactions/register_isolation.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/transactions/count_cycles.h"
#include "checkers/transactions/reads_from.h"
#include "checkers/transactions/version_claims.h"
#include "checkers/transactions/writers.h"

namespace ordeal {
namespace {

/// With more values that may have come next, the edges to all would be as many as readers times values.
constexpr std::size_t kNextMax = 8;
/// A lost update with more writes between its read and its write is counted as G-single.
constexpr std::size_t kOverwrittenMax = 64;

/// The order of the values of each key, as far as it is known. A value stands for the transaction that wrote
/// it last.
class VersionOrder {
 public:
  VersionOrder(const TransactionTable& table, const ReadsFrom& reads, const Writers& writers,
               std::span<const VersionClaim> claims)
      : table_(table),
        reads_(reads),
        writers_(writers),
        claimed_(order_by_versions(table, reads, claims, ClaimsOf::kEveryWrite)),
        next_(writers.slot_count()),
        follows_(writers.slot_count()),
        first_(table.key_count()) {
    for (const DependencyEdge& edge : claimed_.versions) add(edge.key, edge.from, edge.to);
    add_reads_before_writes();
    for (KeyIndex key = 0; key < table.key_count(); ++key) {
      for (const TransactionIndex writer : writers_.writers_of(key)) {
        if (!follows_[writers_.slot_of(key, writer)]) first_[key].push_back(writer);
      }
    }
  }

  /// Whoever wrote a value that is known to come after the writer's; kInitialWriter: that nothing is known to
  /// precede.
  [[nodiscard]] std::span<const TransactionIndex> after(KeyIndex key, TransactionIndex writer) const {
    return writer == kInitialWriter ? first_[key] : next_[writers_.slot_of(key, writer)];
  }

  /// Two writers of a key whose order is not known.
  struct Unordered {
    KeyIndex key = 0;
    TransactionIndex one = 0;
    TransactionIndex other = 0;
  };
  /// The values of a key are in one chain when a walk from the first meets all of them.
  [[nodiscard]] std::optional<Unordered> find_unordered() const {
    for (KeyIndex key = 0; key < table_.key_count(); ++key) {
      const auto all = writers_.writers_of(key);
      if (all.empty()) continue;
      if (first_[key].size() > 1) return Unordered{key, first_[key][0], first_[key][1]};
      if (first_[key].empty()) return Unordered{key, all.front(), all.back()};  // a circle
      std::size_t met = 1;
      for (TransactionIndex at = first_[key].front(); met < all.size(); ++met) {
        const auto next = after(key, at);
        const auto direct = std::ranges::find_if(
            next, [&](TransactionIndex other) { return leads_to_all(key, other, next); });
        if (direct == next.end())
          return Unordered{key, next.empty() ? at : next.front(), next.empty() ? all.back() : next.back()};
        at = *direct;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] const ClaimedOrder& claimed() const { return claimed_; }

 private:
  void add(KeyIndex key, TransactionIndex before, TransactionIndex after) {
    if (before == after) return;
    std::vector<TransactionIndex>& next = next_[writers_.slot_of(key, before)];
    if (!next.empty() && next.back() == after) return;  // it read the key more than once
    next.push_back(after);
    follows_[writers_.slot_of(key, after)] = true;
  }

  /// Whether each of the others comes directly behind `value`: of those that come after something, it is the
  /// next.
  [[nodiscard]] bool leads_to_all(KeyIndex key, TransactionIndex value,
                                  std::span<const TransactionIndex> others) const {
    return std::ranges::all_of(others, [&](TransactionIndex other) {
      const auto next = after(key, value);
      return other == value || std::ranges::find(next, other) != next.end();
    });
  }

  void add_reads_before_writes() {
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (!reads_.present[t]) continue;
      for (const ExternalRead& read : reads_.reads_of(t)) {
        if (read.writer != kInitialWriter && writers_.wrote(read.key, t)) add(read.key, read.writer, t);
      }
    }
  }

  const TransactionTable& table_;
  const ReadsFrom& reads_;
  const Writers& writers_;
  const ClaimedOrder claimed_;
  std::vector<std::vector<TransactionIndex>> next_;   ///< by slot: what is known to come after
  std::vector<bool> follows_;                         ///< by slot: something is known to come before
  std::vector<std::vector<TransactionIndex>> first_;  ///< by key: that nothing is known to come before
};

class RegisterIsolation {
 public:
  RegisterIsolation(const TransactionTable& table, const ReadsFrom& reads,
                    std::span<const VersionClaim> claims, std::span<const std::uint32_t> completes)
      : table_(table),
        reads_(reads),
        writers_(table, reads),
        order_(table, reads, writers_, claims),
        completes_(completes),
        nodes_(table.transaction_count()) {}

  RegisterIsolationFinding run(CountAnomalies count) && {
    for (const FaultyRead& fault : reads_.faults) add(describe(fault));
    for (const TransactionAnomaly& conflict : order_.claimed().conflicts) add(conflict);
    find_changed_reads();
    find_lost_updates();
    const DependencyGraph graph = make_graph();
    add_circles(graph, describe_, finding_);
    finding_.sort();
    if (const auto pair = order_.find_unordered()) {
      finding_.unordered = fmt::format("the order of the writes to {} by {} and {} is unknown",
                                       key(pair->key), name(pair->one), name(pair->other));
      finding_.versions = order_.claimed().versions;
    }
    if (count == CountAnomalies::kYes && !finding_.anomalies.empty()) count_all(graph);
    return std::move(finding_);
  }

  std::optional<std::vector<std::uint32_t>> order(IsolationLevel level, SessionOrder order) && {
    auto found = find_order(make_graph(), level, order);
    if (!found) return std::nullopt;
    std::vector<bool> placed(table_.transaction_count());
    std::erase_if(*found, [&](TransactionIndex t) {
      const bool again = placed[t];
      placed[t] = true;
      return !reads_.present[t] || (again && reads_.writes_of(t).empty());
    });
    return found;
  }

 private:
  /// Its first transaction is the one that counts.
  void add(TransactionAnomaly anomaly) {
    tally_.add(anomaly);
    if (anomaly.key && anomaly.weakest == IsolationLevel::kSnapshotIsolation)
      explained_.emplace_back(anomaly.transactions.front(), *anomaly.key);
    finding_.add(std::move(anomaly));
  }

  void count_all(const DependencyGraph& graph) {
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (reads_.present[t]) count_missed_writes(t);
    }
    finding_.counts = std::move(tally_).counts();
    const bool complete = !finding_.unordered && !edges_left_out_;
    for (AnomalyCount& each : finding_.counts) {
      const std::string& kind = each.example.name;
      // Only the writes that directly follow a read are looked at for the partial views.
      each.exact = kind != kNonMonotonicView && kind != kFracturedRead && (complete || kind != "lost-update");
    }
    for (AnomalyCount& each : count_cycles(graph, std::move(explained_), describe_)) {
      each.exact = each.exact && complete;
      // The order of two writes may be known only from a read, which read uncommitted does not trust.
      each.example.weakest = std::max(each.example.weakest, IsolationLevel::kReadCommitted);
      finding_.counts.push_back(std::move(each));
    }
  }

  /// Counts the reader if it overwrote a write that it had missed, or saw that writer in another read.
  void count_missed_writes(TransactionIndex t) {
    const auto reads = reads_.reads_of(t);
    std::map<TransactionIndex, std::size_t> first_sight;
    for (std::size_t i = 0; i < reads.size(); ++i) first_sight.try_emplace(reads[i].writer, i);
    for (std::size_t i = 0; i < reads.size(); ++i) {
      const auto next = order_.after(reads[i].key, reads[i].writer);
      if (next.size() > kNextMax) continue;
      for (const TransactionIndex other : next) {
        if (other == t) continue;
        const DependencyEdge missed{t, other, Dependency::kRw, reads[i].key};
        count_overwrite(missed);
        const auto sight = first_sight.find(other);
        if (sight == first_sight.end()) continue;
        const KeyIndex seen_key = reads[sight->second].key;
        const bool seen_first = sight->second < i;
        if (!seen_first && seen_key == missed.key) continue;
        tally_.add(seen_first ? kNonMonotonicView : kFracturedRead, IsolationLevel::kSnapshotIsolation, t,
                   [&] { return describe_partial_view(missed, seen_key, seen_first, describe_); });
      }
    }
  }

  void count_overwrite(const DependencyEdge& missed) {
    if (!writers_.wrote(missed.key, missed.from) || !is_overwritten(missed.key, missed.to, missed.from))
      return;
    explained_.emplace_back(missed.from, missed.key);
    tally_.add("lost-update", IsolationLevel::kSnapshotIsolation, missed.from, [&] {
      return describe_circle({missed, {missed.to, missed.from, Dependency::kWw, missed.key}},
                             IsolationLevel::kSnapshotIsolation, SessionOrder::kNone, describe_);
    });
  }

  /// Whether `by` is known to have written the key soon after `writer`.
  [[nodiscard]] bool is_overwritten(KeyIndex key, TransactionIndex writer, TransactionIndex by) const {
    std::vector<TransactionIndex> later = {writer};
    for (std::size_t i = 0; i < later.size() && later.size() < kOverwrittenMax; ++i) {
      const auto next = order_.after(key, later[i]);
      if (std::ranges::find(next, by) != next.end()) return true;
      later.insert(later.end(), next.begin(), next.end());
    }
    return false;
  }

  DependencyGraph make_graph() {
    add_dependencies();
    add_sessions();
    if (!completes_.empty()) add_real_time(times(), nodes_, edges_);
    return {table_.transaction_count(), nodes_, std::move(edges_)};
  }

  [[nodiscard]] std::string name(TransactionIndex t) const { return table_.name(t); }
  [[nodiscard]] std::string source(TransactionIndex t) const {
    return t == kInitialWriter ? "the initial state" : name(t);
  }
  [[nodiscard]] std::string key(KeyIndex key) const { return to_text(table_.key_name(key)); }

  [[nodiscard]] TransactionAnomaly describe(const FaultyRead& fault) const {
    const Access access = table_.access(fault.access);
    TransactionAnomaly anomaly;
    anomaly.transactions = {fault.reader};
    anomaly.key = access.key;
    if (fault.writer != kInitialWriter && fault.writer != fault.reader) {
      anomaly.transactions.push_back(fault.writer);
      anomaly.edges = {{fault.writer, fault.reader, Dependency::kWr, access.key}};
    }
    const std::string read = fmt::format("{} read {} in {}", name(fault.reader),
                                         to_text(table_.value_name(access.value)), key(access.key));
    const auto filled = [&](std::string_view pattern, IsolationLevel weakest, std::string text) {
      anomaly.name = pattern;
      anomaly.weakest = weakest;
      anomaly.text = std::move(text);
      return anomaly;
    };
    switch (fault.fault) {
      case ReadFault::kThinAir:
        return filled("thin-air-read", IsolationLevel::kReadUncommitted,
                      read + ", which no transaction wrote");
      case ReadFault::kAborted:
        return filled("G1a", IsolationLevel::kReadCommitted,
                      fmt::format("{} from {}, which was aborted", read, name(fault.writer)));
      case ReadFault::kIntermediate:
        return filled("G1b", IsolationLevel::kReadCommitted,
                      fmt::format("{} from {}, which later overwrote it", read, name(fault.writer)));
      case ReadFault::kFuture:
        return filled("future-read", IsolationLevel::kReadCommitted,
                      read + ", which it wrote itself only later");
      case ReadFault::kNotOwnWrite:
      case ReadFault::kNotLastOwnWrite:
        return filled(kOwnWriteMissed, IsolationLevel::kSnapshotIsolation,
                      read + ", which differs from its own last write");
    }
    return anomaly;
  }

  /// Whoever reads a key twice sees one moment, and so the same value.
  void find_changed_reads() {
    std::vector<std::pair<TransactionIndex, TransactionIndex>> last(  // by key: who read it, and from whom
        table_.key_count(), {kInitialWriter, kInitialWriter});
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      for (const ExternalRead& read : reads_.reads_of(t)) {
        const auto [reader, writer] = std::exchange(last[read.key], {t, read.writer});
        if (reader != t || writer == read.writer) continue;
        TransactionAnomaly anomaly{.name = std::string(kNonRepeatableRead),
                                   .text = fmt::format("{} read {} from {} and then from {}", name(t),
                                                       key(read.key), source(writer), source(read.writer)),
                                   .transactions = {t},
                                   .steps = {},
                                   .edges = {},
                                   .key = read.key,
                                   .weakest = IsolationLevel::kSnapshotIsolation};
        for (const TransactionIndex from : {writer, read.writer}) {
          if (from == kInitialWriter) continue;
          anomaly.transactions.push_back(from);
          anomaly.edges.push_back({from, t, Dependency::kWr, read.key});
        }
        add(std::move(anomaly));
      }
    }
  }

  /// Of two that read the same value and wrote the key, one did not see the other.
  void find_lost_updates() {
    std::map<std::pair<KeyIndex, TransactionIndex>, TransactionIndex> updater;  // by what was read
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (!reads_.present[t]) continue;
      for (const ExternalRead& read : reads_.reads_of(t)) {
        if (!writers_.wrote(read.key, t)) continue;
        const auto [place, fresh] = updater.try_emplace({read.key, read.writer}, t);
        if (fresh || place->second == t) continue;
        TransactionAnomaly anomaly{
            .name = "lost-update",
            .text = fmt::format("{} and {} both read {} from {} and wrote it", name(place->second), name(t),
                                key(read.key), source(read.writer)),
            .transactions = {place->second, t},
            .steps = {},
            .edges = {{place->second, t, Dependency::kRw, read.key},
                      {t, place->second, Dependency::kRw, read.key}},
            .key = {},
            .weakest = IsolationLevel::kSnapshotIsolation};
        // Of all that read this value, the first to write lost nothing. Versions may tell which that is.
        const TransactionIndex second = is_overwritten(read.key, t, place->second) ? place->second : t;
        tally_.add(anomaly.name, anomaly.weakest, second, [&] { return anomaly; });
        explained_.insert(explained_.end(), {{place->second, read.key}, {t, read.key}});
        if (second != t) place->second = t;
        finding_.add(std::move(anomaly));
      }
    }
  }

  void edge(TransactionIndex from, TransactionIndex to, Dependency kind, KeyIndex key) {
    if (from != to) edges_.push_back({.from = from, .to = to, .kind = kind, .key = key});
  }

  void add_dependencies() {
    for (KeyIndex key = 0; key < table_.key_count(); ++key) {
      for (const TransactionIndex writer : writers_.writers_of(key)) {
        for (const TransactionIndex next : order_.after(key, writer))
          edge(writer, next, Dependency::kWw, key);
      }
    }
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (!reads_.present[t]) continue;
      for (const ExternalRead& read : reads_.reads_of(t)) {
        if (read.writer != kInitialWriter) edge(read.writer, t, Dependency::kWr, read.key);
        const auto next = order_.after(read.key, read.writer);
        edges_left_out_ = edges_left_out_ || next.size() > kNextMax;
        if (next.size() > kNextMax) continue;
        for (const TransactionIndex other : next) edge(t, other, Dependency::kRw, read.key);
      }
    }
  }

  void add_sessions() {
    TransactionIndex before = kInitialWriter;
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (!reads_.present[t]) continue;
      if (before != kInitialWriter && table_.session_of(before) == table_.session_of(t))
        edge(before, t, Dependency::kProcess, 0);
      before = t;
    }
  }

  [[nodiscard]] std::vector<TransactionTime> times() const {
    std::vector<TransactionTime> times;
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (!reads_.present[t]) continue;
      const bool over = table_.outcome(t) == TransactionOutcome::kCommitted;
      times.push_back({t, static_cast<std::uint32_t>(table_.origin(t)), over ? completes_[t] : UINT32_MAX});
    }
    std::ranges::sort(times, {}, &TransactionTime::invoke);
    return times;
  }

  [[nodiscard]] std::string step(const DependencyEdge& edge) const {
    const std::string from = name(edge.from);
    const std::string to = name(edge.to);
    switch (edge.kind) {
      case Dependency::kWw:
        return fmt::format("{} wrote {} after {}", to, key(edge.key), from);
      case Dependency::kWr:
        return fmt::format("{} read the write to {} by {}", to, key(edge.key), from);
      case Dependency::kRw:
        return fmt::format("{} missed the write to {} by {}", from, key(edge.key), to);
      case Dependency::kProcess:
        return fmt::format("{} came after {} in session {}", to, from,
                           to_text(table_.session_name(table_.session_of(edge.to))));
      case Dependency::kRealtime:
        return fmt::format("{} began after {} completed", to, from);
    }
    return "";
  }

  const TransactionTable& table_;
  const ReadsFrom& reads_;
  const Writers writers_;
  const VersionOrder order_;
  const std::span<const std::uint32_t> completes_;
  std::uint32_t nodes_;
  std::vector<DependencyEdge> edges_;
  bool edges_left_out_ = false;  ///< anti-dependencies, for kNextMax
  const DescribeEdge describe_ = [this](const DependencyEdge& edge) { return step(edge); };
  AnomalyTally tally_;
  std::vector<KeyOfReader> explained_;  ///< reads whose anti-dependencies the tally has under another name
  RegisterIsolationFinding finding_;
};

}  // namespace

Result<RegisterIsolationFinding> check_register_isolation(const TransactionTable& table,
                                                          std::span<const VersionClaim> versions,
                                                          std::span<const std::uint32_t> completes,
                                                          CountAnomalies count) {
  const Result<ReadsFrom> reads = resolve_reads(table);
  if (!reads.ok()) return reads.error();
  return RegisterIsolation(table, *reads, versions, completes).run(count);
}

std::optional<std::vector<std::uint32_t>> order_register_isolation(const TransactionTable& table,
                                                                   std::span<const VersionClaim> versions,
                                                                   std::span<const std::uint32_t> completes,
                                                                   IsolationLevel level, SessionOrder order) {
  const Result<ReadsFrom> reads = resolve_reads(table);
  return RegisterIsolation(table, *reads, versions, completes).order(level, order);
}

}  // namespace ordeal
