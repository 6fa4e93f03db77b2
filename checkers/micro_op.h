#pragma once
// Micro-operations, as Jepsen writes transactions: [F KEY VALUE], and [F KEY VALUE VERSION] where the server
// says which version of the key that value is.

#include "common/op.h"
#include "common/value.h"

#include <optional>
#include <string_view>

namespace ordeal {

struct MicroOp {
  std::string_view f;  ///< without the colon of EDN's keywords; r and w for read and write, too
  const Value* key = nullptr;
  const Value* value = nullptr;
  const Value* version = nullptr;  ///< null: not said
};

/// Nothing when the value is no list of three or four that begins with a word. Valid as long as the value.
[[nodiscard]] std::optional<MicroOp> as_micro_op(const Value& value);

/// Elle takes [r KEY] for [r KEY nil]. In a success that would invent a result. Whether there was any.
bool complete_reads(Op& op);
inline constexpr std::string_view kShortReadsNote = "[r KEY] was read as [r KEY nil]";

}  // namespace ordeal
