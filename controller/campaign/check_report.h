#pragma once
// `ordeal check --report`: the report of a history that is already there, of a run of ours or of another
// tool.

#include "checkers/driver/driver.h"
#include "common/result.h"
#include "controller/report/report.h"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// The directory of the run whose history this file is, by its name in the store: what else lies in that
/// directory is not the run's own.
[[nodiscard]] std::optional<std::filesystem::path> run_directory(const std::filesystem::path& history);

/// What a report is made of. Beside the history of a run in the store lie its plan and who ran it, which are
/// taken from there; the times of other histories are made to fit a picture, which the report then says. The
/// error says that the times lie too far apart to be drawn. Requires: !report.transactions.
[[nodiscard]] Result<report::ReportInput> report_input(const CheckReport& report,
                                                       const std::filesystem::path& history,
                                                       const std::vector<std::string>& vacuous);

/// The first sentence of a history that is invalid. Who led is known of runs in the store alone.
[[nodiscard]] report::Headline headline_of(const CheckReport& report, const std::filesystem::path& history);

}  // namespace ordeal::cli
