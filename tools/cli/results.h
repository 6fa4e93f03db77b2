#pragma once
// The outcome of a command, for programs: `--json` and `--junit` (docs/formats/results.md). Commands record
// results and errors as they print them. Like standard output, the record belongs to the process. Only the
// thread that may print may add to it.

#include "common/time.h"
#include "controller/campaign/exit_code.h"
#include "controller/results/command_result.h"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::cli {

using report::CommandResult;

/// Without `length`, its duration is the time since the previous result.
void record_result(CommandResult result, std::optional<Duration> length = std::nullopt);
/// The results stand for those of this command, as a merge's do.
void rename_results(std::string command);
/// What print_error has printed so far.
[[nodiscard]] const std::vector<std::string>& recorded_errors();
/// Prints "ordeal COMMAND: MESSAGE" to standard error, with control characters escaped, and records it.
void print_error(std::string_view command, std::string_view message);

/// Prints the error, if there is one, and returns its exit code. Otherwise 0.
[[nodiscard]] int exit_with(std::string_view command, const Status& status, Stage stage);

struct ResultOptions {
  bool json = false;
  std::string junit;         ///< file; empty: none
  std::string summary = {};  ///< file; empty: none
};

/// Runs the command, writes what the options ask for, and returns the exit code. With `json`, everything else
/// that the command prints goes to standard error.
[[nodiscard]] int run_with_results(std::string_view command, const ResultOptions& options,
                                   const std::function<int()>& run);

}  // namespace ordeal::cli
