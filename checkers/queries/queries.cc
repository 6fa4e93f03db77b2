#include "checkers/queries/queries.h"

#include "checkers/queries/constraints.h"
#include "checkers/queries/order_search.h"
#include "checkers/queries/read_faults.h"
#include "checkers/queries/row_versions.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace ordeal::queries {
namespace {

/// The levels that this one implies, from weak to strong, so that a cycle gets the strongest name.
std::vector<QueryLevel> weaker_levels(const QueryLevel& level) {
  std::vector<QueryLevel> levels;
  for (const SessionOrder order : {SessionOrder::kNone, SessionOrder::kProcess, SessionOrder::kRealtime}) {
    for (const IsolationLevel isolation :
         {IsolationLevel::kReadUncommitted, IsolationLevel::kReadCommitted,
          IsolationLevel::kSnapshotIsolation, IsolationLevel::kSerializable}) {
      if (order <= level.order && isolation <= level.isolation)
        levels.push_back({.isolation = isolation, .order = order, .allows_phantoms = level.allows_phantoms});
    }
  }
  return levels;
}

class QueryChecker {
 public:
  QueryChecker(const QueryHistory& history, const Budget& budget)
      : history_(history), budget_(budget), anomalies_(history) {}

  Result<QueryFinding> run(const QueryLevel& level) && {
    const Result<RowVersions> versions = order_versions(history_, level, anomalies_);
    if (!versions.ok()) return versions.error();
    is_sound_ = check_reads(history_, *versions, level, anomalies_);
    std::vector<TransactionAnomaly> cycles;
    if (!versions->is_contradictory) cycles = find_cycles(*versions, level);
    for (TransactionAnomaly& anomaly : anomalies_.found)
      anomaly.key = add_key(history_.rows.value(*anomaly.key));
    out_.anomalies = std::move(anomalies_.found);
    out_.anomalies.insert(out_.anomalies.end(), cycles.begin(), cycles.end());
    if (!out_.anomalies.empty()) out_.verdict = Verdict::kInvalid;
    return std::move(out_);
  }

 private:
  struct Attempt {
    Verdict verdict = Verdict::kUnknown;
    TransactionAnomaly cycle = {};
    bool is_of_predicates = false;  ///< The cycle has anti-dependencies, and all run through a predicate.
  };

  /// Returns the worst cycle. If that does not rest on predicates alone, it adds one that does.
  std::vector<TransactionAnomaly> find_cycles(const RowVersions& versions, QueryLevel level) {
    Attempt worst = attempt(versions, level);
    out_.verdict = worst.verdict;
    if (worst.verdict != Verdict::kInvalid) return {};
    std::vector<QueryLevel> weaker = weaker_levels(level);
    weaker.pop_back();
    for (const QueryLevel& each : weaker) {
      Attempt found = attempt(versions, each);
      if (found.verdict != Verdict::kInvalid) continue;
      worst = std::move(found);
      break;
    }
    if (worst.is_of_predicates || !level.repeats_queries()) return {worst.cycle};
    level.ignores_missed_items = true;
    Attempt other = attempt(versions, level);
    // Circular reads hide the cycles that have an anti-dependency.
    level.ignores_seen_items = true;
    if (other.verdict == Verdict::kInvalid && !other.is_of_predicates) other = attempt(versions, level);
    if (!other.is_of_predicates) return {worst.cycle};
    return {worst.cycle, other.cycle};
  }

  Attempt attempt(const RowVersions& versions, const QueryLevel& level) {
    const auto constraints = find_constraints(history_, versions, is_sound_, level, budget_, anomalies_);
    if (!constraints) return {};
    const OrderFinding found = search_order(*constraints, level, budget_);
    if (found.verdict != Verdict::kInvalid) return {.verdict = found.verdict};
    const auto misses = [&](bool by_predicate) {
      return std::ranges::any_of(found.cycle, [&](const DependencyEdge& edge) {
        return edge.kind == Dependency::kRw && (edge.key >= history_.rows.size()) == by_predicate;
      });
    };
    TransactionAnomaly cycle = describe_circle(
        found.cycle, level.isolation, level.order,
        [&](const DependencyEdge& edge) { return describe(edge, key_of(edge, *constraints)); });
    constexpr std::string_view kOfItems = "G2-item";
    if (misses(true) && cycle.name.starts_with(kOfItems)) cycle.name.replace(0, kOfItems.size(), "G2");
    for (DependencyEdge& edge : cycle.edges) edge.key = add_key(key_of(edge, *constraints));
    if (!found.involved.empty())
      cycle.text += ". Every other explanation of these reads and writes has a cycle too";
    for (const std::uint32_t t : found.involved) {
      if (std::ranges::count(cycle.transactions, t) == 0) cycle.transactions.push_back(t);
    }
    return {Verdict::kInvalid, std::move(cycle), misses(true) && !misses(false)};
  }

  std::uint32_t add_key(Value key) {
    out_.keys.push_back(std::move(key));
    return static_cast<std::uint32_t>(out_.keys.size() - 1);
  }

  [[nodiscard]] Value key_of(const DependencyEdge& edge, const Constraints& constraints) const {
    if (edge.kind >= Dependency::kProcess) return {};
    if (edge.key < history_.rows.size()) return history_.rows.value(edge.key);
    const auto [row, predicate] = constraints.omissions[edge.key - history_.rows.size()];
    return omission_key(history_.rows.value(row), history_.predicate_names.value(predicate));
  }

  [[nodiscard]] std::string describe(const DependencyEdge& edge, const Value& key) const {
    const std::string from = anomalies_.name_of(edge.from);
    const std::string to = anomalies_.name_of(edge.to);
    const std::string row = to_text(row_of_key(key));
    const std::optional<Predicate> predicate = predicate_of_key(key);
    switch (edge.kind) {
      case Dependency::kWw:
        return fmt::format("{} wrote row {} before {}", from, row, to);
      case Dependency::kWr:
        return predicate ? fmt::format("{} wrote row {} before {} queried {} and did not get it", from, row,
                                       to, to_text(*predicate))
                         : fmt::format("{} wrote row {}, and {} saw that", from, row, to);
      case Dependency::kRw:
        return predicate ? fmt::format("{} queried {} and missed row {}, which {} put there", from,
                                       to_text(*predicate), row, to)
                         : fmt::format("{} read row {} and missed the write by {}", from, row, to);
      case Dependency::kProcess:
        return fmt::format("{} came before {} in process {}", from, to,
                           history_.transactions[edge.to].process);
      case Dependency::kRealtime:
        return fmt::format("{} completed before {} began", from, to);
    }
    return "";
  }

  const QueryHistory& history_;
  const Budget& budget_;
  QueryAnomalies anomalies_;
  std::vector<bool> is_sound_;  ///< By transaction, as check_reads returns it.
  QueryFinding out_;
};

}  // namespace

Result<QueryFinding> check_queries(const QueryHistory& history, const QueryLevel& level,
                                   const Budget& budget) {
  return QueryChecker(history, budget).run(level);
}

}  // namespace ordeal::queries
