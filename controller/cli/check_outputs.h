#pragma once
// The files that `ordeal check` writes beside its verdict: report, certificate and minimised history.

#include "common/result.h"
#include "controller/campaign/check_run.h"
#include "controller/cli/check_command.h"

#include <string>

namespace ordeal::cli {

/// Whether they can be written, as far as that can be seen before a check that may take long. The error names
/// the option and says what to do. No output may replace the history, or another output.
[[nodiscard]] Status check_outputs(const CheckCommandOptions& options, const std::string& history);

/// Writes those that were asked for, and says so.
[[nodiscard]] Status write_outputs(const CheckCommandOptions& options, const campaign::CheckedRun& checked);

}  // namespace ordeal::cli
