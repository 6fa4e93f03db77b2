#include "checkers/queries/constraints.h"

#include <algorithm>
#include <map>
#include <utility>

namespace ordeal::queries {
namespace {

/// Writes of one row in an unknown order need a quadratic number of constraints, so these have a limit.
constexpr std::uint64_t kConstraintsAllowed = 5'000'000;
constexpr std::uint64_t kConstraintsPerStep = 50;
/// With its copies in the graph and in the search.
constexpr std::uint64_t kBytesPerConstraint = 80;
constexpr std::uint32_t kTransactionsPerStop = 256;

class ConstraintFinder {
 public:
  ConstraintFinder(const QueryHistory& history, const RowVersions& versions, const QueryLevel& level,
                   const Budget& budget, QueryAnomalies& anomalies)
      : history_(history),
        versions_(versions),
        level_(level),
        budget_(budget),
        anomalies_(anomalies),
        size_max_(std::min(
            budget.bytes_max / kBytesPerConstraint,
            kConstraintsAllowed + kConstraintsPerStep * (history.accesses.size() + history.found.size()))) {}

  /// The choices come in the order of the transactions, so that those which conflict are close together.
  std::optional<Constraints> run(const std::vector<bool>& is_sound) && {
    out_.nodes = out_.transactions = static_cast<std::uint32_t>(history_.transactions.size());
    for (t_ = 0; t_ < out_.transactions; ++t_) {
      if (t_ % kTransactionsPerStop == 0 && budget_.stopped()) return std::nullopt;
      for (std::uint32_t i = history_.transactions[t_].begin; i < history_.transactions[t_].end; ++i) {
        if (is_write(history_.accesses[i].kind)) {
          add_write(i);
        } else if (is_sound[t_] && level_.reads_committed()) {
          add_read(i);
        }
        if (out_.proven.size() + out_.explanations.size() > size_max_) return std::nullopt;
      }
    }
    if (level_.order != SessionOrder::kNone) add_sessions();
    return std::move(out_);
  }

 private:
  /// Ends the choice whose explanations were just added.
  void close_choice() {
    const std::size_t count = out_.explanations.size() - out_.choice_begin.back();
    if (count > 1) out_.choice_begin.push_back(static_cast<std::uint32_t>(out_.explanations.size()));
    if (count != 1) return;
    const Explanation& only = out_.explanations.back();
    out_.proven.push_back(only.edge);
    if (only.also) out_.proven.push_back(*only.also);
    out_.explanations.pop_back();
  }

  [[nodiscard]] bool is_first(std::uint32_t chain) const {
    return versions_.first(chain).transaction == kNone;
  }
  [[nodiscard]] bool ends_chain(const Version& version) const {
    return &version == &versions_.last(version.chain);
  }

  /// One chain comes before the other.
  [[nodiscard]] DependencyEdge precedes(std::uint32_t chain, std::uint32_t other) const {
    const Version& last = versions_.last(chain);
    return {last.transaction, versions_.first(other).transaction, Dependency::kWw, last.row};
  }

  /// Calls `visit` for the other chains of a version's row that can follow its chain.
  template <class Visit>
  void for_other_chains(const Version& version, const Visit& visit) const {
    const std::uint32_t end = versions_.first_chain[version.row + 1];
    for (std::uint32_t other = versions_.first_chain[version.row] + 1; other < end; ++other) {
      if (other != version.chain) visit(other);
    }
  }

  void add_write(std::uint32_t access) {
    const std::span<const Version> all = versions_.of_row(history_.accesses[access].subject);
    const QueryAccess& write = history_.accesses[access];
    const Version& version = write.kind == StepKind::kDelete
                                 ? *std::ranges::find(all, access, &Version::access)
                                 : *versions_.find(write.subject, write.value);
    if (version.access != access || version.chain == kNone) return;
    const bool begins_chain = &version == &versions_.first(version.chain);
    const Version& before =
        begins_chain ? versions_.last(versions_.first_chain[version.row]) : versions_.at(version.place - 1);
    if (before.transaction != kNone)
      out_.proven.push_back({before.transaction, t_, Dependency::kWw, version.row});
    if (!begins_chain) return;
    for_other_chains(version, [&](std::uint32_t other) {
      if (versions_.first(other).transaction > t_) return;
      out_.explanations.push_back({precedes(other, version.chain)});
      out_.explanations.push_back({precedes(version.chain, other)});
      close_choice();
    });
  }

  void add_read(std::uint32_t access) {
    const QueryAccess& read = history_.accesses[access];
    const bool misses_items = level_.repeats_reads() && !level_.ignores_missed_items;
    for (const FoundRow& found : history_.found_by(read)) {
      const Version& version = *versions_.find(found.row, history_.values_of(found).back());
      if (version.transaction == t_ || level_.ignores_seen_items) continue;
      if (version.transaction != kNone)
        out_.proven.push_back({version.transaction, t_, Dependency::kWr, found.row});
      if (misses_items) add_missed_writes(version);
    }
    const auto is_omitted = [&](std::uint32_t row) {
      return history_.find(read, row) == nullptr && history_.own_write(t_, access, row) == kNone;
    };
    if (!has_predicate(read.kind)) {
      if (is_omitted(read.subject)) add_omission(read.subject, {}, read.subject, misses_items);
      return;
    }
    if (!level_.repeats_queries() && history_.initial.empty()) return;
    const Predicate& predicate = history_.predicates[read.subject];
    for (const std::uint32_t row : rows_that_can_match(predicate)) {
      if (!is_omitted(row)) continue;
      add_omission(row, predicate, history_.rows.size() + static_cast<std::uint32_t>(out_.omissions.size()),
                   level_.repeats_queries());
      out_.omissions.push_back({row, read.subject});
    }
  }

  [[nodiscard]] std::vector<std::uint32_t> rows_that_can_match(const Predicate& predicate) const {
    std::vector<std::uint32_t> rows;
    for (auto at = std::ranges::lower_bound(versions_.by_value, std::pair(predicate.low, 0U));
         at != versions_.by_value.end() && at->first <= predicate.high; ++at) {
      if (predicate.matches(at->first)) rows.push_back(at->second);
    }
    std::ranges::sort(rows);
    rows.erase(std::unique(rows.begin(), rows.end()), rows.end());
    return rows;
  }

  /// The transaction read this version, so it comes before the writer of the next one.
  void add_missed_writes(const Version& version) {
    if (!ends_chain(version)) {
      const std::uint32_t next = versions_.at(version.place + 1).transaction;
      if (next != t_) out_.proven.push_back({t_, next, Dependency::kRw, version.row});
      return;
    }
    for_other_chains(version, [&](std::uint32_t other) {
      const std::uint32_t writer = versions_.first(other).transaction;
      if (writer == t_) return;
      out_.explanations.push_back({{t_, writer, Dependency::kRw, version.row}});
      if (!is_first(version.chain)) out_.explanations.push_back({precedes(other, version.chain)});
      close_choice();
    });
  }

  /// The transaction saw a version of the row that does not match. If it `is_current`, that version was the
  /// latest one.
  void add_omission(std::uint32_t row, const Predicate& predicate, std::uint32_t key, bool is_current) {
    const std::uint32_t begin = versions_.chain_begin[versions_.first_chain[row]];
    const std::uint32_t end = versions_.chain_begin[versions_.first_chain[row + 1]];
    if (versions_.at(begin).matches(predicate)) add_departure(begin, end, predicate, key);
    for (std::uint32_t place = begin; is_current && place < end; ++place) {
      const Version& first = versions_.at(place);
      if (!first.matches(predicate)) continue;
      while (!ends_chain(versions_.at(place)) && versions_.at(place + 1).matches(predicate)) ++place;
      if (first.transaction != t_) add_outside(first, versions_.at(place), key);
    }
  }

  /// The row matched at the start, so the transaction saw one of the writes that do not match.
  void add_departure(std::uint32_t begin, std::uint32_t end, const Predicate& predicate, std::uint32_t key) {
    for (std::uint32_t place = begin; place < end; ++place) {
      const Version& version = versions_.at(place);
      if (version.matches(predicate) || version.transaction == t_) continue;
      out_.explanations.push_back({{version.transaction, t_, Dependency::kWr, key}});
      place = versions_.chain_begin[version.chain + 1] - 1;
    }
    if (out_.explanations.size() == out_.choice_begin.back())
      anomalies_.add("missing-row", t_, versions_.at(begin).row, kNone,
                     "{0} asked for {3} and did not get row {1}, which always matched", to_text(predicate));
    close_choice();
  }

  /// The versions from `first` to `last` match, so the transaction read before or after all of them.
  void add_outside(const Version& first, const Version& last, std::uint32_t key) {
    if (first.transaction != kNone)
      out_.explanations.push_back({{t_, first.transaction, Dependency::kRw, key}});
    const auto after = [&](const Version& later, std::optional<DependencyEdge> also) {
      if (later.transaction != t_)
        out_.explanations.push_back({{later.transaction, t_, Dependency::kWr, key}, also});
    };
    if (ends_chain(last)) {
      for_other_chains(last, [&](std::uint32_t other) {
        after(versions_.first(other),
              is_first(last.chain) ? std::nullopt : std::optional(precedes(last.chain, other)));
      });
    } else {
      after(versions_.at(last.place + 1), std::nullopt);
    }
    close_choice();
  }

  void add_sessions() {
    std::map<ProcessId, std::uint32_t> last;
    std::vector<TransactionTime> times;
    for (std::uint32_t t = 0; t < out_.transactions; ++t) {
      const QueryTransaction& transaction = history_.transactions[t];
      if (transaction.outcome == TransactionOutcome::kAborted) continue;
      if (const auto before = last.find(transaction.process); before != last.end())
        out_.proven.push_back({before->second, t, Dependency::kProcess, 0});
      if (transaction.committed()) last[transaction.process] = t;
      times.push_back({t, transaction.operation.invoke,
                       transaction.committed() ? transaction.operation.complete : kNone});
    }
    if (level_.order == SessionOrder::kRealtime) add_real_time(times, out_.nodes, out_.proven);
  }

  const QueryHistory& history_;
  const RowVersions& versions_;
  const QueryLevel& level_;
  const Budget& budget_;
  QueryAnomalies& anomalies_;
  const std::uint64_t size_max_;
  std::uint32_t t_ = 0;  ///< The transaction whose constraints are being added.
  Constraints out_;
};

}  // namespace

std::optional<Constraints> find_constraints(const QueryHistory& history, const RowVersions& versions,
                                            const std::vector<bool>& is_sound, const QueryLevel& level,
                                            const Budget& budget, QueryAnomalies& anomalies) {
  return ConstraintFinder(history, versions, level, budget, anomalies).run(is_sound);
}

}  // namespace ordeal::queries
