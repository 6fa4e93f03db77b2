#include "checkers/formats/jsonl_table.h"

#include "checkers/formats/json_event.h"
#include "checkers/formats/jsonl.h"
#include "checkers/micro_op.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kLinesMeasured = 4096;  ///< before memory for the rest is reserved
/// For one call of add_plain_lines, which knows neither of reserving nor of the limit for a line.
constexpr std::size_t kPlainBytesMax = std::size_t{1} << 16;

}  // namespace

Status JsonlTableReader::feed(std::string_view bytes) {
  while (!bytes.empty()) {
    if (lines_.awaits_line()) bytes.remove_prefix(read_plain_lines(bytes.substr(0, kPlainBytesMax)));
    // The next line is incomplete, blank or not plain.
    const std::size_t end = bytes.find('\n');
    const std::string_view next = bytes.substr(0, end == std::string_view::npos ? end : end + 1);
    bytes.remove_prefix(next.size());
    Status fed = lines_.feed(next, [this](std::string_view line) { return read_line(line); });
    if (!fed.ok()) return fed;
    if (lines_.count() >= kLinesMeasured) reserve();
  }
  return {};
}

std::size_t JsonlTableReader::read_plain_lines(std::string_view bytes) {
  const std::size_t first = parsed_.table.size();
  const std::size_t taken = add_plain_lines(bytes, next_index_, parsed_.table);
  bytes_read_ += taken;
  lines_.skip(parsed_.table.size() - first);
  if (std::cmp_equal(next_index_, first)) {  // No index was left out, so there is no number to keep.
    next_index_ = static_cast<std::int64_t>(parsed_.table.size());
  } else {
    for (std::size_t position = first; position < parsed_.table.size(); ++position) count_event(position);
  }
  return taken;
}

Status JsonlTableReader::read_line(std::string_view line) {
  bytes_read_ += line.size() + 1;
  if (!add_plain_event(line, next_index_, parsed_.table)) {
    if (Status read = read_long_way(line); !read.ok()) return read;
  }
  count_event(parsed_.table.size() - 1);
  return {};
}

void JsonlTableReader::count_event(std::size_t position) {
  const auto index = static_cast<std::uint64_t>(next_index_);
  if (index != position) parsed_.table.set_number(position, index);
  if (next_index_ < INT64_MAX) ++next_index_;
}

Status JsonlTableReader::read_long_way(std::string_view line) {
  Result<Op> op = parse_jsonl_op(line);
  if (!op.ok()) return op.error();
  if (op->index < next_index_ || (op->index > next_index_ && !gaps_allowed_)) {
    return invalid_argument(fmt::format("operation {}: its index is {}, expected {}{}", parsed_.table.size(),
                                        op->index, next_index_, gaps_allowed_ ? kIndexAdvice : ""));
  }
  next_index_ = std::exchange(op->index, static_cast<std::int64_t>(parsed_.table.size()));
  if (complete_reads(*op) && !std::exchange(had_short_reads_, true))
    parsed_.notes.emplace_back(kShortReadsNote);
  return parsed_.table.add(*op);
}

// Columns that grow by doubling would take up to twice the memory.
void JsonlTableReader::reserve() {
  const std::size_t expected = std::exchange(bytes_expected_, 0);  // so that this happens once
  if (expected <= bytes_read_ || parsed_.table.empty()) return;
  const std::size_t events = expected / (bytes_read_ / parsed_.table.size());
  parsed_.table.reserve(events + events / 32);
}

Result<ParsedTable> JsonlTableReader::finish() && {
  const Status last = lines_.finish([this](std::string_view line) { return read_line(line); }, parsed_.notes);
  if (!last.ok()) return last.error();
  return std::move(parsed_);
}

Result<ParsedTable> parse_jsonl_table(std::string_view text) {
  JsonlTableReader reader(text.size());
  if (Status status = reader.feed(text); !status.ok()) return status.error();
  return std::move(reader).finish();
}

}  // namespace ordeal
