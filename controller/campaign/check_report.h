#pragma once
// `ordeal check --report`: the report of a history that is already there, of a run of ours or of another
// tool.

#include "checkers/driver/driver.h"
#include "common/result.h"
#include "controller/campaign/result.h"
#include "controller/report/report.h"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::campaign {

/// The directory of the run whose history this file is, by its name in the store: what else lies in that
/// directory is not the run's own.
[[nodiscard]] std::optional<std::filesystem::path> run_directory(const std::filesystem::path& history);

/// The run.json beside the history of a run in the store, or else what the history itself shows.
[[nodiscard]] report::RunInfo describe_checked(const CheckReport& report,
                                               const std::filesystem::path& history);

/// What a report is made of. The plan of a run in the store is taken from there; the times of other histories
/// are made to fit a picture, which the report then says. The error says that the times lie too far apart to
/// be drawn.
[[nodiscard]] Result<report::ReportInput> report_input(const RunResult& checked);

}  // namespace ordeal::campaign
