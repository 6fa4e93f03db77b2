#include "controller/campaign/assertion_log.h"

#include "controller/systems/external/log_checker.h"
#include "node/supervisor/assertion.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

namespace ordeal::campaign {
namespace {

constexpr std::size_t kAssertionLineBytesMax = std::size_t{1} << 20U;
constexpr std::size_t kAssertionsMax = 50'000;
constexpr std::size_t kBreachesMax = 1000;

}  // namespace

void AssertionLog::follow(Duration now) {
  std::error_code ignored;  // Ignored: what is gone has no lines.
  for (const auto& entry : std::filesystem::directory_iterator(logs_, ignored)) {
    if (entry.is_directory(ignored)) {
      read_file(entry.path() / supervisor::kAssertionsFile, entry.path().stem(), now);
    } else if (const std::string node = env::node_of_log(entry.path()); !node.empty()) {
      read_file(entry.path(), node, now);
    }
  }
}

void AssertionLog::read_file(const std::filesystem::path& file, const std::string& node, Duration now) {
  std::error_code error;
  std::uint64_t& offset = offsets_[file];
  const std::uint64_t size = std::filesystem::file_size(file, error);
  if (error || size <= offset) return;
  const bool has_only_assertions = file.filename() == supervisor::kAssertionsFile;
  std::ifstream stream(file, std::ios::binary);
  while (stream && offset < size) {
    std::string bytes(std::min<std::uint64_t>(size - offset, kAssertionLineBytesMax), '\0');
    stream.seekg(static_cast<std::streamoff>(offset)).read(bytes.data(), std::ssize(bytes));
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = bytes.find('\n', begin)) != std::string::npos; begin = end + 1) {
      const std::string_view line = std::string_view(bytes).substr(begin, end - begin);
      if (has_only_assertions || supervisor::is_assertion_record(line)) take(line, node, now);
    }
    if (begin == 0 && bytes.size() < kAssertionLineBytesMax) return;  // The rest of the line is to come.
    if (begin == 0 && has_only_assertions) take(bytes, node, now);
    offset += begin == 0 ? bytes.size() : begin;
  }
}

void AssertionLog::take(std::string_view line, const std::string& node, Duration now) {
  if (line.starts_with(supervisor::kUnreadRecord)) {
    seen_.unread.try_emplace(node, line.substr(supervisor::kUnreadRecord.size()));
    return;
  }
  supervisor::AssertionLine read = supervisor::read_assertion(line);
  if (read.is_damaged) seen_.damaged.insert(node);
  if (!read.assertion) return;
  supervisor::Assertion& assertion = *read.assertion;
  // Now, because the masks of a finding's details miss a secret that was cut.
  for (std::string* text : {&assertion.message, &assertion.file, &assertion.details})
    *text = secrets_.mask(*text);
  const std::string place =
      assertion.file.empty() ? "" : fmt::format("{}:{}", assertion.file, assertion.line);
  if (assertion.is_broken() && seen_.breaches.size() < kBreachesMax)
    seen_.breaches.push_back({assertion.message, place, node, assertion.details, now,
                              /*is_unreachable=*/assertion.type != "always"});
  if (seen_.declared.size() == kAssertionsMax && !seen_.declared.contains(assertion.id)) return;
  auto& declared =
      seen_.declared.try_emplace(assertion.id, verdict::AssertionsSeen::Declared{assertion.message, place})
          .first->second;
  declared.is_met = declared.is_met || assertion.is_reached() || !assertion.must_hit;
}

}  // namespace ordeal::campaign
