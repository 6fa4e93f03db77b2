#include "controller/campaign/file_calls.h"

#include "checkers/formats/json_text.h"
#include "controller/store/document.h"
#include "controller/store/store.h"
#include "os/files.h"

#include <fmt/format.h>

#include <sstream>

namespace ordeal::campaign {

Status write_file_calls(const std::filesystem::path& run, const std::vector<env::FileCallCount>& counts) {
  std::string text;
  for (const auto& [at, node, point, count] : counts) {
    append_json(text, Value::Map{{"at", at.ns()},
                                 {"node", node_name(node)},
                                 {"call", point.call},
                                 {"file", point.file},
                                 {"follows", point.follows},
                                 {"count", static_cast<std::int64_t>(count)}});
    text += '\n';
  }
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
    if (read->as_map() == nullptr) continue;
    const Value::Map& call = *read->as_map();
    const auto text_of = [&](std::string_view name) { return report::text_member(call, name); };
    counts.push_back({Duration(report::int_member(call, "at")),
                      parse_node_name(text_of("node")),
                      {text_of("call"), text_of("file"), text_of("follows")},
                      report::count_member(call, "count")});
  }
  return counts;
}

}  // namespace ordeal::campaign
