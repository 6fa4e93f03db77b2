#pragma once
// Levels over registers need to know which write each read saw. A read cannot tell if several transactions
// write its value to the key, or if one writes the initial value, as a delete does. Such a history satisfies
// a level if some choice of a writer for each of these reads does.
//
// The search begins with the writers that the times suggest, and changes those of the reads that a violation
// names. Leaving a read out never makes a history invalid. So a few choices are refuted by checking them
// without the other such reads, and the search jumps back to the latest of them (Prosser, 1993).

#include "checkers/checker.h"
#include "checkers/transactions/register_history.h"

#include <functional>

namespace ordeal {

/// Checks a history in which no value is repeated.
using UniqueValuesCheck = std::function<Finding(const RegisterHistory& history, const Budget& budget)>;

/// Exact; exponential at worst. Each call of `check` counts as a step. The server's versions of repeated
/// values are left out, and the finding says so.
[[nodiscard]] Finding check_repeated_values(const RegisterHistory& history, const UniqueValuesCheck& check,
                                            const Budget& budget);

}  // namespace ordeal
