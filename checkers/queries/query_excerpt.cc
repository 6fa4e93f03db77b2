#include "checkers/queries/query_excerpt.h"

#include "checkers/find_needed.h"
#include "checkers/queries/row_versions.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>
#include <vector>

namespace ordeal::queries {
namespace {

using Numbers = std::vector<std::uint32_t>;

/// Some transactions, as far as they concern some rows. Both are given as ascending numbers.
class QueryExcerpt {
 public:
  QueryExcerpt(const HistoryTable& table, const QueryHistory& history, const RowVersions& versions,
               const Numbers& rows, const Numbers& transactions)
      : table_(table), history_(history), versions_(versions), rows_(rows), transactions_(transactions) {
    for (const std::uint32_t row : rows) {
      for (const Version& version : versions.of_row(row)) {
        if (version.exists) values_.push_back(version.value);
      }
    }
    std::ranges::sort(values_);
  }

  /// The transactions that have a step on the rows.
  [[nodiscard]] Numbers relevant() const {
    Numbers found;
    for (const std::uint32_t t : transactions_) {
      for (std::uint32_t i = history_.transactions[t].begin; i < history_.transactions[t].end; ++i) {
        if (concerns_rows(history_.accesses[i]) && (found.empty() || found.back() != t)) found.push_back(t);
      }
    }
    return found;
  }

  /// Times stay, and positions are new.
  [[nodiscard]] History to_history() const {
    std::map<std::uint32_t, Op> events;
    for (const OperationRow& init : history_.inits) {
      for (const std::uint32_t event : {init.invoke, init.complete}) {
        events[event] = table_.op(event);
        events[event].value = initial_rows();
      }
    }
    for (const std::uint32_t t : relevant()) {
      const OperationRow& operation = history_.transactions[t].operation;
      Op asked = with_kept_steps(t, operation.invoke, false);
      if (asked.value.as_list()->empty()) continue;
      if (operation.completed())
        events[operation.complete] =
            with_kept_steps(t, operation.complete, history_.transactions[t].committed());
      events[operation.invoke] = std::move(asked);
    }
    History out;
    for (auto& [position, op] : events) {
      op.index = std::ssize(out);
      out.push_back(std::move(op));
    }
    return out;
  }

 private:
  [[nodiscard]] bool has_row(std::uint32_t row) const { return std::ranges::binary_search(rows_, row); }
  [[nodiscard]] bool is_left_out(const Version* version) const {
    return version != nullptr && version->transaction != kNone &&
           !std::ranges::binary_search(transactions_, version->transaction);
  }

  [[nodiscard]] Value initial_rows() const {
    Value::List rows;
    for (const auto& [row, value] : history_.initial) {
      if (has_row(row)) rows.emplace_back(Value::List{history_.rows.value(row), value});
    }
    return rows;
  }

  [[nodiscard]] bool concerns_rows(const QueryAccess& access) const {
    if (!has_predicate(access.kind)) return has_row(access.subject);
    const Predicate& predicate = history_.predicates[access.subject];
    const auto value = std::ranges::lower_bound(values_, predicate.low);
    return (value != values_.end() && *value <= predicate.high) ||
           std::ranges::any_of(history_.found_by(access),
                               [&](const FoundRow& found) { return has_row(found.row); });
  }

  /// Whether a read may have seen a write of the row that is left out.
  [[nodiscard]] bool may_rest_on_others(const QueryAccess& read, std::uint32_t row) const {
    if (const FoundRow* found = history_.find(read, row))
      return is_left_out(versions_.find(row, history_.values_of(*found).back()));
    const auto is_covered = [&](const Version& version) {
      return version.exists && history_.covers(read, row, version.value);
    };
    // An omission can be wrong only if a version that stays would have been returned.
    return std::ranges::any_of(
               versions_.of_row(row),
               [&](const Version& each) { return !is_left_out(&each) && is_covered(each); }) &&
           std::ranges::any_of(versions_.of_row(row), [&](const Version& each) {
             return is_left_out(&each) && !each.is_aborted && !is_covered(each);
           });
  }

  [[nodiscard]] bool is_kept(std::uint32_t t, const QueryAccess& access) const {
    if (!concerns_rows(access)) return false;
    if (is_write(access.kind)) return true;
    const auto is_unsafe = [&](std::uint32_t row) { return may_rest_on_others(access, row); };
    return history_.transactions[t].committed() &&
           (has_predicate(access.kind) ? std::ranges::none_of(rows_, is_unsafe) : !is_unsafe(access.subject));
  }

  /// A list begins anew after a delete. Without that delete, it would claim to be the row's whole past.
  [[nodiscard]] bool may_restart(std::uint32_t row) const {
    const auto is_lost_delete = [&](const Version& each) { return is_left_out(&each) && !each.exists; };
    const auto is_birth = [&](const Version& each) {
      return each.access == kNone
                 ? each.exists
                 : !each.is_aborted && history_.accesses[each.access].kind == StepKind::kInsert;
    };
    return std::ranges::any_of(versions_.of_row(row), is_lost_delete) &&
           std::ranges::count_if(versions_.of_row(row), is_birth) != 1;
  }

  [[nodiscard]] Value row_value(const FoundRow& found, bool of_write) const {
    if (!found.is_list || may_restart(found.row))
      return of_write ? Value() : history_.values_of(found).back();
    Value::List list;
    for (const std::int64_t value : history_.values_of(found)) {
      if (!is_left_out(versions_.find(found.row, value))) list.emplace_back(value);
    }
    return list;
  }

  /// Replaces the step's result with the part that stays.
  void set_result(const QueryAccess& access, Value::List& step) const {
    Value::List rows;
    for (const FoundRow& found : history_.found_by(access)) {
      if (!has_row(found.row)) continue;
      Value value = row_value(found, is_write(access.kind));
      if (has_predicate(access.kind)) {
        rows.emplace_back(Value::List{history_.rows.value(found.row), std::move(value)});
      } else {
        step[is_write(access.kind) ? 3 : 2] = std::move(value);
      }
    }
    if (has_predicate(access.kind)) step[2] = std::move(rows);
  }

  [[nodiscard]] Op with_kept_steps(std::uint32_t t, std::uint32_t event, bool is_answer) const {
    const QueryTransaction& transaction = history_.transactions[t];
    Op op = table_.op(event);
    const Value told = is_answer ? op.value : table_.pool().value(table_.value(transaction.operation.invoke));
    Value::List steps;
    for (std::uint32_t i = transaction.begin; i < transaction.end; ++i) {
      if (!is_kept(t, history_.accesses[i])) continue;
      steps.push_back((*told.as_list())[i - transaction.begin]);
      if (is_answer) set_result(history_.accesses[i], *steps.back().as_list());
    }
    op.value = std::move(steps);
    return op;
  }

  const HistoryTable& table_;
  const QueryHistory& history_;
  const RowVersions& versions_;
  const Numbers& rows_;
  const Numbers& transactions_;
  std::vector<std::int64_t> values_;  ///< All values of the rows, ascending.
};

Numbers numbers_below(std::size_t count) {
  Numbers numbers(count);
  std::iota(numbers.begin(), numbers.end(), 0U);
  return numbers;
}

Numbers suspected_rows(const Witness& witness, Interner rows) {
  Numbers suspects;
  if (!witness.key.is_nil()) suspects.push_back(rows.index_of(witness.key));
  for (const WitnessEdge& edge : witness.edges) {
    if (!edge.key.is_nil()) suspects.push_back(rows.index_of(row_of_key(edge.key)));
  }
  return suspects;
}

}  // namespace

std::optional<History> minimise_queries(const HistoryTable& history, const Checker& level,
                                        const Finding& finding, const Budget& budget) {
  const Witness& witness = finding.witnesses.front();
  std::vector<OperationRow> operations = history.operations();
  // Transactions with another key belong to another database.
  std::erase_if(operations, [&](const OperationRow& operation) {
    return history.key(operation.invoke) != history.key(witness.stuck.front().invoke);
  });
  if (!is_of_queries(history, operations)) return std::nullopt;
  const QueryHistory read = *read_query_history(history, operations);
  QueryAnomalies ignored(read);
  const RowVersions versions = *order_versions(read, {}, ignored);
  const auto excerpt = [&](const Numbers& rows, const Numbers& transactions) {
    return QueryExcerpt(history, read, versions, rows, transactions);
  };
  const auto is_violated = [&](const Numbers& rows, const Numbers& transactions) {
    const HistoryTable some = excerpt(rows, transactions).to_history();
    return is_of_queries(some, some.operations()) &&
           std::ranges::count(level.check(some, budget).witnesses, witness.anomaly, &Witness::anomaly) > 0;
  };
  const auto stop = [&] { return budget.stopped(); };
  const Numbers all = numbers_below(read.transactions.size());
  const auto rows = find_needed(
      by_distance(numbers_below(read.rows.size()), suspected_rows(witness, read.rows)),
      [&](const Numbers& some) { return is_violated(some, all); }, stop, false);
  if (!rows) return std::nullopt;
  Numbers suspects;
  for (const std::uint32_t invoke : suspects_of(finding)) {
    const auto at = std::ranges::lower_bound(
        read.transactions, invoke, {}, [](const QueryTransaction& each) { return each.operation.invoke; });
    suspects.push_back(static_cast<std::uint32_t>(at - read.transactions.begin()));
  }
  const auto needed = find_needed(
      by_distance(excerpt(*rows, all).relevant(), suspects),
      [&](const Numbers& some) { return is_violated(*rows, some); }, stop, true);
  return excerpt(*rows, *needed).to_history();
}

}  // namespace ordeal::queries
