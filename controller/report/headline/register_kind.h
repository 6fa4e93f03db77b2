#pragma once
// What kind of violation a wrong answer of a register is. The word is the field's, and only as special as the
// history shows: an old value that was read may be a stale read or stand there again because newer writes
// were lost, and where nothing tells the two apart the kind says so.

#include "controller/report/headline/register_operations.h"
#include "controller/report/headline/situation.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal::report {

enum class RegisterKind : std::uint8_t {
  kStaleRead,       ///< an old value was read, and the newer one was still there
  kLostWrite,       ///< a write was confirmed, and the register went on without it
  kStaleOrLost,     ///< one of the two
  kLostUpdate,      ///< a compare-and-set went through on a value that had been replaced
  kDuplicateWrite,  ///< a write took effect again after it had been replaced
  kDirtyRead,       ///< a value was read whose write had failed
  kThinAirRead,     ///< a value was read that nobody had begun to write
  kWrongCas,        ///< a compare-and-set went through on such a value, or on one whose write had failed
};
/// "stale read", "lost write", "stale read or lost write", ...
[[nodiscard]] std::string_view to_text(RegisterKind kind);

/// By numbers of operations.
struct RegisterViolation {
  RegisterKind kind = RegisterKind::kStaleOrLost;
  std::size_t answer = 0;            ///< whose answer shows it
  std::optional<std::size_t> write;  ///< lost, replaced-by, or done twice
  /// Of a lost update: the other one on the same value. Without a write: a read that had seen a newer value.
  /// Of a duplicate write: the answer that has the value in its second version.
  std::optional<std::size_t> other;
};

/// The positions in the history of the invocations that explain why the answer is wrong. Empty: the kind
/// names none.
[[nodiscard]] std::vector<std::size_t> context_of(const std::vector<RegisterOperation>& operations,
                                                  const RegisterViolation& violation);

/// Nothing when `guilty` shows no value. Requires: guilty < operations.size().
[[nodiscard]] std::optional<RegisterViolation> classify(const std::vector<RegisterOperation>& operations,
                                                        std::size_t guilty, const Situation& situation,
                                                        std::uint32_t nodes);

}  // namespace ordeal::report
