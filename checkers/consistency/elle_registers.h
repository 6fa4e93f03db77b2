#pragma once
// The anomalies that Elle finds in transactions on registers, with Maelstrom's options. It knows two things
// about the order of a key's values: nil comes first, and a transaction's last write follows its first read.
// Only transactions that succeeded are on cycles. transactions/register_isolation.h infers more.

#include "checkers/transactions/interner.h"
#include "checkers/transactions/isolation.h"
#include "common/result.h"

#include <string_view>

namespace ordeal {

/// A read of a value that nobody wrote. Elle treats it as one more value of the key.
inline constexpr std::string_view kGarbageRead = "garbage-read";

/// Transactions are numbered as `history.operations()` has them, and keys by `keys`. With `count`, the result
/// has `counts` too. The error names an operation that is not such a transaction, or an ambiguous read.
[[nodiscard]] Result<IsolationFinding> find_elle_register_anomalies(const HistoryTable& history, bool count,
                                                                    Interner& keys);

}  // namespace ordeal
