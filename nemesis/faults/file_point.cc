#include "nemesis/faults/file_point.h"

#include "common/json_fields.h"

#include <algorithm>
#include <cctype>
#include <cstdint>

namespace ordeal {
namespace {

enum class CharClass : std::uint8_t { kOther, kDigit, kLower, kUpper };

CharClass class_of(char c) {
  if (c >= '0' && c <= '9') return CharClass::kDigit;
  if (c >= 'a' && c <= 'z') return CharClass::kLower;
  return c >= 'A' && c <= 'Z' ? CharClass::kUpper : CharClass::kOther;
}

/// The six characters at the end of its names are too few to change their class often. Each name that is
/// missed becomes a crash point that no node ever reaches again.
bool is_like_mkstemp(std::string_view word) {
  if (word.size() != 6) return false;
  const auto has = [](std::string_view part, CharClass wanted) {
    return std::ranges::find(part, wanted, class_of) != part.end();
  };
  const std::size_t last_letter = word.find_last_not_of("0123456789");
  return (has(word.substr(1), CharClass::kUpper) && has(word, CharClass::kLower)) ||
         has(word.substr(0, last_letter), CharClass::kDigit);
}

/// `currentEpoch` changes its class of characters twice, and a temporary name mostly more often.
bool is_number_or_random(std::string_view word) {
  const bool has_digit = word.find_first_of("0123456789") != std::string_view::npos;
  if (has_digit && word.find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos) return true;
  int changes = 0;
  for (std::size_t i = 1; i < word.size(); ++i) changes += class_of(word[i]) == class_of(word[i - 1]) ? 0 : 1;
  return word.size() >= 6 && changes >= 3;
}

/// One of its groups may have no digit.
bool starts_with_uuid(std::string_view text) {
  constexpr std::string_view kForm = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  return std::ranges::equal(text.substr(0, kForm.size()), kForm, [](char c, char wanted) {
    return wanted == '-' ? c == '-' : std::isxdigit(static_cast<unsigned char>(c)) != 0;
  });
}

}  // namespace

bool fits_pattern(std::string_view wanted, std::string_view seen) {
  std::size_t star = wanted.find('*');
  if (star == std::string_view::npos) return wanted == seen;
  if (!seen.starts_with(wanted.substr(0, star))) return false;
  seen.remove_prefix(star);
  wanted.remove_prefix(star + 1);
  while ((star = wanted.find('*')) != std::string_view::npos) {
    const std::size_t found = seen.find(wanted.substr(0, star));
    if (found == std::string_view::npos) return false;
    seen.remove_prefix(found + star);
    wanted.remove_prefix(star + 1);
  }
  return seen.ends_with(wanted);
}

std::string file_pattern(std::string_view path) {
  std::string pattern;
  const auto add_number = [&] { pattern += pattern.ends_with('#') ? "" : "#"; };
  while (!path.empty()) {
    if (starts_with_uuid(path)) {
      add_number();
      pattern += "-#-#-#-#";
      path.remove_prefix(36);
      continue;
    }
    const auto* const end = std::ranges::find(path, CharClass::kOther, class_of);
    const std::string_view word =
        path.substr(0, std::max<std::size_t>(1, static_cast<std::size_t>(end - path.begin())));
    path.remove_prefix(word.size());
    const bool is_suffix = !pattern.empty() && !pattern.ends_with('/') && path.empty();
    if (is_number_or_random(word) || (is_suffix && is_like_mkstemp(word))) {
      add_number();
      continue;
    }
    for (const char c : word) class_of(c) == CharClass::kDigit ? add_number() : pattern.push_back(c);
  }
  return pattern;
}

bool FilePoint::matches(const FilePoint& seen) const {
  return (call.empty() ? seen.call != "read" : call == seen.call) &&
         (file.empty() || fits_pattern(file_pattern(file), seen.file)) &&
         (follows.empty() || fits_pattern(file_pattern(follows), seen.follows));
}

void json_fields(JsonFields& json, FilePoint& point) {
  json.field("call", point.call);
  json.field("file", point.file);
  json.field("follows", point.follows);
}

}  // namespace ordeal
