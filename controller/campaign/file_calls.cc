#include "controller/campaign/file_calls.h"

#include "checkers/formats/json_text.h"
#include "common/json_fields.h"
#include "controller/store/store.h"
#include "os/files.h"

#include <sstream>

namespace ordeal::env {

static void json_fields(JsonFields& json, FileCallCount& calls) {
  json.field("at", calls.at);
  json.field("node", calls.node);
  json_fields(json, calls.point);
  json.field("count", calls.count);
}

}  // namespace ordeal::env

namespace ordeal::campaign {

Status write_file_calls(const std::filesystem::path& run, const std::vector<env::FileCallCount>& counts) {
  std::string text;
  for (const env::FileCallCount& calls : counts) text += print_json(JsonFields::write(calls)) + '\n';
  return os::replace_file(run / report::file_names::kFileCalls, text, os::Durable::kNo);
}

Result<std::vector<env::FileCallCount>> read_file_calls(const std::filesystem::path& run) {
  const Result<std::string> text = os::read_file(run / report::file_names::kFileCalls);
  if (!text.ok()) return text.error();
  std::vector<env::FileCallCount> counts;
  std::istringstream lines(*text);
  for (std::string line; std::getline(lines, line);) {
    const Result<Value> read = parse_json(line);
    if (!read.ok()) return read.error();
    if (read->as_map() != nullptr) counts.push_back(*JsonFields::read<env::FileCallCount>(*read->as_map()));
  }
  return counts;
}

}  // namespace ordeal::campaign
