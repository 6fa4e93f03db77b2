#pragma once
// The table of rounds in the terminal.

#include "controller/campaign/result.h"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// The worst rounds, within so many columns. Without a limit, all rounds and their whole reasons.
/// Races get only a few rows, because their findings have been listed.
[[nodiscard]] std::string rounds_text(const std::vector<report::RoundResult>& rounds,
                                      std::optional<std::size_t> columns, bool is_race = false);
/// For standard output.
[[nodiscard]] std::string rounds_text(const campaign::RunResult& result);
/// The commands that play the worst failed rounds alone. The report has those of all.
[[nodiscard]] std::string replay_text(const campaign::RunResult& result);

/// The other copies whose headlines tell a further kind of violation.
[[nodiscard]] std::vector<report::CopyResult> copies_with_news(const report::VerdictRecord& verdict);

}  // namespace ordeal::cli
