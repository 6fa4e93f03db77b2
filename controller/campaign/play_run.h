#pragma once
// Writes player.html for a run whose messages are known: a simulated one, or one of Maelstrom nodes.

#include "controller/report/report.h"
#include "controller/sim/simulation.h"

#include <filesystem>
#include <optional>

namespace ordeal::campaign {

struct PlayerSource {
  const Plan* plan = nullptr;                 ///< null: the run has no player
  const sim::SimResult* simulated = nullptr;  ///< null: it ran Maelstrom nodes
  bool for_real_nodes = false;
  std::optional<Duration> from = {};  ///< where the window begins; none: it is chosen
};

[[nodiscard]] Status write_player(const std::filesystem::path& run, const PlayerSource& source,
                                  const HistoryTable& history, const report::VerdictRecord& verdict,
                                  const report::RunInfo& info);

/// The same for a run in the store, also one of an earlier release. kInvalidArgument says why it has no
/// player.
[[nodiscard]] Status play_stored_run(const std::filesystem::path& run, std::optional<Duration> from);

}  // namespace ordeal::campaign
