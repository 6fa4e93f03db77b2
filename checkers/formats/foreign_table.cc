#include "checkers/formats/foreign_table.h"

#include <utility>

#include "checkers/formats/foreign_ops.h"
#include "checkers/formats/plain_event.h"

namespace ordeal {

Duration ForeignTable::follow_time(std::optional<Duration> time) {
  timed_.push_back(time.has_value());
  if (table_.empty()) return time.value_or(Duration());
  const Duration last = table_.time(table_.size() - 1);
  disordered_ = disordered_ || time.value_or(last) < last;
  return time.value_or(last);
}

bool ForeignTable::add(JepsenOp read) {
  Op& op = read.op;
  op.time = follow_time(read.time);
  disordered_ = disordered_ || op.process == kUnknownProcess;
  if (op.process != kNemesisProcess) {
    indexed_ = indexed_ && read.indexed;
  } else if (follow_fault(op, faults_open_)) {
    infos_as_invocations_.push_back(table_.size());
  }
  return add_numbered(op, table_).ok();
}

bool ForeignTable::add(PlainEvent& event, PlainEventWriter& writer) {
  const std::size_t position = table_.size();
  const bool indexed = event.has(PlainEvent::kIndex);
  event.time =
      follow_time(event.has(PlainEvent::kTime) ? std::optional(Duration(event.time)) : std::nullopt).ns();
  indexed_ = indexed_ && indexed;
  if (!writer.add(event)) return false;
  if (indexed && !std::cmp_equal(event.index, position)) {
    table_.set_extra("source-index", table_.pool().integer(event.index));
    table_.set_number(position, static_cast<std::uint64_t>(event.index));
  }
  return true;
}

bool ForeignTable::needs_repairs() const {
  return disordered_ || values_ == EdnValues::kIndependent || may_rewrite_operations(table_);
}

Result<ParsedHistory> ForeignTable::repair() && {
  ForeignOps ops(values_);
  ops.reserve(table_.size());
  auto changed = infos_as_invocations_.begin();
  for (std::size_t i = 0; i < table_.size(); ++i) {
    JepsenOp read{.op = table_.op(i), .time = std::nullopt, .indexed = indexed_};
    if (timed_[i]) read.time = table_.time(i);
    // In another order, other events may be the invocations.
    if (changed != infos_as_invocations_.end() && *changed == i) {
      read.op.type = OpType::kInfo;
      ++changed;
    }
    ops.add(std::move(read));
  }
  table_ = HistoryTable();
  return std::move(ops).settle();
}

Status add_numbered(const Op& op, HistoryTable& table) {
  const std::size_t position = table.size();
  if (Status added = table.add(op); !added.ok()) return added;
  const auto index = op.extra.find("source-index");
  const std::int64_t* number = index != op.extra.end() ? index->second.as_int() : nullptr;
  if (number != nullptr && *number >= 0) table.set_number(position, static_cast<std::uint64_t>(*number));
  return {};
}

}  // namespace ordeal
