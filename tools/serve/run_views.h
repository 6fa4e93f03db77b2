#pragma once
// The pages of a run that no file holds: its report so far, and its comparison with an earlier run. They are
// made from the run's files at each request.

#include "controller/store/live.h"
#include "controller/store/store.h"

#include <filesystem>
#include <optional>
#include <string>

namespace ordeal::report {

/// Below the address of a run.
inline constexpr const char* kPreviousRunPage = "previous";

/// None: the run has no history yet, or one that is too long to be read at each refresh.
[[nodiscard]] std::optional<std::string> report_so_far(const std::filesystem::path& folder,
                                                       const RunEntry& entry, const LiveRecord& live);

/// The latest run of the same system and workload that has a verdict and began earlier. None: there is none,
/// or this run has no verdict.
[[nodiscard]] std::optional<RunEntry> find_previous_run(const Store& store, const RunEntry& entry,
                                                        WallTime now);

/// For the address kPreviousRunPage of `entry`.
[[nodiscard]] Result<std::string> comparison_with(const Store& store, const RunEntry& previous,
                                                  const RunEntry& entry);

}  // namespace ordeal::report
