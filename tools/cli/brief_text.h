#pragma once
// A result at a glance: the headline, the few operations that show the violation, and a line for each check
// that matters. The checkers' reasoning is left to the report and to --verbose (verdict_text.h).

#include "checkers/history_table.h"
#include "controller/plan/plan.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::cli {

/// What is about to run, in one line, and a second one if bugs are planted.
[[nodiscard]] std::string plan_line(const Plan& plan, std::uint64_t seed, std::string_view system);

/// The headline and its operations, between two empty lines. Nothing if no headline exists. If `history`
/// lacks the operations, the checker's own sentences about them stand in.
[[nodiscard]] std::string violation_text(const report::VerdictRecord& verdict, const HistoryTable& history,
                                         const report::RunInfo& info);

/// A line for each check. Beside a wrong answer, it leaves out the checks that passed.
[[nodiscard]] std::string checks_text(const report::VerdictRecord& verdict);

/// "operations: 2,050 (1,891 ok, 120 failed comparisons, 20 errors, 19 with unknown outcome)".
[[nodiscard]] std::string operations_text(const report::OutcomeCounts& counts);

/// The reasons why the run is vacuous, and what it did not check.
[[nodiscard]] std::string reservations_text(const report::VerdictRecord& verdict);

}  // namespace ordeal::cli
