#pragma once
// Bad histories of the simple models without what is not needed to see that they are bad. Each model has its
// steps, none of which makes a good history bad: a key goes, an element goes with all that is said of it, and
// so do operations that only ask for something. A step is taken as long as the checker still objects.

#include "checkers/checker.h"
#include "common/history.h"

#include <string_view>

namespace ordeal {

/// Whether anything may be left out of the histories of this checker.
[[nodiscard]] bool can_leave_out(std::string_view checker);

/// What is left, with times as they were and new positions; when time runs out, what is left by then.
/// It has the anomaly of the finding's first witness, and if possible the operations of its witnesses.
/// Requires: can_leave_out(checker.name()), history.check_well_formed(), and the finding is that of the
/// checker on the history, and invalid.
[[nodiscard]] History leave_out(const HistoryTable& history, const Checker& checker, const Finding& finding,
                                const Budget& budget);

}  // namespace ordeal
