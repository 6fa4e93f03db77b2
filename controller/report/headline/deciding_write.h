#pragma once
// The write that a violation is about. A read often shows the damage long after it was done.

#include "checkers/history_table.h"
#include "checkers/micro_op.h"
#include "checkers/read_step.h"
#include "controller/store/run_info.h"

#include <optional>

namespace ordeal::report {

/// The position of its invocation: the last of the headline's writes that began no later than the offending
/// operation. None if there is no such write, as for a crash.
[[nodiscard]] inline std::optional<std::size_t> deciding_write(const HistoryTable& history,
                                                               const Headline& headline) {
  const auto is_read = [](const Value& step) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    return micro && is_read_step(micro->f);
  };
  std::optional<std::size_t> write;
  for (const std::size_t invoke : headline.operations) {
    if (invoke >= history.size() || invoke > headline.offending.value_or(SIZE_MAX)) break;
    const Op op = history.op(invoke);
    const Value::List* steps = op.f == "txn" ? op.value.as_list() : nullptr;
    const bool only_reads = op.f == "read" || op.f == "poll" || op.f == "dequeue" || op.f == "watch" ||
                            op.f == "compact" || op.f.ends_with("get") || op.f.starts_with("range") ||
                            (steps != nullptr && std::ranges::all_of(*steps, is_read));
    // An offending transaction or `cas` is wrong in what it saw of an earlier write.
    if (!only_reads && !(write && invoke == headline.offending)) write = invoke;
  }
  return write;
}

}  // namespace ordeal::report
