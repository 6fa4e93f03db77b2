#pragma once
// A violation, drawn and told so that someone who meets the subject for the first time can follow it. Three
// kinds: an order that could be built, the state it reached, and why no operation can come next; transactions
// whose dependencies go round in a circle (transaction_figure.h); and operations that show it by themselves.

#include "checkers/checker.h"
#include "controller/timeline/faults.h"

#include <set>
#include <string>
#include <vector>

namespace ordeal::report {

/// A figure (SVG) and folded sentences (HTML) for a witness. Steps that point outside the history are left
/// out. `id` makes the element ids of several figures on one page differ. Not `timed`: see ReportInput.
[[nodiscard]] std::string violation_html(const HistoryTable& history, const Witness& witness,
                                         const std::vector<FaultRecord>& faults, std::uint32_t nodes,
                                         std::size_t id, bool timed = true);

/// Positions of the invocations that a page must not leave out: every step of every witness; and of the
/// guilty alone.
[[nodiscard]] std::set<std::size_t> witness_invokes(const std::vector<Finding>& findings);
[[nodiscard]] std::set<std::size_t> guilty_invokes(const std::vector<Finding>& findings);

}  // namespace ordeal::report
