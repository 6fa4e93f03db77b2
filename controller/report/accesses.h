#pragma once
// The reads and writes of an operation in a form that people read: a transaction's micro-operations, or the
// operation itself where it is a single read or write.

#include "common/op.h"

#include <string>
#include <vector>

namespace ordeal::report {

struct Access {
  enum class Kind : std::uint8_t { kRead, kQuery, kWrite, kAppend };
  Kind kind = Kind::kRead;
  Value key;         ///< of a query, its predicate
  Value value;       ///< of a read what it returned; nil when nobody knows
  std::string text;  ///< "read x → 3", "write x = 3", "append 3 to x"

  [[nodiscard]] bool writes() const { return kind >= Kind::kWrite; }
};

/// Empty when the operation is neither a transaction nor a read or write. `complete` may be null; what was
/// read is taken from it only when it is ok.
[[nodiscard]] std::vector<Access> accesses_of(const Op& invoke, const Op* complete);

/// operation_words, but a transaction as its reads and writes: "append 5 to x, read y → [1 2]".
[[nodiscard]] std::string transaction_words(const Op& invoke, const Op* complete);

}  // namespace ordeal::report
