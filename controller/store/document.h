#pragma once
// The small JSON documents of a run (run.json, verdict.json, live.json): their frame, and lenient access to
// members.

#include "common/json_fields.h"
#include "common/result.h"
#include "common/value.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::report {

/// One member a line, since people read these files; `format` is added.
[[nodiscard]] std::string print_document(Value::Map members);
/// An object whose `format` is kFormatVersion. `what` names the file in messages. kCorruption otherwise.
[[nodiscard]] Result<Value::Map> parse_document(std::string_view text, std::string_view what);

/// Reads a document that has a list of fields (common/json_fields.h).
template <class Record>
[[nodiscard]] Result<Record> parse_document_as(std::string_view text, std::string_view what) {
  const Result<Value::Map> members = parse_document(text, what);
  return members.ok() ? JsonFields::read<Record>(*members) : members.error();
}

}  // namespace ordeal::report
