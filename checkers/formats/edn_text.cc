#include "checkers/formats/edn_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <utility>

#include "checkers/formats/decimal.h"
#include "checkers/formats/plain_cursor.h"
#include "common/byte_text.h"
#include "common/long_number.h"

namespace ordeal {
namespace {

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
/// Ends a number, symbol or keyword.
bool is_delimiter(char c) {
  static constexpr ByteSet kDelimiters = bytes_of(" \t\r\n\f,;\"()[]{}");
  return kDelimiters[static_cast<unsigned char>(c)];
}
bool is_edn_blank(char c) {
  return c == ' ' || c == ',' || c == '\n' || c == '\t' || c == '\r' || c == '\f';
}

constexpr std::uint32_t kHighHalf = 0xd800;
constexpr std::uint32_t kLowHalf = 0xdc00;

/// Half a surrogate pair that stands alone has bytes of its own, which are not UTF-8.
std::string utf8(std::uint32_t code) {
  std::string out;
  const auto put = [&](std::uint32_t byte) { out.push_back(static_cast<char>(byte)); };
  const int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  put(following == 0 ? code : 0xff80U >> following | code >> (6 * following));
  for (int i = following - 1; i >= 0; --i) put(0x80 | (code >> (6 * i) & 0x3f));
  return out;
}

/// What most numbers are.
bool is_plain_integer(std::string_view word, std::int64_t& out) {
  const char* end = word.data() + word.size();
  if (word[0] < '1' || word[0] > '9') return false;
  const auto [stop, failure] = std::from_chars(word.data(), end, out);
  return failure == std::errc() && stop == end;
}

/// A recursive descent. Every function that fails has set problem_; the callers stop at once.
class Reader {
 public:
  explicit Reader(std::string_view text) : text_(text) {}

  /// The next form, or nothing at the end or when something is wrong.
  std::optional<EdnForm> next() {
    if (!skip_blank() || at_end()) return std::nullopt;
    EdnForm form{.value = {}, .line = line_};
    std::optional<Value> value = read();
    if (!value) return std::nullopt;
    form.value = std::move(*value);
    return form;
  }

  /// Whether the shortcut has taken the next form.
  bool offer(const EdnShortcut& shortcut) {
    if (!skip_blank()) return false;
    const std::size_t taken = shortcut(text_.substr(at_));
    at_ += taken;
    return taken > 0;
  }

  /// Steps into a vector or list, if that is what comes next; its closing bracket, else 0.
  char enter() {
    if (!skip_blank() || at_end() || (peek() != '[' && peek() != '(')) return 0;
    return take() == '[' ? ']' : ')';
  }
  /// Whether `close` is next, which is then taken.
  bool leave(char close) {
    if (!skip_blank() || at_end() || peek() != close) return false;
    take();
    return true;
  }
  [[nodiscard]] bool at_end() const { return at_ == text_.size(); }
  void expect_no_more() {
    if (skip_blank() && !at_end()) fail("unexpected text after the end of the history");
  }
  void expect(char close) { fail(fmt::format("unexpected end of input, expected '{}'", close)); }

  [[nodiscard]] bool failed() const { return problem_.has_value(); }
  [[nodiscard]] Error error() const { return *problem_; }

 private:
  [[nodiscard]] char peek() const { return text_[at_]; }
  char take() {
    if (text_[at_] == '\n') ++line_;
    return text_[at_++];
  }
  std::nullopt_t fail(const std::string& what) {
    if (!problem_) problem_ = Error{ErrorCode::kInvalidArgument, fmt::format("line {}: {}", line_, what)};
    return std::nullopt;
  }

  /// Skips white space, comments and discarded forms. False: something is wrong.
  bool skip_blank() {
    while (!at_end() && !failed()) {
      const char c = peek();
      if (c == ';') {
        while (!at_end() && peek() != '\n') take();
      } else if (is_edn_blank(c)) {
        take();
      } else if (c == '#' && text_.substr(at_, 2) == "#_") {
        at_ += 2;
        discard();
      } else {
        break;
      }
    }
    return !failed();
  }

  void discard() {
    if (depth_ == kEdnDepthMax) {
      fail(fmt::format("nested deeper than {}", kEdnDepthMax));
      return;
    }
    ++depth_;
    read_nested("a form to discard");
    --depth_;
  }

  /// A form that has to be there.
  std::optional<Value> read_nested(std::string_view what) {
    if (!skip_blank()) return std::nullopt;
    if (at_end()) return fail(fmt::format("unexpected end of input, expected {}", what));
    return read();
  }

  std::optional<Value> read() {
    if (depth_ == kEdnDepthMax) return fail(fmt::format("nested deeper than {}", kEdnDepthMax));
    ++depth_;
    std::optional<Value> value = dispatch();
    --depth_;
    return value;
  }

  std::optional<Value> dispatch() {
    const char c = peek();
    switch (c) {
      case '[':
        return read_list(']');
      case '(':
        return read_list(')');
      case '{':
        return read_map();
      case '"':
        return read_string();
      case '\\':
        return read_character();
      case '#':
        return read_tagged();
      case '^':
        take();
        if (!read_nested("metadata")) return std::nullopt;
        return read_nested("a form after the metadata");
      case ']':
      case ')':
      case '}':
        return fail(fmt::format("unmatched '{}'", c));
      default:
        return read_token();
    }
  }

  std::optional<Value> read_list(char close) {
    take();
    Value::List list;
    const std::string expected = {'\'', close, '\''};
    while (!leave(close)) {
      std::optional<Value> item = read_nested(expected);
      if (!item) return std::nullopt;
      list.push_back(std::move(*item));
    }
    return list;
  }

  std::optional<Value> read_map() {
    take();
    Value::Map map;
    while (!leave('}')) {
      const std::optional<Value> key = read_nested("'}'");
      if (!key) return std::nullopt;
      std::optional<Value> value = read_nested("the value of a key");
      if (!value) return std::nullopt;
      const std::string name = edn_key_name(*key);
      if (!map.emplace(name, std::move(*value)).second) return fail(fmt::format("duplicate key {}", name));
    }
    return map;
  }

  std::optional<Value> read_string() {
    take();
    std::string out;
    while (!at_end()) {
      const char c = take();
      if (c == '"') return Value(std::move(out));
      if (c != '\\') {
        out += c;
      } else if (!read_escape(out)) {
        return std::nullopt;
      }
    }
    return fail("unexpected end of input, expected '\"'");
  }

  bool read_escape(std::string& out) {
    constexpr std::string_view kNames = "trnbf\\\"'";
    constexpr std::string_view kBytes = "\t\r\n\b\f\\\"'";
    const char c = at_end() ? '\0' : take();
    if (c == 'u') {
      const std::optional<std::uint32_t> code = read_code();
      if (code) out += utf8(*code);
      return code.has_value();
    }
    const std::size_t which = kNames.find(c);
    if (which == std::string_view::npos) {
      fail("unknown escape in a string");
      return false;
    }
    out += kBytes[which];
    return true;
  }

  /// What stands behind \\u. Characters beyond 16 bits are written as two halves.
  std::optional<std::uint32_t> read_code() {
    const std::optional<std::uint32_t> first = read_hex();
    if (!first || *first < kHighHalf || *first >= kLowHalf || text_.substr(at_, 2) != "\\u") return first;
    const std::size_t behind_first = at_;
    at_ += 2;
    const std::optional<std::uint32_t> second = read_hex();
    if (!second) return std::nullopt;
    if (*second >= kLowHalf && *second < 0xe000)
      return 0x10000 + ((*first - kHighHalf) << 10 | (*second - kLowHalf));
    at_ = behind_first;
    return first;
  }
  /// Four hexadecimal digits.
  std::optional<std::uint32_t> read_hex() {
    std::uint32_t code = 0;
    const std::string_view digits = text_.substr(at_, 4);
    const auto [end, failure] = std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
    if (failure != std::errc() || digits.size() != 4 || end != digits.data() + 4) {
      return fail("expected four hexadecimal digits after \\u");
    }
    at_ += 4;
    return code;
  }

  std::optional<Value> read_character() {
    take();
    std::string name;
    if (!at_end()) name += take();  // Also a delimiter: \( is a character.
    while (!at_end() && !is_delimiter(peek())) name += take();
    if (name.empty()) return fail("unexpected end of input, expected a character");
    if (name == "newline") return "\n";
    if (name == "return") return "\r";
    if (name == "space") return " ";
    if (name == "tab") return "\t";
    if (name == "backspace") return "\b";
    if (name == "formfeed") return "\f";
    if (name.size() == 5 && name[0] == 'u') {
      at_ -= 4;
      const std::optional<std::uint32_t> code = read_hex();
      if (!code) return std::nullopt;
      return utf8(*code);
    }
    return name;
  }

  std::optional<Value> read_tagged() {
    take();
    if (at_end()) return fail("unexpected end of input, expected a tag");
    if (peek() == '{') {
      std::optional<Value> items = read_set();
      if (!items) return std::nullopt;
      return Value::Map{{"#set", std::move(*items)}};
    }
    if (peek() == '#') {
      take();
      const std::string name = "##" + read_word();
      if (name == "##Inf") return std::numeric_limits<double>::infinity();
      if (name == "##-Inf") return -std::numeric_limits<double>::infinity();
      if (name == "##NaN") return std::numeric_limits<double>::quiet_NaN();
      return fail(fmt::format("{} is not ##Inf, ##-Inf or ##NaN", name));
    }
    const std::string tag = read_word();
    if (tag.empty()) return fail("expected a tag after #");
    std::optional<Value> value = read_nested("a form after the tag");
    if (!value) return std::nullopt;
    return Value::Map{{"#" + tag, std::move(*value)}};
  }
  /// Sorted, for a set has no order of its own.
  std::optional<Value> read_set() {
    std::optional<Value> items = read_list('}');
    if (!items) return std::nullopt;
    Value::List& list = *items->as_list();
    std::ranges::sort(list);
    const auto twice = std::ranges::adjacent_find(list);
    if (twice != list.end()) return fail(fmt::format("duplicate element {} in a set", to_text(*twice)));
    return items;
  }

  std::string read_word() {
    const std::size_t begin = at_;
    while (!at_end() && !is_delimiter(peek())) ++at_;
    return std::string(text_.substr(begin, at_ - begin));
  }

  std::optional<Value> read_token() {
    std::string word = read_word();
    if (same_text(word, "nil")) return Value();
    if (same_text(word, "true")) return true;
    if (same_text(word, "false")) return false;
    if (same_text(word, ":")) return fail("expected a name after ':'");
    const std::size_t sign = word[0] == '-' || word[0] == '+' ? 1 : 0;
    if (word.size() > sign && is_digit(word[sign])) return read_number(word);
    for (const char c : word) {
      if (static_cast<unsigned char>(c) <= 0x20) return fail("a control character outside of a string");
    }
    return word;
  }

  /// Clojure names objects by them: #object[java.io.IOException 0x5a07e868 "..."].
  std::optional<Value> read_hex_number(std::string_view word) {
    const bool negative = word[0] == '-';
    const std::string_view digits = word.substr(negative ? 3 : 2);
    std::int64_t integer = 0;
    const char* end = digits.data() + digits.size();
    const auto [stop, failure] = std::from_chars(digits.data(), end, integer, 16);
    if (failure == std::errc::result_out_of_range && stop == end) return std::string(word);
    if (failure != std::errc() || stop != end || digits[0] == '-')
      return fail(fmt::format("{} is not a 64-bit number", word));
    return negative ? -integer : integer;
  }

  std::optional<Value> read_number(std::string_view word) {
    if (std::int64_t plain = 0; is_plain_integer(word, plain)) return plain;
    const std::string whole(word);
    if (word[0] == '+') word.remove_prefix(1);
    if (word.find('/') != std::string_view::npos) return whole;
    const std::string_view digits = word.substr(word[0] == '-' ? 1 : 0);
    if (digits.starts_with("0x") || digits.starts_with("0X")) return read_hex_number(word);
    const bool decimal = word.back() == 'M';
    if (word.back() == 'N' || decimal) word.remove_suffix(1);
    if (decimal || word.find_first_of(".eE") != std::string_view::npos) {
      std::optional<Value> number = decimal ? parse_exact_decimal(word) : parse_real(word);
      if (number) return number;
      return fail(fmt::format("{} {}", whole,
                              parse_exact_decimal(word) ? "does not fit into 64 bits" : "is not a number"));
    }
    if (digits.size() > 1 && digits[0] == '0' && is_digit(digits[1]))
      return fail(fmt::format("{} begins with a zero, but octal numbers are not supported", whole));
    std::int64_t integer = 0;
    const char* end = word.data() + word.size();
    const auto [stop, failure] = std::from_chars(word.data(), end, integer);
    if (failure == std::errc::result_out_of_range && stop == end) return long_number(std::string(word));
    if (failure != std::errc() || stop != end) return fail(fmt::format("{} is not a number", whole));
    return integer;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t depth_ = 0;
  std::optional<Error> problem_;
};

std::optional<Error> refuse_text(std::string_view text) {
  if (is_utf8(text)) return std::nullopt;
  std::size_t line = 1;
  while (is_utf8(text.substr(0, text.find('\n')))) {
    text.remove_prefix(text.find('\n') + 1);
    ++line;
  }
  return Error{ErrorCode::kInvalidArgument, fmt::format("line {}: the text is not UTF-8", line)};
}

/// For the string of a key, which most are words.
bool may_be_printed_form(std::string_view text) {
  if (text.empty()) return false;
  if (text == "nil" || text == "true" || text == "false") return true;
  const char first = text.front();
  return is_digit(first) || first == '-' || first == '[' || first == '"';
}

}  // namespace

std::optional<Value> find_edn_key(std::string_view name) {
  if (!may_be_printed_form(name)) return std::nullopt;
  Result<std::vector<EdnForm>> forms = parse_edn(name);
  if (!forms.ok() || forms->size() != 1) return std::nullopt;
  Value& key = forms->front().value;
  // A string only needs quotes when it would be taken for something else without.
  const std::string* text = key.as_string();
  if (text != nullptr && (name.front() != '"' || !find_edn_key(*text))) return std::nullopt;
  return to_full_text(key) == name ? std::optional(std::move(key)) : std::nullopt;
}

std::string edn_key_name(const Value& key) {
  const std::string* text = key.as_string();
  return text != nullptr && !find_edn_key(*text) ? *text : to_full_text(key);
}

Result<std::vector<EdnForm>> parse_edn(std::string_view text) {
  if (std::optional<Error> error = refuse_text(text)) return *error;
  Reader reader(text);
  std::vector<EdnForm> forms;
  while (std::optional<EdnForm> form = reader.next()) forms.push_back(std::move(*form));
  if (reader.failed()) return reader.error();
  return forms;
}

Status for_each_edn_item(std::string_view text, const std::function<Status(EdnForm)>& take) {
  return for_each_edn_item(text, take, [](std::string_view) { return std::size_t{0}; });
}

Status for_each_edn_item(std::string_view text, const std::function<Status(EdnForm)>& take,
                         const EdnShortcut& shortcut) {
  if (std::optional<Error> error = refuse_text(text)) return *error;
  Reader reader(text);
  const char close = reader.enter();
  while (close == 0 || !reader.leave(close)) {
    if (reader.offer(shortcut)) continue;
    std::optional<EdnForm> form = reader.next();
    if (!form && close != 0 && !reader.failed()) reader.expect(close);
    if (reader.failed()) return reader.error();
    if (!form) return {};
    if (Status taken = take(*std::move(form)); !taken.ok()) return taken;
  }
  reader.expect_no_more();
  return reader.failed() ? Status(reader.error()) : Status();
}

Result<std::vector<EdnForm>> parse_edn_items(std::string_view text) {
  std::vector<EdnForm> forms;
  const Status read = for_each_edn_item(text, [&](EdnForm form) {
    forms.push_back(std::move(form));
    return Status();
  });
  if (!read.ok()) return read.error();
  return forms;
}

}  // namespace ordeal
