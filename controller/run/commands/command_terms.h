#pragma once
// What the examiner, the verdict and the client of a system's `commands` share: the names of their requests
// and of their lines in the history, and the form of a mark. See docs/formats/commands.md.

#include "controller/plan/system_kind.h"

#include <cstdint>
#include <string_view>

namespace ordeal {

// The workloads, and the SystemPlan::level and the checker of each.
inline constexpr const char* kWriteCommand = "write";
inline constexpr const char* kTestCommand = "test";
inline constexpr const char* kFootprintsChecker = "footprints";
inline constexpr const char* kTestChecker = "test-command";
inline constexpr const char* kRaces = "races";  ///< This is both the workload and its checker.
inline constexpr const char* kCheckCommand = "check";

// Further requests. A write without a value gets a mark that nobody counts.
inline constexpr const char* kSetUpAgain = "setup-again";
/// Runs `read` for a mark that was never written, to see whether it works at this node.
inline constexpr const char* kTryRead = "try-read";
inline constexpr const char* kCountMarks = "count-marks";
inline constexpr const char* kReach = "reach";
// The workload `races` sends these. The key of each is the name of a request.
/// Runs the request's `before`, and remembers what the stores hold then.
inline constexpr const char* kBeginPlay = "begin-play";
inline constexpr const char* kSendRequest = "request";
/// Tells what has changed since kBeginPlay.
inline constexpr const char* kReadChange = "read-change";

// The nemesis's lines. docs/formats/history.md has their members.
inline constexpr std::string_view kMarkCount = "mark-count";
inline constexpr std::string_view kRightFootprint = "footprint";
inline constexpr std::string_view kMarksSettled = "marks-settled";
inline constexpr std::string_view kWorkStalled = "work-stalled";
inline constexpr std::string_view kTestRun = "test-run";
inline constexpr std::string_view kCommandRun = "command-run";
inline constexpr std::string_view kErrorReplies = "error-replies";
inline constexpr std::string_view kCheckRun = "check-run";
inline constexpr std::string_view kDifferences = "differences";
inline constexpr std::string_view kRacePlay = "race-play";
inline constexpr std::string_view kControlEnded = "control-ended";
inline constexpr std::string_view kControlResult = "control";

/// The place that stands for the output of `read`.
inline constexpr const char* kReadPlace = "read";

/// A round lists this among its anomalies, although it does not fail the round.
inline constexpr const char* kDiffers = "differs";
// Values of a column, beside its own texts.
inline constexpr const char* kNullText = "null";
inline constexpr const char* kNotNull = "not null";
/// This stands between the values of a write's rows, if they have several.
inline constexpr const char* kValueSeparator = " | ";

// Kinds of places, in a count. In any other place, a wrong count is a violation.
/// The place may be a cache, so a wrong count only differs.
inline constexpr const char* kSoftPlace = "soft";
/// The place's rows leave by design, so they are not counted.
inline constexpr const char* kExpiringPlace = "expiring";
/// The place may be a log, so a further row only differs, unless all places are of this kind.
inline constexpr const char* kLenientPlace = "lenient";

/// A mark is a prefix of the run, and then the write's number from 1 on, with this many digits.
inline constexpr std::size_t kMarkDigits = 7;
inline constexpr std::int64_t kMarksMax = 9'999'999;

/// Returns 0 if these are not the digits of a mark.
[[nodiscard]] constexpr std::int64_t mark_number(std::string_view digits) {
  std::int64_t number = 0;
  for (const char digit : digits) {
    if (digits.size() != kMarkDigits || digit < '0' || digit > '9') return 0;
    number = number * 10 + (digit - '0');
  }
  return number;
}

[[nodiscard]] inline bool counts_marks(const Plan& plan) {
  return has_own_workload(plan) && plan.system.level == kFootprintsChecker;
}
[[nodiscard]] inline bool plays_races(const Plan& plan) {
  return has_own_workload(plan) && plan.system.level == kRaces;
}
[[nodiscard]] inline bool uses_commands(const Plan& plan) {
  return counts_marks(plan) || plays_races(plan) ||
         (has_own_workload(plan) && plan.system.level == kTestChecker);
}

/// Returns the name under `commands` of what sends this request. The name of its step `before` also has
/// kBeforeSuffix.
[[nodiscard]] inline std::string request_command(const std::string& request) {
  return request == kWriteCommand ? request : "requests." + request;
}
inline constexpr const char* kBeforeSuffix = ".before";

}  // namespace ordeal
