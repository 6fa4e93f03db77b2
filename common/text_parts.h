#pragma once
// Takes plain text apart into pieces and numbers.

#include <algorithm>
#include <charconv>
#include <optional>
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

}  // namespace ordeal
