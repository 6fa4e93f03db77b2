#include "controller/report/node_names.h"

#include "common/ids.h"

#include <algorithm>
#include <cctype>

namespace ordeal::report {

std::string with_node_names(std::string_view text, const std::vector<std::string>& names) {
  if (names.empty()) return std::string(text);
  // The backslash keeps an escape such as \n5 in one piece.
  const auto in_word = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '\\';
  };
  std::string out;
  while (!text.empty()) {
    const auto size = static_cast<std::size_t>(std::ranges::find_if_not(text, in_word) - text.begin());
    const std::string_view word = text.substr(0, std::max<std::size_t>(size, 1));
    const std::uint32_t number = parse_node_name(word).value();
    out += number >= 1 && number <= names.size() ? std::string_view(names[number - 1]) : word;
    text.remove_prefix(word.size());
  }
  return out;
}

}  // namespace ordeal::report
