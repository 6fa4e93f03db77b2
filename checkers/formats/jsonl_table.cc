#include "checkers/formats/jsonl_table.h"

#include "checkers/formats/json_event.h"
#include "checkers/formats/jsonl.h"
#include "checkers/micro_op.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kLinesMeasured = 4096;  ///< before memory for the rest is reserved

}  // namespace

Status JsonlTableReader::feed(std::string_view bytes) {
  return lines_.feed(bytes, [this](std::string_view line) { return read_line(line); });
}

Status JsonlTableReader::read_line(std::string_view line) {
  bytes_read_ += line.size() + 1;
  if (lines_.count() == kLinesMeasured) reserve();
  const std::size_t position = parsed_.table.size();
  if (!add_plain_event(line, next_index_, parsed_.table)) {
    if (Status read = read_long_way(line); !read.ok()) return read;
  }
  const auto index = static_cast<std::uint64_t>(next_index_);
  if (index != position) parsed_.table.set_number(position, index);
  if (next_index_ < INT64_MAX) ++next_index_;
  return {};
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
  if (bytes_expected_ <= bytes_read_) return;
  const std::size_t line_bytes = bytes_read_ / lines_.count();
  parsed_.table.reserve(bytes_expected_ / line_bytes + bytes_expected_ / line_bytes / 32);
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
