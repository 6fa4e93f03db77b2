#pragma once
// The operations on one register as facts: which value was there, which was made, in which version. What the
// kind of a violation is read from.

#include "checkers/history_table.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace ordeal::report {

struct RegisterOperation {
  OperationRow row;
  ProcessId process;
  NodeId node;  ///< that answered, or was asked
  Duration from;
  Duration to;  ///< of the answer; the invocation's when there is none
  OpType outcome = OpType::kInfo;
  std::optional<Value> saw;    ///< what it shows to have been there: a read's answer, what a cas matched
  std::optional<Value> gives;  ///< what a write or cas makes, be it known to have happened or not
  std::optional<std::uint64_t> version;  ///< of the value given, else of the one seen
  std::uint64_t attempts = 1;
  bool witnessed = false;  ///< it is in the checker's witness, so a tale prefers it to its equals

  [[nodiscard]] bool made() const { return gives && outcome == OpType::kOk; }
  /// Whether this one had its answer before the other was asked.
  [[nodiscard]] bool before(const RegisterOperation& other) const {
    return row.completed() && row.complete < other.row.invoke;
  }
};

/// Those on the key of the operation invoked at `guilty`, in order of invocation. Empty when one of them is
/// no read, write or compare-and-set: then it is no register.
[[nodiscard]] std::vector<RegisterOperation> register_operations(const HistoryTable& history,
                                                                 std::size_t guilty);

}  // namespace ordeal::report
