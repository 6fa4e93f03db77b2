#pragma once
// Turns the files of a run of Maelstrom nodes into a recording for the player.

#include "controller/plan/plan.h"
#include "controller/player/cues.h"

#include <filesystem>
#include <functional>
#include <istream>
#include <optional>
#include <set>

namespace ordeal::maelstrom {

/// Records the messages of a journal. `catch_up` records whatever else happened up to a time. `marked` has
/// the lines (Moment::line) that send key messages.
void play_journal(std::istream& file, player::Recording& recording,
                  const std::function<void(Duration)>& catch_up, const std::set<std::uint64_t>& marked = {});

/// `from` is as in player::choose_window. A run without log-times.jsonl shows no logs.
[[nodiscard]] player::Recording play_back(const Plan& plan, const std::filesystem::path& run,
                                          const HistoryTable& history, const report::VerdictRecord& verdict,
                                          std::optional<Duration> from);

}  // namespace ordeal::maelstrom
