#pragma once
// The results of a command in the formats of `--json` and `--junit` (docs/formats/results.md).

#include "common/result.h"
#include "common/time.h"
#include "common/value.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::report {

/// One run, history, seed sweep or experiment.
struct CommandResult {
  std::string name;
  int exit_code = 0;  ///< that this result alone would give
  std::string verdict;
  std::string summary = {};  ///< one line
  std::string text = {};     ///< the findings, as the terminal shows them
  std::optional<std::uint64_t> seed = {};
  std::string report = {};  ///< path
  Value details = {};
  std::vector<RoundResult> rounds = {};  ///< for JUnit. `details` has them too
  // For --summary.
  std::vector<std::string> remarks = {};   ///< sentences that qualify the verdict
  std::vector<std::string> commands = {};  ///< that play a failed round alone
};

/// `directory` is the run's, or empty if it was not stored.
[[nodiscard]] CommandResult result_of(const RunInfo& info, const VerdictRecord& verdict,
                                      const std::filesystem::path& directory);
/// "valid", "invalid", "unknown" or "error".
[[nodiscard]] std::string verdict_of_exit(int exit_code);

struct TimedResult {
  CommandResult result;
  Duration length;
};

struct ResultRecord {
  std::vector<TimedResult> results = {};
  std::vector<std::string> errors = {};
  MonotonicTime last = {};   ///< when the latest result was added
  std::string command = {};  ///< empty: the one that was typed

  [[nodiscard]] std::string_view command_or(std::string_view typed) const {
    return command.empty() ? typed : command;
  }
};

[[nodiscard]] std::string results_json(std::string_view command, int exit_code, const ResultRecord& record);
[[nodiscard]] std::string results_junit(std::string_view command, int exit_code, ResultRecord record);
/// Writes a result that stands if the command is killed. An older file would pass for the new result.
[[nodiscard]] Status begin_junit(std::string_view command, const std::filesystem::path& file);

}  // namespace ordeal::report
