#include "checkers/formats/jsonl_lines.h"

#include <fmt/format.h>

#include "checkers/formats/jsonl.h"

namespace ordeal {
namespace {

/// Whether the line ends before the object that it begins, as when the writer was killed.
bool is_cut_off(std::string_view line) {
  if (!line.starts_with('{')) return false;
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (quoted && c == '\\') {
      ++i;
    } else if (c == '"') {
      quoted = !quoted;
    } else if (!quoted && (c == '{' || c == '[')) {
      ++depth;
    } else if (!quoted && (c == '}' || c == ']') && --depth == 0) {
      return false;
    }
  }
  return true;
}

}  // namespace

Status JsonlLines::take_line(std::string_view line, const std::function<Status(std::string_view)>& take) {
  ++count_;
  // Editors and scripts leave blank lines; the index shows whether an operation is missing.
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return {};
  const Status status = take(line);
  if (status.ok()) return {};
  failed_ = true;
  return Error{status.error().code, fmt::format("line {}: {}", count_, status.error().message)};
}

Status JsonlLines::feed(std::string_view bytes, const std::function<Status(std::string_view)>& take) {
  while (!failed_ && !bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    const std::string_view piece = bytes.substr(0, end);
    if (partial_.size() + piece.size() > kJsonlLineSizeMax) {
      failed_ = true;
      return invalid_argument(fmt::format("line {}: longer than {} bytes; expected one operation", count_ + 1,
                                          kJsonlLineSizeMax));
    }
    if (end == std::string_view::npos) {
      partial_ += piece;
      break;
    }
    bytes.remove_prefix(end + 1);
    if (!partial_.empty()) partial_ += piece;
    const Status taken = take_line(partial_.empty() ? piece : std::string_view(partial_), take);
    partial_.clear();
    if (!taken.ok()) return taken;
  }
  return {};
}

Status JsonlLines::finish(const std::function<Status(std::string_view)>& take,
                          std::vector<std::string>& notes) {
  if (partial_.empty() || failed_) return {};
  if (!is_cut_off(partial_)) return take_line(partial_, take);
  notes.push_back(fmt::format(
      "dropped line {} because it does not end with a newline. The writer may have been killed", count_ + 1));
  return {};
}

}  // namespace ordeal
