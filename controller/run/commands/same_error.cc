#include "controller/run/commands/same_error.h"

#include "common/text_parts.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {

std::string error_pattern(std::string_view error) {
  constexpr std::array<std::string_view, 6> kUnits = {"ms",     "milliseconds", "s",
                                                      "second", "seconds",      "bytes"};
  constexpr std::string_view kDigits = "0123456789";
  const std::vector<std::string_view> words = split_at(error, " :,;()[]{}\"");
  std::string pattern;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view next = i + 1 < words.size() ? words[i + 1].substr(0, words[i + 1].find('.')) : "";
    const bool is_number = words[i].find_first_not_of(kDigits) == std::string_view::npos;
    const bool is_status = words[i].size() == 3 && (words[i][0] == '4' || words[i][0] == '5');
    // A unit shows that the number is an amount, as in "after 404 ms".
    const bool is_code = is_number && (is_status || (i > 0 && words[i - 1] == "code")) &&
                         std::ranges::count(kUnits, next) == 0;
    if (is_code || words[i].find_first_of(kDigits) == std::string_view::npos)
      pattern.append(words[i]).append(" ");
  }
  return pattern;
}

std::optional<int> status_in_error(std::string_view error) {
  const std::string pattern = error_pattern(error);
  std::optional<int> status;
  std::string_view previous;
  for (const std::string_view word : split_at(pattern, " ")) {
    const int number = to_number<int>(word).value_or(0);
    if (std::exchange(previous, word) != "port" && number >= 400 && number < 600) status = number;
  }
  return status;
}

bool has_error_text(std::string_view error) {
  return !error.empty() && (!error.starts_with("ended with ") || error.find(": ") != std::string_view::npos);
}

bool is_same_error(std::string_view a, std::string_view b) {
  return error_pattern(a) == error_pattern(b);
}

}  // namespace ordeal
