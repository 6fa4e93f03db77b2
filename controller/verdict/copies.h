#pragma once
// One verdict for a run whose rounds several copies of an application have shared. Each copy has been judged
// by itself, on its own history. The worst one leads: the run has its history and its findings.

#include "controller/store/run_info.h"

#include <map>

namespace ordeal::verdict {

/// By the copy's number. An error says why a copy that had claimed rounds has no verdict.
using CopyRecords = std::map<std::uint32_t, Result<report::VerdictRecord>>;

/// Requires: one of them has a verdict.
[[nodiscard]] std::uint32_t leading_copy(const CopyRecords& records);

/// Returns the verdict that is stored in the folder of `copy`. For the leading one, that is the run's.
/// `unclaimed` are the groups of rounds that no copy has played. Requires: that copy has a verdict.
[[nodiscard]] report::VerdictRecord verdict_of_copy(std::uint32_t copy, const CopyRecords& records,
                                                    const std::vector<std::string>& unclaimed);
/// The run's verdict, with the findings of `leader`.
[[nodiscard]] report::VerdictRecord join_copies(std::uint32_t leader, const CopyRecords& records);

}  // namespace ordeal::verdict
