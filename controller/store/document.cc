#include "controller/store/document.h"

#include "checkers/formats/json_text.h"
#include "controller/store/run_info.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {

std::string print_document(Value::Map members) {
  members["format"] = kFormatVersion;
  std::string out = "{";
  for (const auto& [name, value] : members) {
    out += out.size() == 1 ? "\n " : ",\n ";
    append_json_string(out, name);
    out += ": ";
    append_json(out, value);
  }
  return out + "\n}\n";
}

Result<Value::Map> parse_document(std::string_view text, std::string_view what) {
  // A value of two bytes takes dozens in memory, so a limit on the file's size is not enough.
  constexpr std::ptrdiff_t kValuesMax = 3'000'000;
  if (std::ranges::count_if(text, [](char c) { return c == ',' || c == '[' || c == '{'; }) > kValuesMax)
    return Error{ErrorCode::kCorruption,
                 fmt::format("{} is too large, with more than {} values", what, kValuesMax)};
  Result<Value> parsed = parse_json(text);
  if (!parsed.ok() || parsed->as_map() == nullptr) {
    return Error{ErrorCode::kCorruption, fmt::format("{} is not a JSON object{}", what,
                                                     parsed.ok() ? "" : ": " + parsed.error().message)};
  }
  const auto format = JsonFields::member<std::int64_t>(*parsed->as_map(), "format");
  if (format == kFormatVersion) return std::move(*parsed->as_map());
  return Error{ErrorCode::kCorruption,
               fmt::format("{} has format {}, but this version of Ordeal reads format {}", what, format,
                           kFormatVersion)};
}

}  // namespace ordeal::report
