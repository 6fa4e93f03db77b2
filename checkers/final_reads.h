#pragma once
// What the end of a run asks of a system, in the terms that the run loop and the checkers share: the final
// reads, and the probes that show whether the system has recovered (docs/formats/history.md).

#include "checkers/checker.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// The `f` of the nemesis's lines about requests that Ordeal sent beside the workload.
inline constexpr std::string_view kRecoveryProbe = "recovery-probe";
/// The `f` of the nemesis's line that says that replicas did not get their time to converge.
inline constexpr std::string_view kFinalReadsInterrupted = "final-reads-interrupted";

/// The member that marks an operation as the examiner's, and not the load's.
inline constexpr const char* kExaminerMark = "examiner";
/// The member that marks a final read that was sent after the system's time to recover had ended.
inline constexpr const char* kOverdueMark = "overdue";

/// The operation's key, or the keys of a transaction's steps. Sorted, each once, and never empty.
[[nodiscard]] std::vector<Value> keys_touched(const Value& key, const Value& argument);
/// The operation's `f`, or "read" for a transaction that only reads.
[[nodiscard]] std::string operation_kind(const std::string& f, const Value& key, const Value& argument);
/// "s1, s2, s3, s4, s5 and 7 more".
[[nodiscard]] std::string name_keys(const std::vector<Value>& keys);

/// Whether the event has the member `final`, and it is true.
[[nodiscard]] bool is_marked_final(const HistoryTable& history, std::size_t position);
/// The same for the member kExaminerMark. Measures of the load leave such events out.
[[nodiscard]] bool is_marked_examiner(const HistoryTable& history, std::size_t position);
/// The same for the member kOverdueMark.
[[nodiscard]] bool is_marked_overdue(const HistoryTable& history, std::size_t position);

/// Ends the history with a line of kFinalReadsInterrupted, unless it is empty.
[[nodiscard]] Status note_interruption(HistoryTable& history);

/// Whether the history has final reads, and none succeeded. Requires: history.check_well_formed().
[[nodiscard]] bool have_all_final_reads_failed(const HistoryTable& history);

/// Makes a valid finding unknown if some key has final reads and none of them succeeded: the key's data may
/// be gone. Requires: history.check_well_formed().
void require_final_reads(const HistoryTable& history, Finding& finding);

}  // namespace ordeal
