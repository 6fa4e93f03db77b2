#pragma once
// What was seen while the load went on, beside what the checkers, who saw the whole history, say in the end.

#include "checkers/checker.h"
#include "common/result.h"
#include "controller/run/run_loop.h"

#include <optional>
#include <string_view>
#include <vector>

namespace ordeal::campaign {

/// The phase of such a run that was cut short, in run.json.
inline constexpr std::string_view kLoadCutShort = "load, ended by a violation";

/// What the verdict and the report need to say of a violation that was seen during the load, after
/// `findings`, those of the checkers: that the load was ended by it; that it is there although no checker got
/// so far; or, as unknown, that all checkers deny it. None: there is nothing to add.
[[nodiscard]] std::optional<Finding> live_finding(const RunSummary& summary,
                                                  const std::vector<Finding>& findings);

/// kInternal: a violation was seen during the load, and every checker finds the history valid. The message
/// names both.
[[nodiscard]] Status check_agreement(const RunSummary& summary, const std::vector<Finding>& findings);

}  // namespace ordeal::campaign
