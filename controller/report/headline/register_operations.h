#pragma once
// The operations on one register as facts: which value was there, which was made, in which version. What the
// kind of a violation is read from.

#include "checkers/checker.h"
#include "checkers/history_table.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace ordeal::report {

/// An operation's part in the checker's witness. Of operations that would do, a tale prefers the highest.
enum class Witnessed : std::uint8_t {
  kNo,
  kContext,
  kProof,  ///< it is in the order or offends, or it wrote what one of those saw
};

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
  Witnessed witnessed = Witnessed::kNo;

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

void mark_witnessed(const Witness& witness, std::vector<RegisterOperation>& operations);

}  // namespace ordeal::report
