#include "checkers/consistency/serial_order.h"

#include "checkers/consistency/register_order.h"
#include "checkers/micro_op.h"
#include "checkers/transactions/list_append.h"
#include "checkers/transactions/register_history.h"
#include "checkers/transactions/register_isolation.h"

#include <algorithm>
#include <optional>

namespace ordeal {

namespace {

/// Whether `is_sought` holds for any micro-operation that is told of at a position.
template <class IsSought>
bool any_micro_op(const HistoryTable& history, std::uint32_t position, const IsSought& is_sought) {
  Value made;
  const Value& value = history.pool().value(history.value(position), made);
  const Value::List* list = value.as_list();
  return list != nullptr && std::ranges::any_of(*list, [&](const Value& each) {
           const std::optional<MicroOp> micro = as_micro_op(each);
           return micro && is_sought(*micro);
         });
}

}  // namespace

bool is_transaction(const HistoryTable& history, const OperationRow& operation) {
  return any_micro_op(history, operation.invoke, [](const MicroOp&) { return true; });
}

bool is_of_lists(const HistoryTable& history, std::span<const OperationRow> operations) {
  const auto any_invoked = [&](const auto& is_sought) {
    return std::ranges::any_of(operations, [&](const OperationRow& operation) {
      return any_micro_op(history, operation.invoke, is_sought);
    });
  };
  if (any_invoked([](const MicroOp& micro) { return micro.f == "append"; })) return true;
  if (any_invoked([](const MicroOp& micro) { return micro.f != "r"; })) return false;
  return std::ranges::any_of(operations, [&](const OperationRow& operation) {
    return operation.completed() && any_micro_op(history, operation.complete, [](const MicroOp& micro) {
             return micro.f == "r" && micro.value->as_list() != nullptr;
           });
  });
}

std::optional<std::vector<std::uint32_t>> find_serial_order(const HistoryTable& history, IsolationLevel level,
                                                            SessionOrder order, const Budget& budget) {
  std::optional<std::vector<std::uint32_t>> found;
  if (is_of_lists(history, history.operations())) {
    const Result<ListHistory> lists = read_list_history(history);
    found = order_list_append(*lists, level, order);
    if (!found) return std::nullopt;
    for (std::uint32_t& t : *found) t = lists->transactions[t].invoke;
    return found;
  }
  const Result<RegisterHistory> registers = read_register_history(history);
  const TransactionTable& table = registers->table;
  const auto finding = check_register_isolation(table, registers->versions, registers->completes);
  if (!finding.ok()) return std::nullopt;  // Values are repeated.
  if (finding->unordered) {
    found = search_register_order(table, *resolve_reads(table), {finding->versions, registers->completes},
                                  level, order, budget)
                .order;
    if (found->empty()) return std::nullopt;
  } else {
    found = order_register_isolation(table, registers->versions, registers->completes, level, order);
    if (!found) return std::nullopt;
  }
  for (std::uint32_t& t : *found) t = static_cast<std::uint32_t>(table.origin(t));
  return found;
}

}  // namespace ordeal
