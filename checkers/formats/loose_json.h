#pragma once
// Histories in JSON as scripts and loggers write them: with names for processes and nodes, with times in
// seconds or in ISO 8601, indented over several lines, or counted from 1. Names only tell things apart and
// times only order them, so no verdict depends on these spellings (docs/formats/history.md).

#include "checkers/formats/parsed_history.h"
#include "common/result.h"
#include "common/value.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// Rewrites the `process` and `time` of each operation of one file into whole numbers. A member that it does
/// not understand stays as it is, for the format's own reader to refuse.
class LooseMembers {
 public:
  /// `text` is the whole file: one time with a fraction decides the unit of all the others.
  explicit LooseMembers(std::string_view text);

  /// In the order of the file. The error says which time does not fit.
  [[nodiscard]] Status rewrite(Value::Map& members);
  /// Says what was rewritten.
  void add_notes(std::vector<std::string>& notes) const;

 private:
  void rewrite_process(Value& process, bool ends);
  [[nodiscard]] Status rewrite_time(Value& time);

  std::int64_t time_unit_ns_ = 1;
  std::optional<bool> dated_;  ///< whether the first time was in ISO 8601
  std::optional<bool> named_;  ///< whether the first client had a name
  std::map<Value, std::int64_t> processes_;
  std::int64_t next_process_ = 0;
  std::string first_names_;  ///< for the note
};

/// Whether the first operations of a text in our own format have a spelling that only parse_loose_jsonl
/// takes.
[[nodiscard]] bool is_loose_jsonl(std::string_view head);

/// Our own format with those spellings. The error names the line.
[[nodiscard]] Result<ParsedHistory> parse_loose_jsonl(std::string_view text);

}  // namespace ordeal
