#pragma once
// Findings for a terminal.

#include "checkers/checker.h"
#include "controller/store/run_info.h"

#include <string>

namespace ordeal::report {

/// What happened, alone between two empty lines, so that it is read first; nothing for an empty one.
[[nodiscard]] std::string headline_text(const Headline& headline);

/// The finding in sentences: verdict and why, then for each witness the end of the longest order that could
/// be built, the state it reached, and the guilty operations with the reason why none of them can come next.
[[nodiscard]] std::string finding_text(const Finding& finding);

/// One line for each entry, to stand just above the verdict.
[[nodiscard]] std::string unchecked_text(const std::vector<Unchecked>& unchecked);
/// A line for each place in which writes differ from the baseline's, and then the lines for system.yaml.
[[nodiscard]] std::string differences_text(const std::vector<Finding>& findings);

}  // namespace ordeal::report
