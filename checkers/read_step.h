#pragma once
// Tells the steps of a transaction that only read from those that write.

#include <string_view>

namespace ordeal {

/// `f` is the name of a MicroOp. Such a step has a predicate in place of its key.
[[nodiscard]] inline bool is_predicate_step(std::string_view f) {
  return f == "rp" || f == "scan";
}

[[nodiscard]] inline bool is_read_step(std::string_view f) {
  return f == "r" || is_predicate_step(f);
}

}  // namespace ordeal
