#pragma once
// One line of the file to which an Antithesis SDK writes its assertions. The supervisor reads these lines
// beside the node and repeats them as records. The controller reads those records, and the lines of commands.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::supervisor {

/// Names the file for the SDK.
inline constexpr const char* kAssertionVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT";
/// In a folder of logs. It has records, or lines as an SDK wrote them.
inline constexpr const char* kAssertionsFile = "assertions.jsonl";
/// Begins a record. A line in the SDKs' format follows it, or else a line that is damaged.
inline constexpr std::string_view kAssertionRecord = "ordeal-supervisor: assertion ";
/// Begins a record that says why assertions were not read.
inline constexpr std::string_view kUnreadRecord = "ordeal-supervisor: assertions unread, because ";

[[nodiscard]] inline bool is_assertion_record(std::string_view line) {
  return line.starts_with(kAssertionRecord) || line.starts_with(kUnreadRecord);
}

/// An SDK writes one when it declares an assertion, when that is first true, and when it is first false.
struct Assertion {
  std::string type;  ///< "always", "sometimes" or "reachability"
  std::string id;
  std::string message;
  std::string file;
  std::int64_t line = 0;
  bool hit = false;       ///< false: it is only declared
  bool must_hit = false;  ///< false for `alwaysOrUnreachable` and `unreachable`
  bool condition = false;
  std::string details;  ///< JSON. Empty: there are none, or they are too long.

  [[nodiscard]] bool is_broken() const {
    return hit && (type == "always" ? !condition : type == "reachability" && !must_hit);
  }
  [[nodiscard]] bool is_reached() const { return hit && (condition || type != "sometimes"); }
};

struct AssertionLine {
  std::optional<Assertion> assertion;  ///< none: it is damaged, or another message of the SDK
  bool is_damaged = false;
};
/// Long texts are cut.
[[nodiscard]] AssertionLine read_assertion(std::string_view line);

/// The record for a damaged line. It may hide a broken assertion, so it counts as unread, unless it breaks
/// off at the end of its file as after a kill.
[[nodiscard]] std::string damage_record(std::string_view line, bool has_newline);

/// In the SDKs' format.
[[nodiscard]] std::string print_assertion(const Assertion& assertion);

}  // namespace ordeal::supervisor
