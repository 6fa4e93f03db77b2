#pragma once
// The table that gives each fault of a run its own result. The terminal, the report and --junit share its
// words. Results are plain text: escape them where they go.

#include "controller/store/run_info.h"

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::report {

inline constexpr std::array<std::string_view, 7> kRoundColumns = {"round", "fault", "served", "recovered in",
                                                                  "data",  "exits", "result"};
using RoundCells = std::array<std::string, kRoundColumns.size()>;

/// None is empty, and none has a control character.
[[nodiscard]] RoundCells round_cells(const RoundResult& round);
/// These two leave out the columns about an outage if the rounds are races.
[[nodiscard]] std::vector<std::string> shown_cells(const RoundCells& cells, bool is_race);
[[nodiscard]] std::vector<std::string> shown_columns(bool is_race);
/// Requires: `column` is one of kRoundColumns.
[[nodiscard]] std::string round_cell(const RoundResult& round, std::string_view column);
/// By outcome, then by harm, then by the time to recover. A new symptom is worse than a known one.
[[nodiscard]] std::vector<RoundResult> worst_first(std::vector<RoundResult> rounds);
/// "12 rounds: 1 failed, 11 passed".
[[nodiscard]] std::string round_counts_words(const std::vector<RoundResult>& rounds);

/// Whether the round has failed, and `known` accepts each of its symptoms.
[[nodiscard]] bool has_only_known(const RoundResult& round);
/// Of the failed rounds with a symptom that is not known, the worst of each name. The worst comes first.
[[nodiscard]] std::vector<RoundResult> first_failures(const std::vector<RoundResult>& rounds);
/// The shell command that plays only the rounds of this name. Empty: the run has no such command.
[[nodiscard]] std::string replay_command(const RunInfo& info, const RoundResult& round);
/// For a run that goes on: "3 writes still in doubt". Empty if none is.
[[nodiscard]] std::string unsettled_words(const RoundResult& round);

/// From 0 to 1, as the column `served` shows it. An earlier release stored only the counts of requests.
[[nodiscard]] std::optional<double> share_of_round(const RoundResult& round);

}  // namespace ordeal::report
