#pragma once
// What a run on real nodes has shown while it goes on, read from its folder by another process. No checker
// runs, so this has figures and no verdict.

#include "controller/plan/plan.h"
#include "controller/report/report.h"

#include <cstdint>
#include <filesystem>

namespace ordeal::campaign {

/// Reading a longer history again and again would take the processor from the run.
inline constexpr std::uint64_t kHistorySoFarBytesMax = std::uint64_t{64} << 20U;

/// Gives the history, the run's description and its rounds, of which the last may still be open.
/// kResourceExhausted: the history is too long. kNotFound: it has not begun.
[[nodiscard]] Result<report::ReportInput> read_run_so_far(const std::filesystem::path& run, const Plan& plan);

}  // namespace ordeal::campaign
