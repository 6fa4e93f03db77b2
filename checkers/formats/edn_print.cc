#include "checkers/formats/edn_print.h"

#include "common/long_number.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>

#include "checkers/formats/edn_text.h"
#include "common/byte_text.h"

namespace ordeal {
namespace {

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
bool is_decimal_digit(char c) {
  return c >= '0' && c <= '9';
}

/// What may stand before or behind the slash of a symbol.
bool is_symbol_part(std::string_view text) {
  if (text.empty() || is_decimal_digit(text[0]) || text[0] == ':' || text[0] == '#' || text.back() == ':')
    return false;
  if (text.size() > 1 && std::string_view("-+.").find(text[0]) != std::string_view::npos &&
      is_decimal_digit(text[1]))
    return false;
  return text.find("::") == std::string_view::npos && std::ranges::all_of(text, [](char c) {
           return is_letter(c) || is_decimal_digit(c) ||
                  std::string_view(".*+!-_?$%&=<>:#").find(c) != std::string_view::npos;
         });
}
bool is_symbol(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return is_symbol_part(text);
  return is_symbol_part(text.substr(0, slash)) && is_symbol_part(text.substr(slash + 1));
}
/// As EDN has them, and :1, which Clojure makes of the keys of JSON. What else begins with a colon, such as
/// :@ or ::x, no reader takes.
bool is_keyword(std::string_view text) {
  if (text.size() < 2 || text[0] != ':') return false;
  text.remove_prefix(1);
  return is_symbol(text) || std::ranges::all_of(text, is_decimal_digit);
}
bool is_tag(std::string_view text) {
  return text.size() > 1 && text[0] == '#' && is_letter(text[1]) && is_symbol(text.substr(1));
}

/// The code of half a surrogate pair, which edn_text.h keeps in three bytes; 0: the text begins with none.
std::uint32_t leading_half(std::string_view text) {
  if (text.size() < 3 || text[0] != '\xed' || static_cast<unsigned char>(text[1]) < 0xa0) return 0;
  const auto low_bits = [&](std::size_t i) { return static_cast<std::uint32_t>(text[i]) & 0x3fU; };
  return 0xd000U | low_bits(1) << 6 | low_bits(2);
}

Status append_string(std::string& out, std::string_view text) {
  out += '"';
  while (!text.empty()) {
    const char c = text[0];
    std::size_t size = utf8_sequence(text);
    if (const std::uint32_t half = size == 0 ? leading_half(text) : 0; half != 0) {
      fmt::format_to(std::back_inserter(out), "\\u{:04x}", half);
      size = 3;
    } else if (size == 0) {
      return invalid_argument("EDN cannot represent a string that is not UTF-8");
    } else if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (static_cast<unsigned char>(c) < 0x20) {
      fmt::format_to(std::back_inserter(out), "\\u{:04x}", static_cast<unsigned char>(c));
    } else {
      out += text.substr(0, size);
    }
    text.remove_prefix(size);
  }
  out += '"';
  return {};
}

Status append_text(std::string& out, std::string_view text) {
  if (!is_keyword(text)) return append_string(out, text);
  out += text;
  return {};
}

struct EdnPrinter {
  std::string& out;
  std::size_t depth = 1;

  Status operator()(std::monostate) const { return put("nil"); }
  Status operator()(bool b) const { return put(b ? "true" : "false"); }
  Status operator()(std::int64_t n) const { return put(fmt::format("{}", n)); }
  Status operator()(double d) const {
    if (std::isnan(d)) return put("##NaN");
    if (std::isinf(d)) return put(d > 0 ? "##Inf" : "##-Inf");
    const std::string text = fmt::format("{}", d);
    // Without a point it would be read back as an integer.
    return put(text.find_first_of(".e") == std::string::npos ? text + ".0" : text);
  }
  Status operator()(const std::string& text) const { return append_text(out, text); }
  Status operator()(const Value::List& list) const { return items('[', list, ']'); }
  Status operator()(const Value::Map& map) const {
    if (const std::string* digits = as_long_number(map))
      return put(*digits + (digits->find_first_of(".e") == std::string::npos ? "N" : "M"));
    if (map.size() == 1) {
      const auto& [key, value] = *map.begin();
      if (key == "#set" && value.as_list() != nullptr && is_set(*value.as_list())) {
        out += '#';
        return items('{', *value.as_list(), '}');
      }
      if (is_tag(key)) {
        out += key + ' ';
        return append_edn(out, value, depth + 1);
      }
    }
    return members(map);
  }

 private:
  /// As edn_text.h gives them. Others are read back as they are only when they are written as a tagged list.
  static bool is_set(const Value::List& list) {
    return std::ranges::adjacent_find(list, std::greater_equal()) == list.end();
  }
  [[nodiscard]] Status put(std::string_view text) const {
    out += text;
    return {};
  }

  [[nodiscard]] Status items(char open, const Value::List& list, char close) const {
    out += open;
    for (std::size_t i = 0; i < list.size(); ++i) {
      if (i > 0) out += ' ';
      if (Status printed = append_edn(out, list[i], depth + 1); !printed.ok()) return printed;
    }
    out += close;
    return {};
  }

  [[nodiscard]] Status members(const Value::Map& map) const {
    out += '{';
    for (auto at = map.begin(); at != map.end(); ++at) {
      if (at != map.begin()) out += ", ";
      const std::optional<Value> key = find_edn_key(at->first);
      Status printed = key ? append_edn(out, *key, depth + 1) : append_text(out, at->first);
      if (printed.ok()) {
        out += ' ';
        printed = append_edn(out, at->second, depth + 1);
      }
      if (!printed.ok()) return printed;
    }
    out += '}';
    return {};
  }
};

}  // namespace

Status append_edn(std::string& out, const Value& value, std::size_t depth) {
  if (depth > kEdnDepthMax) return invalid_argument(fmt::format("nested deeper than {}", kEdnDepthMax));
  return value.visit(EdnPrinter{out, depth});
}

Status append_edn_word(std::string& out, std::string_view word) {
  const std::string keyword = ":" + std::string(word);
  if (is_keyword(keyword)) return append_text(out, keyword);
  return append_string(out, word.starts_with(':') ? keyword : word);
}

}  // namespace ordeal
