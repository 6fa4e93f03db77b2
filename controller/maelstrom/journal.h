#pragma once
// Reads members of the lines that the host writes. A journal may have 128 MiB, so they are not parsed.

#include <charconv>
#include <cstdint>
#include <string_view>

namespace ordeal::maelstrom {

/// The host prints its own members first, so the first match is never inside a node's text.
inline std::string_view after(std::string_view line, std::string_view label) {
  const std::size_t at = line.find(label);
  return at == std::string_view::npos ? std::string_view() : line.substr(at + label.size());
}

inline std::string_view word_after(std::string_view line, std::string_view label) {
  const std::string_view rest = after(line, label);
  return rest.substr(0, rest.find('"'));
}

inline std::int64_t number_after(std::string_view line, std::string_view label) {
  const std::string_view rest = after(line, label);
  std::int64_t number = 0;
  std::from_chars(rest.data(), rest.data() + rest.size(), number);
  return number;
}

inline bool is_client_name(std::string_view name) {
  return name.starts_with('c') && name.find_first_not_of("0123456789", 1) == std::string_view::npos;
}

}  // namespace ordeal::maelstrom
