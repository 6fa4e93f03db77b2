#pragma once
// Which violation of a run is told, and by which operations. The choice is made once and recorded in the
// Headline. The picture, the timeline, the player and the minimiser read it from there, so that they agree.

#include "checkers/checker.h"
#include "controller/store/run_info.h"

#include <cstddef>
#include <optional>
#include <vector>

namespace ordeal::report {

inline constexpr std::size_t kHeadlineOperationsMax = 5;

/// Whether the event at this position is the invocation of a client's operation.
[[nodiscard]] bool is_operation(const HistoryTable& history, std::size_t invoke);
/// The position of the operation's completion. None: the history ended first.
[[nodiscard]] std::optional<std::size_t> completion_of(const HistoryTable& history, std::size_t invoke);

/// The position of the answer with which the violation came to light; the largest number if none did.
[[nodiscard]] std::size_t came_to_light(const Subject& subject);

/// The violation that came to light first. A wrong answer goes before an outage, a checker before the
/// monitor of the load, and a set's lost element before a stale one. Its finding is null if none is invalid.
[[nodiscard]] Subject choose_subject(const std::vector<Finding>& findings);

/// The step whose answer is wrong. Null if the witness accuses no operation.
[[nodiscard]] const WitnessStep* offending_step(const HistoryTable& history, const Witness& witness);

/// Records the subject in the headline, with the operations that matter most in its witness.
void record_subject(const HistoryTable& history, const Subject& subject, Headline& headline);

/// Replaces the headline's operations with the offending one and the first few of `others`. Positions that
/// are not a client's invocation are left out.
void record_operations(const HistoryTable& history, std::optional<std::size_t> offending,
                       const std::vector<std::size_t>& others, Headline& headline);

/// Gives a subject to a headline that has none, such as one that an earlier release stored: the witness that
/// fits its key and time best.
[[nodiscard]] Headline with_subject(const HistoryTable& history, const std::vector<Finding>& findings,
                                    Headline headline);

/// The headline's witness, with those of the headline's operations added that the checker did not need.
/// Without a witness, these operations alone. None: the headline has neither.
[[nodiscard]] std::optional<Witness> told_witness(const HistoryTable& history, const VerdictRecord& verdict);

}  // namespace ordeal::report
