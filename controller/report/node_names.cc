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
  // A name in quotes is a node's own text, such as a "dest" that does not exist. HTML has entities for them.
  const auto opens_quote = [](std::string_view before) {
    return before.ends_with('"') || before.ends_with('\'') || before.ends_with("&quot;") ||
           before.ends_with("&#39;");
  };
  std::string out;
  while (!text.empty()) {
    const auto size = static_cast<std::size_t>(std::ranges::find_if_not(text, in_word) - text.begin());
    const std::string_view word = text.substr(0, std::max<std::size_t>(size, 1));
    const std::uint32_t number = parse_node_name(word).value();
    const bool is_node = number >= 1 && number <= names.size() && !opens_quote(out);
    out += is_node ? std::string_view(names[number - 1]) : word;
    text.remove_prefix(word.size());
  }
  return out;
}

}  // namespace ordeal::report
