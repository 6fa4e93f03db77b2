#pragma once
// The pages that no file holds: the report so far of a run, and a comparison of runs. They are made from the
// runs' files at each request.

#include "controller/store/live.h"
#include "controller/store/store.h"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

/// Its query names the runs. It lies beside their folders, to which the page has relative links.
inline constexpr std::string_view kComparePath = "/runs/compare";

/// None: the run has no history yet, or one that is too long to be read at each refresh.
[[nodiscard]] std::optional<std::string> report_so_far(const std::filesystem::path& folder,
                                                       const RunEntry& entry,
                                                       const std::optional<LiveRecord>& live);

/// The latest run of the same plan, system and workload that has a verdict and began earlier. None: there is
/// none, or this run has no verdict.
[[nodiscard]] std::optional<RunEntry> find_previous_run(const Store& store, const RunEntry& entry,
                                                        WallTime now);

/// The oldest run comes first. kInvalidArgument: the runs cannot be compared. kNotFound: one is missing.
[[nodiscard]] Result<std::string> comparison_of(const Store& store, const std::vector<std::string>& ids,
                                                WallTime now);

}  // namespace ordeal::report
