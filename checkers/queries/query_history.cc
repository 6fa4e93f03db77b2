#include "checkers/queries/query_history.h"

#include "checkers/completion.h"
#include "checkers/final_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace ordeal::queries {
namespace {

template <class T>
std::uint32_t count_of(const std::vector<T>& items) {
  return static_cast<std::uint32_t>(items.size());
}

class QueryReader {
 public:
  explicit QueryReader(const HistoryTable& history) : history_(history) {}

  Result<QueryHistory> run(std::span<const OperationRow> operations) && {
    for (const OperationRow& operation : operations) {
      const std::string& f = history_.f_text(operation.invoke);
      if (f == kAlter) continue;
      const OpType outcome = operation.completed() ? history_.type(operation.complete) : OpType::kInfo;
      number_ = history_.number(operation.invoke);
      const Status status = f == kInit ? init(operation, outcome) : transaction(operation, outcome);
      if (!status.ok()) return status.error();
    }
    return std::move(out_);
  }

 private:
  Status init(const OperationRow& operation, OpType outcome) {
    if (outcome == OpType::kFail) return {};
    if (outcome != OpType::kOk || !out_.transactions.empty())
      return invalid_argument(
          fmt::format("operation {}: init must succeed before the first transaction begins", number_));
    const Value value = history_.pool().value(history_.value(operation.invoke));
    const auto rows = as_rows(value);
    if (!rows) return wrong(value, "a map of keys to integers");
    for (const auto& [key, initial] : *rows) {
      if (initial->as_int() == nullptr) return wrong(*initial, "an integer");
      out_.initial[out_.rows.index_of(key)] = *initial->as_int();
    }
    out_.inits.push_back(operation);
    return {};
  }

  Status transaction(const OperationRow& operation, OpType outcome) {
    const bool answered = outcome == OpType::kOk;
    Value made;
    const Value& value =
        history_.pool().value(history_.value(answered ? operation.complete : operation.invoke), made);
    if (value.as_list() == nullptr) return wrong(value, "a list of steps");
    const std::uint32_t begin = count_of(out_.accesses);
    for (const Value& step : *value.as_list()) {
      if (Status status = access(step, answered); !status.ok()) return status;
    }
    out_.transactions.push_back({.process = history_.process(operation.invoke),
                                 .outcome = answered                   ? TransactionOutcome::kCommitted
                                            : outcome == OpType::kFail ? TransactionOutcome::kAborted
                                                                       : TransactionOutcome::kUnknown,
                                 .is_final = is_marked_final(history_, operation.invoke),
                                 .number = number_,
                                 .operation = operation,
                                 .begin = begin,
                                 .end = count_of(out_.accesses)});
    return check_completion(history_, operation);
  }

  Status access(const Value& value, bool answered) {
    const std::optional<Step> step = as_step(value);
    if (!step)
      return wrong(value,
                   "[r KEY ROW], [rp PREDICATE ROWS], [scan PREDICATE ROWS], [insert KEY VALUE], "
                   "[w KEY VALUE] or [delete KEY]");
    QueryAccess access{.kind = step->kind, .begin = count_of(out_.found)};
    Status status =
        has_predicate(step->kind) ? query(*step, answered, access) : by_key(*step, answered, access);
    access.end = count_of(out_.found);
    out_.accesses.push_back(access);
    return status;
  }

  Status query(const Step& step, bool answered, QueryAccess& access) {
    const std::optional<Predicate> predicate = as_predicate(*step.subject);
    if (!predicate)
      return wrong(*step.subject,
                   "one of the predicates true, [= N], [between LOW HIGH] and [mod M R], with integers");
    access.subject = out_.predicate_names.index_of(*step.subject);
    if (access.subject == out_.predicates.size()) out_.predicates.push_back(*predicate);
    if (!answered) return {};
    const auto rows = as_rows(*step.value);
    if (!rows) return wrong(*step.value, "the rows that matched, as a map or a list of [KEY ROW]");
    for (const auto& [key, row] : *rows) {
      if (Status status = add_row(out_.rows.index_of(key), *row); !status.ok()) return status;
    }
    std::ranges::sort(std::span(out_.found).subspan(access.begin), {},
                      [](const FoundRow& each) { return std::pair(each.row, each.begin); });
    return {};
  }

  Status by_key(const Step& step, bool answered, QueryAccess& access) {
    access.subject = out_.rows.index_of(row_key(*step.subject));
    if (step.kind == StepKind::kRead)
      return answered && !step.value->is_nil() ? add_row(access.subject, *step.value) : Status();
    if (step.kind != StepKind::kDelete) {
      if (step.value->as_int() == nullptr) return wrong(*step.value, "an integer as the value of a write");
      access.value = *step.value->as_int();
    }
    if (!answered || step.earlier->is_nil()) return {};
    if (step.earlier->as_list() == nullptr)
      return wrong(*step.earlier, "the list of the row's earlier values");
    return add_values(access.subject, *step.earlier->as_list(), true);
  }

  Status add_row(std::uint32_t row, const Value& value) {
    const Value::List* list = value.as_list();
    if (list == nullptr) return add_values(row, std::span(&value, 1), false);
    return list->empty() ? wrong(value, "a row with at least one value") : add_values(row, *list, true);
  }

  Status add_values(std::uint32_t row, std::span<const Value> values, bool is_list) {
    const std::uint32_t begin = count_of(out_.values);
    for (const Value& value : values) {
      if (value.as_int() == nullptr) return wrong(value, "an integer as the value of a row");
      out_.values.push_back(*value.as_int());
    }
    out_.found.push_back({.row = row, .begin = begin, .end = count_of(out_.values), .is_list = is_list});
    return {};
  }

  [[nodiscard]] Error wrong(const Value& found, std::string_view expected) const {
    return invalid_argument(
        fmt::format("operation {}: expected {}, found {}", number_, expected, to_text(found)));
  }

  const HistoryTable& history_;
  std::uint64_t number_ = 0;  ///< The operation that is being read.
  QueryHistory out_;
};

}  // namespace

const FoundRow* QueryHistory::find(const QueryAccess& access, std::uint32_t row) const {
  const std::span<const FoundRow> all = found_by(access);
  const auto at = std::ranges::lower_bound(all, row, {}, &FoundRow::row);
  return at != all.end() && at->row == row ? &*at : nullptr;
}

bool QueryHistory::covers(const QueryAccess& read, std::uint32_t row, std::int64_t value) const {
  if (has_predicate(read.kind)) return predicates[read.subject].matches(value);
  return read.kind == StepKind::kRead && read.subject == row;
}

std::uint32_t QueryHistory::own_write(std::uint32_t transaction, std::uint32_t before,
                                      std::uint32_t row) const {
  for (std::uint32_t i = before; i > transactions[transaction].begin; --i) {
    if (is_write(accesses[i - 1].kind) && accesses[i - 1].subject == row) return i - 1;
  }
  return kNone;
}

bool is_of_queries(const HistoryTable& history, std::span<const OperationRow> operations) {
  const std::optional<OpName> txn = history.find_name("txn");
  if (!txn) return false;
  return std::ranges::any_of(operations, [&](const OperationRow& operation) {
    const std::string& f = history.f_text(operation.invoke);
    if (history.f(operation.invoke) != *txn) return f == kInit || f == kAlter;
    // Every history of transactions is asked this, so it works on cells and makes no values.
    const ValuePool& pool = history.pool();
    const std::span<const Cell> none;
    return std::ranges::any_of(pool.as_list(history.value(operation.invoke)).value_or(none), [&](Cell step) {
      const std::span<const Cell> parts = pool.as_list(step).value_or(none);
      return !parts.empty() && is_query_step(pool.as_string(parts.front()).value_or(""));
    });
  });
}

Result<QueryHistory> read_query_history(const HistoryTable& history,
                                        std::span<const OperationRow> operations) {
  return QueryReader(history).run(operations);
}

}  // namespace ordeal::queries
