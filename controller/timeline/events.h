#pragma once
// Finds events in a history. Reports read the checkers' table and unpack only the events that they describe,
// because a long run as a vector of Op takes gigabytes.

#include "checkers/history_table.h"

#include <cstddef>
#include <optional>

namespace ordeal::report {

/// Both events of an operation, unpacked.
struct OperationEvents {
  OperationEvents(const HistoryTable& history, std::size_t invoke_at, std::optional<std::size_t> complete_at)
      : invoke(history.op(invoke_at)) {
    if (complete_at) complete = history.op(*complete_at);
  }
  /// Null when the history ended first.
  [[nodiscard]] const Op* completion() const { return complete ? &*complete : nullptr; }
  /// The node that answered, or else the one that was asked; kNoNode when the history names neither.
  [[nodiscard]] NodeId node() const {
    return complete && complete->node != kNoNode ? complete->node : invoke.node;
  }

  Op invoke;
  std::optional<Op> complete;
};

/// Zero for an empty history.
[[nodiscard]] inline Duration last_time(const HistoryTable& history) {
  return history.empty() ? Duration() : history.time(history.size() - 1);
}

/// The position of the first event at or after `time`; the history's size when there is none.
[[nodiscard]] inline std::size_t first_event_from(const HistoryTable& history, Duration time) {
  std::size_t low = 0;
  for (std::size_t high = history.size(); low < high;) {
    const std::size_t middle = low + (high - low) / 2;
    if (history.time(middle) < time) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

}  // namespace ordeal::report
