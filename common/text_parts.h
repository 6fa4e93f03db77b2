#pragma once
// Takes plain text apart into pieces and numbers, and replaces pieces.

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// None unless the whole text is one decimal number that the type can hold.
template <class Number>
[[nodiscard]] std::optional<Number> to_number(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

/// The pieces between any of the `separators`, without the empty ones. `Piece` may be a view into `text`.
template <class Piece = std::string_view>
[[nodiscard]] std::vector<Piece> split_at(std::string_view text, std::string_view separators) {
  std::vector<Piece> pieces;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) pieces.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return pieces;
}

/// Requires: `old` is not empty.
[[nodiscard]] inline std::string replace_all(std::string text, std::string_view old,
                                             std::string_view replacement) {
  for (std::size_t at = 0; (at = text.find(old, at)) != std::string::npos; at += replacement.size())
    text.replace(at, old.size(), replacement);
  return text;
}

/// Without spaces, tabs and carriage returns at either end.
[[nodiscard]] inline std::string_view without_blanks(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" \t\r");
  return first == std::string_view::npos ? ""
                                         : line.substr(first, line.find_last_not_of(" \t\r") + 1 - first);
}

}  // namespace ordeal
