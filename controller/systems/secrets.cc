#include "controller/systems/secrets.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/check.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstring>
#include <sstream>
#include <utility>

namespace ordeal::env {
namespace {

/// A shorter line, or the base64 of a shorter value, could occur by chance.
constexpr std::size_t kSecretLineMin = 8;
constexpr std::size_t kSecretPartMax = 1024;
/// A text of this length may have been cut without a mark.
constexpr std::size_t kMaybeCutBytes = 200;
constexpr std::array<std::string_view, 2> kEllipses = {"...", "\xe2\x80\xa6"};
constexpr std::array<std::string_view, 3> kProtocolWords = {"mismatch", "unsupported", "append"};

/// A found value that is shorter would make a log unreadable, unless it mixes letters and digits.
constexpr std::size_t kFoundBytesMin = 8;
constexpr std::size_t kWordBytesMax = 15;

/// Requires: `text` has Secrets::kBytesMin bytes.
std::size_t hash_of_start(std::string_view text) {
  std::uint32_t start = 0;
  std::memcpy(&start, text.data(), sizeof start);
  return (start * 2654435761U) >> 16U;
}

bool begins_any(std::string_view start, const std::set<std::string, std::less<>>& texts) {
  const auto next = texts.lower_bound(start);
  return next != texts.end() && next->starts_with(start);
}

/// `mask_of` gets each part that is replaced.
template <class Spans, class MaskOf>
std::string with_masks(std::string_view text, Spans spans, MaskOf mask_of) {
  std::sort(spans.begin(), spans.end());
  std::string masked;
  std::size_t done = 0;
  for (auto span = spans.begin(); span != spans.end();) {
    auto [begin, end] = *span;
    for (; span != spans.end() && span->first < end; ++span) end = std::max(end, span->second);
    masked.append(text.substr(done, begin - done)).append(mask_of(text.substr(begin, end - begin)));
    done = end;
  }
  return masked.append(text.substr(done));
}

std::string_view plain_mask(std::string_view /*value*/) {
  return Secrets::kMask;
}

std::string setting_line(const std::string& name, const std::string& value) {
  return name + ": " + print_json(value);
}

/// With \uXXXX for all that is not ASCII, as Python prints JSON. Requires: `json` is UTF-8.
std::string ascii_json(std::string_view json) {
  std::string ascii;
  while (!json.empty()) {
    const std::size_t size = utf8_sequence(json);
    std::uint32_t code = static_cast<unsigned char>(json[0]) & (0xFFU >> size);
    for (std::size_t i = 1; i < size; ++i) code = code << 6 | (static_cast<unsigned char>(json[i]) & 0x3FU);
    if (size == 1) {
      ascii += json[0];
    } else if (code < 0x10000) {
      ascii += fmt::format("\\u{:04x}", code);
    } else {
      ascii += fmt::format("\\u{:04x}\\u{:04x}", 0xD7C0 + (code >> 10), 0xDC00 + (code & 0x3FF));
    }
    json.remove_prefix(size);
  }
  return ascii;
}

/// As Go prints JSON, which is safe to embed in HTML.
std::string html_safe_json(std::string json) {
  for (const char c : {'<', '>', '&'})
    json = replace_all(json, std::string(1, c), fmt::format("\\u{:04x}", int{c}));
  return json;
}

/// The characters that the value alone decides when it starts `offset` bytes into a group of three, as a
/// password does in the header of HTTP's basic authentication.
std::string inner_base64(const std::string& value, std::size_t offset) {
  const std::size_t begin = (offset * 8 + 5) / 6;
  return to_base64(std::string(offset, ' ') + value).substr(begin, (offset + value.size()) * 8 / 6 - begin);
}

bool is_protocol_word(std::string_view text) {
  return std::find(kProtocolWords.begin(), kProtocolWords.end(), text) != kProtocolWords.end();
}

}  // namespace

Secrets::Secrets(std::set<std::string> public_words)
    : finds_credentials_(true), public_(std::move(public_words)) {
  public_.insert({"password", "postgres", "database", "localhost", "127.0.0.1"});
}

const Secrets& Secrets::by_form() {
  static const Secrets secrets{std::set<std::string>()};
  return secrets;
}

void Secrets::add(std::string option, const std::string& value) {
  options_.push_back(option);
  add_variable(std::move(option), value);
}

void Secrets::add_variable(std::string name, const std::string& value) {
  ORDEAL_CHECK(value.size() >= kBytesMin);
  ORDEAL_CHECK(value.size() <= kBytesMax);
  values_[std::move(name)] = value;
  add_spellings(value);
}

void Secrets::learn(std::string_view value) {
  const std::string text(value);
  if (text.empty() || text.size() > kBytesMax || allowed_.contains(text) || !found_.insert(text).second ||
      public_.contains(text))
    return;
  const auto is_all = [&](int (*is_wanted)(int)) {
    return std::ranges::all_of(text, [&](char c) { return is_wanted(static_cast<unsigned char>(c)) != 0; });
  };
  const std::size_t digit = text.find_first_of("0123456789");
  if ((is_all(std::isalpha) || is_all(std::isdigit)) && text.size() <= kWordBytesMax &&
      !looks_generated(text)) {
    if (text.size() >= kFoundBytesMin) words_.insert(text);
  } else if (text.size() >= kFoundBytesMin ||
             (text.size() >= kFoundBytesMin - 2 &&
              text.find_first_not_of("-.0123456789", digit) != std::string::npos)) {
    add_spellings(text);
  }
}

void Secrets::learn_from(std::string_view text, Syntax syntax) {
  for (const auto& [value, may_be_prose] : find_credentials(text, syntax)) {
    if (may_be_prose && syntax == Syntax::kOutput) continue;
    learn(value);
    // The program gets it without the escapes of a URL, of JSON or of Compose.
    learn(decode_percent(value).value_or(""));
    learn(replace_all(std::string(value), "$$", "$"));
    if (const Result<Value> plain = parse_json(fmt::format("\"{}\"", value)); plain.ok())
      learn(*plain->as_string());
  }
  // A password may be the name of its user or its database too, which every other line of a log has.
  for (const auto& [name, value] : find_named_values(text)) {
    const std::string lower = ascii_lower(name);
    if (lower.ends_with("user") || lower.ends_with("username") || lower.ends_with("db") ||
        lower.ends_with("database"))
      public_.emplace(value.size() <= kWordBytesMax && !looks_random(value) ? value : "");
  }
  std::erase_if(words_, [&](const std::string& word) { return public_.contains(word); });
}

void Secrets::learn_setting(const std::string& name, const std::string& value) {
  learn_from(setting_line(name, value), Syntax::kSettings);
  learn_from(value, Syntax::kSettings);
}

Secrets Secrets::declared() const {
  Secrets only;
  for (const auto& [name, value] : values_) only.add_variable(name, value);
  return only;
}

void Secrets::add_spellings(const std::string& value) {
  std::string json;
  append_json_string(json, value);
  json = json.substr(1, json.size() - 2);
  const std::string base64 = to_base64(value);
  std::vector<std::string> all = {value,
                                  json,
                                  ascii_json(json),
                                  os::percent_encode(value),
                                  os::percent_encode(value, os::Slash::kKeep),
                                  printable(value),
                                  terminal_text(value, kBytesMax),
                                  base64.substr(0, base64.find('='))};
  all.push_back(html_safe_json(json));
  // Within single quotes: as Ordeal hands it to a shell, and as `set -x`, Python and SQL print it.
  for (const char* apostrophe : {R"('\'')", R"('"'"')", R"(\')", "''"})
    all.push_back(replace_all(value, "'", apostrophe));
  for (std::size_t offset = 0; offset < 3 && value.size() >= kSecretLineMin; ++offset)
    all.push_back(inner_base64(value, offset));
  std::istringstream lines(value);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (line.size() >= kSecretLineMin && !line.starts_with("-----")) all.push_back(line);
  }
  for (std::string& spelling : all) {
    starts_.set(hash_of_start(spelling));
    reversed_.emplace(spelling.rbegin(), spelling.rend());
    spellings_.insert(std::move(spelling));
  }
}

void Secrets::find_spellings(std::string_view text, Spans& spans) const {
  for (std::size_t at = 0; at + kBytesMin <= text.size() && !spellings_.empty(); ++at) {
    const std::string_view start(text.data() + at, kBytesMin);
    if (!starts_[hash_of_start(start)]) continue;
    for (auto secret = spellings_.lower_bound(start);
         secret != spellings_.end() && secret->starts_with(start); ++secret) {
      if (text.substr(at).starts_with(*secret)) spans.emplace_back(at, at + secret->size());
    }
  }
}

void Secrets::find_words(std::string_view text, Spans& spans) const {
  const auto goes_on = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (const std::string& word : words_) {
    for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
      if (!goes_on(at - 1) && !goes_on(at + word.size())) spans.emplace_back(at, at + word.size());
    }
  }
}

/// The start of a secret just before `from`, and its end just after `to`.
void Secrets::find_cut(std::string_view text, std::size_t from, std::size_t to, Spans& spans) const {
  // Each line of a secret is a spelling too.
  std::string_view before =
      text.substr(from - std::min(from, kSecretPartMax), std::min(from, kSecretPartMax));
  for (before.remove_prefix(before.rfind('\n') + 1); before.size() >= kBytesMin; before.remove_prefix(1)) {
    if (starts_[hash_of_start(before)] && begins_any(before, spellings_))
      spans.emplace_back(from - before.size(), from);
  }
  const std::string_view after = text.substr(to, kSecretPartMax);
  const std::string_view line = after.substr(0, after.find('\n'));
  const std::string backwards(line.rbegin(), line.rend());
  for (std::string_view end = backwards; end.size() >= kBytesMin; end.remove_prefix(1)) {
    if (begins_any(end, reversed_)) spans.emplace_back(to, to + end.size());
  }
}

void Secrets::find_in_place(std::string_view text, Syntax syntax, Spans& spans) const {
  if (!finds_credentials_) return;
  for (const auto& [value, may_be_prose] : find_credentials(text, syntax)) {
    const auto at = static_cast<std::size_t>(value.data() - text.data());
    if (!allowed_.contains(value) && (syntax != Syntax::kOutput || !may_be_prose || found_.contains(value)))
      spans.emplace_back(at, at + value.size());
  }
}

std::string Secrets::mask_whole(std::string_view text) const {
  Spans spans;
  find_spellings(text, spans);
  return with_masks(text, std::move(spans), plain_mask);
}

std::string Secrets::mask(std::string_view text) const {
  Spans spans;
  find_spellings(text, spans);
  find_words(text, spans);
  find_in_place(text, Syntax::kOutput, spans);
  if (spellings_.empty()) return with_masks(text, std::move(spans), plain_mask);
  if (text.size() >= kMaybeCutBytes) find_cut(text, text.size(), text.size(), spans);
  for (const std::string_view mark : kEllipses) {
    for (std::size_t at = text.find(mark); at != std::string_view::npos; at = text.find(mark, at + 1))
      find_cut(text, at, at + mark.size(), spans);
  }
  return with_masks(text, std::move(spans), plain_mask);
}

std::string Secrets::mask_file(std::string_view text, std::optional<Syntax> syntax) const {
  Spans spans;
  find_spellings(text, spans);
  find_words(text, spans);
  if (syntax) find_in_place(text, *syntax, spans);
  return with_masks(text, std::move(spans), [](std::string_view /*value*/) { return kRedacted; });
}

std::string Secrets::mask_setting(const std::string& name, const std::string& value) const {
  const std::string line = setting_line(name, value);
  return mask_file(line, Syntax::kSettings) == line ? value : std::string(kRedacted);
}

void Secrets::mask(Op& op) const {
  if (!can_mask()) return;
  if (!op.error.empty() && !is_protocol_word(op.error)) op.error = mask(op.error);
  mask_texts(op.key);
  mask_texts(op.value);
  for (auto& [name, member] : op.extra) mask_texts(member);
}

std::string Secrets::mask_datum(std::string_view text, bool is_credential) const {
  Spans spans;
  if (is_credential) spans.emplace_back(0, text.size());
  find_spellings(text, spans);
  // A sentence, such as the last words of a node, is not a word of the history.
  if (text.find(' ') != std::string_view::npos) find_words(text, spans);
  if (text.size() >= kFoundBytesMin) find_in_place(text, Syntax::kOutput, spans);
  return with_masks(text, std::move(spans), [&](std::string_view value) {
    const std::size_t number = numbers_.try_emplace(std::string(value), numbers_.size() + 1).first->second;
    return number == 1 ? std::string(kMask) : fmt::format("{}({})", kMask, number);
  });
}

void Secrets::mask_texts(Value& value) const {
  if (Value::List* list = value.as_list()) {
    for (Value& item : *list) mask_texts(item);
  } else if (Value::Map* map = value.as_map()) {
    Value::Map masked;
    for (auto& [name, member] : *map) {
      const std::string* text = member.as_string();
      if (finds_credentials_ && text != nullptr && looks_random(*text) && names_credential(name) &&
          !find_credentials(setting_line(name, *text), Syntax::kOutput).empty()) {
        member = mask_datum(*text, /*is_credential=*/true);
      } else {
        mask_texts(member);
      }
      masked.emplace(mask_datum(name, /*is_credential=*/false), std::move(member));
    }
    *map = std::move(masked);
  } else if (const std::string* text = value.as_string()) {
    const bool is_number = text->find_first_not_of("-.0123456789") == std::string::npos;
    if (!is_number && !is_protocol_word(*text)) value = mask_datum(*text, /*is_credential=*/false);
  }
}

}  // namespace ordeal::env
