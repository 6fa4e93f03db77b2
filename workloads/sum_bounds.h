#pragma once
// The least and the most that a sum can be, while some of its terms are open or of unknown outcome.

#include "common/op.h"

#include <cstdint>

namespace ordeal {

class SumBounds {
 public:
  void invoked(std::int64_t term) { (term < 0 ? low_ : high_) += term; }
  /// Requires: invoked(term).
  void completed(std::int64_t term, OpType outcome) {
    if (outcome == OpType::kOk) (term < 0 ? high_ : low_) += term;
    if (outcome == OpType::kFail) (term < 0 ? low_ : high_) -= term;
  }
  [[nodiscard]] std::int64_t low() const { return low_; }
  /// Whether `sum` cannot be `start` and the terms. Of what is not an integer, nothing is known.
  [[nodiscard]] bool excludes(const Value& sum, std::int64_t start = 0) const {
    const std::int64_t* number = sum.as_int();
    return number != nullptr && (*number < start + low_ || *number > start + high_);
  }

 private:
  std::int64_t low_ = 0;
  std::int64_t high_ = 0;
};

}  // namespace ordeal
