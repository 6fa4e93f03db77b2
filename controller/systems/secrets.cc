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

/// Half-open ranges of a text.
using SecretSpans = std::vector<std::pair<std::size_t, std::size_t>>;

void find_whole(std::string_view text, std::string_view secret, SecretSpans& spans) {
  for (std::size_t at = text.find(secret); at != std::string_view::npos; at = text.find(secret, at + 1))
    spans.emplace_back(at, at + secret.size());
}

/// The start of the secret just before `from`, and its end just after `to`.
void find_cut(std::string_view text, std::size_t from, std::size_t to, std::string_view secret,
              SecretSpans& spans) {
  for (std::size_t size = std::min(secret.size(), kSecretPartMax); size >= Secrets::kBytesMin; --size) {
    if (text.substr(0, from).ends_with(secret.substr(0, size))) spans.emplace_back(from - size, from);
    if (text.substr(to).starts_with(secret.substr(secret.size() - size))) spans.emplace_back(to, to + size);
  }
}

std::string with_masks(std::string_view text, SecretSpans spans) {
  std::sort(spans.begin(), spans.end());
  std::string masked;
  std::size_t done = 0;
  for (const auto& [begin, end] : spans) {
    if (begin >= done) masked.append(text.substr(done, begin - done)).append(Secrets::kMask);
    done = std::max(done, end);
  }
  return masked.append(text.substr(done));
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

void Secrets::add(std::string option, const std::string& value) {
  options_.push_back(option);
  add_variable(std::move(option), value);
}

void Secrets::add_variable(std::string name, const std::string& value) {
  ORDEAL_CHECK(value.size() >= kBytesMin);
  ORDEAL_CHECK(value.size() <= kBytesMax);
  values_[std::move(name)] = value;
  std::string json;
  append_json_string(json, value);
  json = json.substr(1, json.size() - 2);
  const std::string base64 = to_base64(value);
  spellings_.insert(spellings_.end(), {value, json, ascii_json(json), os::percent_encode(value),
                                       os::percent_encode(value, os::Slash::kKeep), printable(value),
                                       terminal_text(value, kBytesMax), base64.substr(0, base64.find('='))});
  spellings_.push_back(html_safe_json(json));
  // Within single quotes: as Ordeal hands it to a shell, and as `set -x`, Python and SQL print it.
  for (const char* apostrophe : {R"('\'')", R"('"'"')", R"(\')", "''"})
    spellings_.push_back(replace_all(value, "'", apostrophe));
  for (std::size_t offset = 0; offset < 3 && value.size() >= kSecretLineMin; ++offset)
    spellings_.push_back(inner_base64(value, offset));
  std::istringstream lines(value);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (line.size() >= kSecretLineMin) spellings_.push_back(line);
  }
  std::sort(spellings_.begin(), spellings_.end());
  spellings_.erase(std::unique(spellings_.begin(), spellings_.end()), spellings_.end());
}

std::string Secrets::mask_whole(std::string_view text) const {
  SecretSpans spans;
  for (const std::string& secret : spellings_) find_whole(text, secret, spans);
  return with_masks(text, std::move(spans));
}

std::string Secrets::mask(std::string_view text) const {
  SecretSpans spans;
  for (const std::string& secret : spellings_) {
    find_whole(text, secret, spans);
    if (text.size() >= kMaybeCutBytes) find_cut(text, text.size(), text.size(), secret, spans);
    for (const std::string_view mark : kEllipses) {
      for (std::size_t at = text.find(mark); at != std::string_view::npos; at = text.find(mark, at + 1))
        find_cut(text, at, at + mark.size(), secret, spans);
    }
  }
  return with_masks(text, std::move(spans));
}

void Secrets::mask(Op& op) const {
  if (empty()) return;
  if (!is_protocol_word(op.error)) op.error = mask(op.error);
  mask_texts(op.key);
  mask_texts(op.value);
  for (auto& [name, member] : op.extra) mask_texts(member);
}

void Secrets::mask_texts(Value& value) const {
  if (Value::List* list = value.as_list()) {
    for (Value& item : *list) mask_texts(item);
  } else if (Value::Map* map = value.as_map()) {
    Value::Map masked;
    for (auto& [name, member] : *map) {
      mask_texts(member);
      masked.emplace(mask_whole(name), std::move(member));
    }
    *map = std::move(masked);
  } else if (const std::string* text = value.as_string()) {
    const bool is_number = text->find_first_not_of("-.0123456789") == std::string::npos;
    if (!is_number && !is_protocol_word(*text)) value = mask_whole(*text);
  }
}

}  // namespace ordeal::env
