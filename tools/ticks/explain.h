#pragma once
// A run of a user's nodes for people: as numbered steps, as a verdict, in the player and in the store.

#include "controller/player/player.h"
#include "controller/report/report.h"
#include "tools/ticks/world.h"

namespace ordeal::ticks {

/// A line of printable text for each turn after the start.
[[nodiscard]] std::vector<std::string> describe_turns(const Run& run);
/// The numbered steps of the schedule, and one line for the fault-free period.
[[nodiscard]] std::string print_story(const Run& run);

[[nodiscard]] report::ReportInput report_input(const Run& run);
/// What is wrong, in a sentence or a few lines. Empty if nothing is.
[[nodiscard]] std::string violation_of(const Run& run, const report::VerdictRecord& verdict);

/// A state with `role`, `term` and `log` is drawn as the built-in Raft's is. `shown` is the node's
/// previous state, and becomes this one.
void record_view(player::Recording& recording, Duration at, const std::string& node, const View& view,
                 Value& shown);
/// Step N of the player is turn N. Requires: the run is for debugging.
[[nodiscard]] player::Recording record_run(const Run& run, const report::VerdictRecord& verdict);

/// Returns the run's folder. `repeat` is a command that lacks only the name of the schedule's file.
[[nodiscard]] Result<std::filesystem::path> store_run(const Run& run, const std::filesystem::path& store,
                                                      std::vector<std::string> command,
                                                      std::vector<std::string> repeat);

}  // namespace ordeal::ticks
