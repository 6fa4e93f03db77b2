#include "controller/guesses/guesses.h"

#include "common/text_parts.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <vector>

namespace ordeal::guesses {
namespace {

constexpr std::string_view kDecimalDigits = "0123456789";
constexpr std::string_view kHexDigits = "0123456789abcdefABCDEF";

bool has_run(std::string_view text, std::string_view letters, std::size_t length) {
  std::size_t run = 0;
  return std::ranges::any_of(text, [&](char c) {
    run = letters.find(c) == std::string_view::npos ? 0 : run + 1;
    return run >= length;
  });
}

}  // namespace

bool looks_like_time_or_id(std::string_view text) {
  std::string shape(text);
  std::ranges::replace_if(
      shape, [](char c) { return c >= '0' && c <= '9'; }, '0');
  return shape.find("0000-00-00") != std::string::npos || shape.find("0:00:00") != std::string::npos ||
         has_run(text, kDecimalDigits, 9) || has_run(text, kHexDigits, 12);
}

bool is_named_like_id(std::string_view name) {
  static constexpr auto kWords = std::to_array<std::string_view>(
      {"at", "date", "digest", "guid", "hash", "id", "ids", "key", "passwd", "password", "salt", "secret",
       "time", "timestamp", "token", "ts", "unix", "uuid"});
  const auto is_lower = [&](std::size_t at) {
    return std::islower(static_cast<unsigned char>(name[at])) != 0;
  };
  std::size_t start = name.size();
  while (start > 0 && std::isalpha(static_cast<unsigned char>(name[start - 1])) != 0) {
    --start;
    if (start > 0 && !is_lower(start) && is_lower(start - 1)) break;
  }
  return std::ranges::count(kWords, ascii_lower(name.substr(start))) > 0;
}

bool is_id_of_member(std::string_view name) {
  return name.find_first_not_of(kDecimalDigits) == std::string::npos || has_run(name, kDecimalDigits, 4) ||
         has_run(name, kHexDigits, 12);
}

bool may_be_time_or_id(double number) {
  // Unix times in seconds lie between the first two. Finer times, and dates in digits, are above the last.
  constexpr double kEarliest = 1.5e9;
  constexpr double kLatest = 4.3e9;
  constexpr double kAmountMax = 1e11;
  return !(std::abs(number) < kAmountMax && (number < kEarliest || number > kLatest));
}

std::string pattern_of(std::string_view key) {
  constexpr std::size_t kWordBytesMax = 20;
  constexpr std::size_t kHexIdBytesMin = 8;
  std::string pattern;
  bool is_in_id = false;  // An id such as a UUID goes on until the next colon.
  while (!key.empty()) {
    const std::string_view word = key.substr(0, key.find_first_of(":-_./ {}"));
    const bool is_version = word.size() == 2 && word.front() == 'v';
    const bool is_id = (word.find_first_of(kDecimalDigits) != std::string_view::npos && !is_version) ||
                       word.size() > kWordBytesMax || has_run(word, kHexDigits, kHexIdBytesMin);
    if (!is_in_id) pattern += is_id ? "*" : word;
    const std::string_view separator = key.substr(word.size(), 1);
    is_in_id = (is_in_id || is_id) && separator != ":";
    if (!is_in_id) pattern += separator;
    key.remove_prefix(word.size() + separator.size());
  }
  return pattern;
}

bool says_starting(const std::string& page) {
  constexpr std::size_t kWordsMax = 40;
  const std::string lower = ascii_lower(page);
  if (lower.find(R"("starting":)") != std::string::npos) return false;  // It only names a member of JSON.
  std::string shown;
  for (std::size_t at = 0; at < lower.size(); ++at) {
    const std::string_view rest = std::string_view(lower).substr(at);
    const char* end = rest.starts_with("<script")  ? "</script"
                      : rest.starts_with("<style") ? "</style"
                                                   : nullptr;
    if (end != nullptr) at = lower.find(end, at);
    if (rest.starts_with('<')) at = lower.find('>', at);
    if (at == std::string::npos) break;
    shown += std::isalpha(static_cast<unsigned char>(lower[at])) != 0 ? lower[at] : ' ';
  }
  const std::vector<std::string_view> words = split_at(shown, " ");
  const std::string text = fmt::format(" {} ", fmt::join(words, " "));
  const auto has = [&](const char* phrase) {
    return text.find(fmt::format(" {} ", phrase)) != std::string::npos;
  };
  return words.size() <= 3
             ? has("starting")
             : words.size() <= kWordsMax &&
                   std::ranges::any_of(std::array{"is starting", "still starting", "starting up",
                                                  "is booting", "warming up", "is initializing"},
                                       has);
}

}  // namespace ordeal::guesses
