#include "controller/systems/commands/tables.h"

#include "controller/systems/commands/command_shell.h"

#include <algorithm>
#include <charconv>

namespace ordeal::commands {
namespace {

std::string decode_field(std::string_view hex) {
  std::string bytes;
  for (std::size_t i = 0; i < hex.size(); i += 2) {
    unsigned byte = 0;
    const std::string_view digits = hex.substr(i, 2);
    // MySQL prints the word NULL.
    if (std::from_chars(digits.begin(), digits.end(), byte, 16).ptr != digits.end()) return std::string(hex);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

}  // namespace

const Column* Table::key() const {
  const auto column = std::ranges::find(columns, "key", &Column::kind);
  return column == columns.end() ? nullptr : &*column;
}

std::optional<std::int64_t> integer_in(const std::string& text) {
  std::int64_t number = 0;
  const std::from_chars_result read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

std::vector<Fields> parse_rows(std::string_view output) {
  std::vector<Fields> rows;
  for (bool begins_row = true; !output.empty();) {
    const std::size_t end = std::min(output.find_first_of("\t\n"), output.size() - 1);
    (begins_row ? rows.emplace_back() : rows.back()).push_back(decode_field(output.substr(0, end)));
    begins_row = output[end] == '\n';
    output.remove_prefix(end + 1);
  }
  return rows;
}

std::set<std::int64_t> marks_in(std::string_view text, std::string_view prefix) {
  std::set<std::int64_t> numbers;
  find_marks(text, prefix, [&](std::int64_t number) { numbers.insert(number); });
  return numbers;
}

}  // namespace ordeal::commands
