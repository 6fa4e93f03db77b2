#include "common/user_text.h"

#include "common/byte_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <utility>

namespace ordeal {
namespace {

/// Characters that printable() leaves alone, but that break a line or look like a space or like nothing.
constexpr std::array<std::pair<std::string_view, std::string_view>, 9> kUnseen = {{
    {"\n", "\\n"},
    {"\t", "\\t"},
    {"\xc2\xa0", "\\u00a0"},
    {"\xe2\x80\x8b", "\\u200b"},
    {"\xe2\x80\xa8", "\\u2028"},
    {"\xe2\x80\xa9", "\\u2029"},
    {"\xe2\x80\xaf", "\\u202f"},
    {"\xe3\x80\x80", "\\u3000"},
    {"\xef\xbb\xbf", "\\ufeff"},
}};

constexpr std::size_t kNameBytesMax = 100;

/// Letter case, and a dash in place of an underscore, count as no difference.
std::string folded_name(std::string_view name) {
  std::string folded(name);
  for (char& c : folded) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c == '_' ? '-' : c;
  return folded;
}

/// The number of insertions, deletions, substitutions and swaps of neighbours that turn `a` into `b`.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> older(b.size() + 1);
  std::vector<std::size_t> last(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    older.swap(last);
    last.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (a[i - 1] == b[j - 1] ? 0U : 1U)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        row[j] = std::min(row[j], older[j - 2] + 1);
    }
  }
  return row.back();
}

struct WideEncoding {
  std::size_t width = 1;  ///< of a code unit, in bytes
  bool big_endian = false;
};

/// YAML 1.2, section 5.2. Without a byte order mark, the first two characters must be ASCII.
WideEncoding wide_encoding(std::string_view bytes) {
  using namespace std::string_view_literals;
  if (bytes.starts_with("\xff\xfe\0\0"sv)) return {4, false};
  if (bytes.starts_with("\0\0\xfe\xff"sv)) return {4, true};
  if (bytes.starts_with("\xff\xfe")) return {2, false};
  if (bytes.starts_with("\xfe\xff")) return {2, true};
  std::string shape;
  for (const char c : bytes.substr(0, 8)) shape += c == 0 ? '0' : c >= '\t' && c <= '~' ? 'a' : '?';
  if (shape == "a000a000") return {4, false};
  if (shape == "000a000a") return {4, true};
  if (shape.starts_with("a0a0")) return {2, false};
  if (shape.starts_with("0a0a")) return {2, true};
  return {};
}

void append_code_point(std::uint32_t code, std::string& out) {
  const int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  constexpr std::array<std::uint32_t, 4> kLead = {0, 0xC0, 0xE0, 0xF0};
  out.push_back(static_cast<char>(kLead[following] | code >> (6 * following)));
  for (int i = following - 1; i >= 0; --i) out.push_back(static_cast<char>(0x80 | (code >> (6 * i) & 0x3F)));
}

}  // namespace

std::string ascii_lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower;
}

std::string terminal_text(std::string_view text, std::size_t bytes_max) {
  std::string out;
  std::size_t at = 0;
  while (at < text.size()) {
    const std::string_view one = text.substr(at, std::max<std::size_t>(utf8_sequence(text.substr(at)), 1));
    if (at + one.size() > bytes_max) return fmt::format("{}... ({} bytes)", out, text.size());
    const auto* unseen =
        std::find_if(kUnseen.begin(), kUnseen.end(), [&](const auto& pair) { return pair.first == one; });
    out += unseen == kUnseen.end() ? printable(one) : std::string(unseen->second);
    at += one.size();
  }
  return out;
}

std::optional<std::string_view> nearest_name(std::string_view word,
                                             const std::vector<std::string_view>& names) {
  if (word.empty() || word.size() > kNameBytesMax) return std::nullopt;
  const std::string typed = folded_name(word);
  const std::size_t edits_max = std::min<std::size_t>(typed.size() / 3, 3);
  std::optional<std::string_view> best;
  std::size_t best_cost = edits_max + 2;
  for (const std::string_view name : names) {
    if (name.size() > kNameBytesMax) continue;
    const std::string known = folded_name(name);
    std::size_t cost = edit_distance(typed, known);
    // An abbreviation or a longer form, such as "partitions" for "partition", comes after every misspelling.
    const bool shares_start =
        std::min(typed.size(), known.size()) >= 4 && (known.starts_with(typed) || typed.starts_with(known));
    if (cost > edits_max) cost = edits_max + (shares_start ? 1 : 2);
    if (cost < best_cost) {
      best = name;
      best_cost = cost;
    }
  }
  return best;
}

std::string did_you_mean(std::string_view word, const std::vector<std::string_view>& names) {
  const std::optional<std::string_view> name = nearest_name(word, names);
  return name && *name != word ? fmt::format(". Did you mean '{}'?", terminal_text(*name)) : "";
}

bool is_wide_text(std::string_view bytes) {
  return wide_encoding(bytes).width > 1;
}

std::optional<std::string> to_utf8(std::string_view bytes) {
  const WideEncoding encoding = wide_encoding(bytes);
  if (encoding.width == 1) return std::string(bytes.substr(bytes.starts_with("\xef\xbb\xbf") ? 3 : 0));
  if (bytes.size() % encoding.width != 0) return std::nullopt;
  std::size_t at = 0;
  const auto next_unit = [&] {
    std::uint32_t unit = 0;
    for (std::size_t i = 0; i < encoding.width; ++i) {
      const char byte = bytes[at + (encoding.big_endian ? i : encoding.width - 1 - i)];
      unit = unit << 8 | static_cast<unsigned char>(byte);
    }
    at += encoding.width;
    return unit;
  };
  std::string out;
  out.reserve(bytes.size() / encoding.width);
  while (at < bytes.size()) {
    std::uint32_t code = next_unit();
    if (encoding.width == 2 && code >= 0xD800 && code < 0xDC00 && at < bytes.size()) {
      const std::uint32_t low = next_unit();
      if (low < 0xDC00 || low > 0xDFFF) return std::nullopt;
      code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
    }
    if ((code >= 0xD800 && code <= 0xDFFF) || code > 0x10FFFF) return std::nullopt;
    if (code != 0xFEFF || at > encoding.width) append_code_point(code, out);
  }
  return out;
}

std::string plural(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

}  // namespace ordeal
