#pragma once
// What a comparison shows of a round, and when two runs differ in it. No two real runs have the same figures,
// so a difference must be large before it is marked. docs/guides/compare.md lists the thresholds.

#include "tools/compare/comparison.h"

#include <span>
#include <string_view>

namespace ordeal::compare {

struct Measure {
  std::string_view id;
  std::string_view heading;
  std::string_view caption;
  Entry (*entry)(const NamedRounds& rounds);
  /// Whether `a` is clearly worse than `b`.
  bool (*is_worse)(const NamedRounds& a, const NamedRounds& b);
  /// A round gets a row only if this holds in some run. Null: every round gets one.
  bool (*is_notable)(const NamedRounds& rounds) = nullptr;
  bool has_baseline = false;  ///< the time before the first fault gets a row too
};

[[nodiscard]] std::span<const Measure> round_measures();

}  // namespace ordeal::compare
