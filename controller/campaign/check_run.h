#pragma once
// Checks a history that exists already: a run in the store, or a file of another tool.

#include "checkers/driver/driver.h"
#include "common/result.h"
#include "controller/campaign/result.h"

#include <string>

namespace ordeal::campaign {

struct CheckedRun {
  RunResult run;
  /// The format, the model, the timings, and what was asked for beside the verdict. Its findings are in the
  /// checkers' order. Its history has moved to `run`.
  CheckReport file;
};

/// Without a model in `options`, a run in the store is judged as it judged itself. Writes nothing. Errors are
/// those of check_file.
///
/// Runs the checker program of the folder `system`, if one is named, and no other: a store may come from
/// anyone. A run that needs such a program is otherwise unknown.
[[nodiscard]] Result<CheckedRun> check_run(const std::string& history, CheckOptions options,
                                           const std::string& system = {});

}  // namespace ordeal::campaign
