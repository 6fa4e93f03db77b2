#pragma once
// Checkers for those workloads of Maelstrom that no other model judges the way Maelstrom does. Each is weaker
// than its namesake among our models, so that a node that passes there also passes here.

#include "checkers/checker.h"

#include <memory>

namespace ordeal {

/// Named "echo". Every `echo` returns its argument, either bare or as the member `echo` of a map. One that
/// does not succeed is a violation too, unless the history kills or pauses a node.
[[nodiscard]] std::unique_ptr<Checker> make_echo_checker();

/// Named "maelstrom-counter". Each read with the member `final` or `final?` returns the sum of all
/// acknowledged additions and of any subset of the indeterminate ones. Other reads are not judged.
[[nodiscard]] std::unique_ptr<Checker> make_final_counter_checker();

enum class WeakLevel : std::uint8_t { kReadUncommitted, kReadCommitted };

/// Named "maelstrom-read-uncommitted" and "maelstrom-read-committed", for transactions on registers whose
/// values are written once per key. Both forbid G0. The second also forbids G1a, G1b and G1c (Adya, "Weak
/// consistency", 1999, chapter 3). They are models of consistency/elle.h.
[[nodiscard]] std::unique_ptr<Checker> make_weak_register_checker(WeakLevel level);

}  // namespace ordeal
