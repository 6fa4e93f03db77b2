#include "common/value.h"

#include "common/long_number.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <type_traits>

#include "common/byte_text.h"

namespace ordeal {
namespace {

constexpr std::size_t kStringShownMax = 64;  ///< bytes of one string
constexpr std::size_t kValueShownMax = 400;  ///< bytes after which a list or map only says how it goes on

/// On one line, cut between two characters.
std::string shown(std::string_view text) {
  std::string_view head = text.substr(0, kStringShownMax);
  if (head.size() < text.size()) {
    while (!head.empty() && (static_cast<unsigned char>(text[head.size()]) & 0xC0U) == 0x80U)
      head.remove_suffix(1);
  }
  std::string out;
  for (const char c : printable(head)) {
    if (c == '\n' || c == '\t') {
      out += c == '\n' ? "\\n" : "\\t";
    } else {
      out += c;
    }
  }
  return head.size() < text.size() ? out + "…" : out;
}

/// Between quotes that only end the text where it ends. Not named `quoted`, for which std::quoted would be
/// found.
std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + '"';
}

enum class Length : std::uint8_t { kShort, kFull };

class Printer {
 public:
  explicit Printer(Length length) : full_(length == Length::kFull) {}

  void print(const Value& value) { value.visit(*this); }
  std::string take() && { return std::move(out_); }

  void operator()(std::monostate) { out_ += "nil"; }
  void operator()(bool b) { out_ += b ? "true" : "false"; }
  void operator()(std::int64_t n) { out_ += fmt::format("{}", n); }
  void operator()(double d) {
    const std::string text = fmt::format("{}", d);
    const bool like_integer = text.find_first_not_of("-0123456789") == std::string::npos;
    out_ += like_integer ? text + ".0" : text;
  }
  void operator()(const std::string& text) {
    if (full_) {
      out_ += in_quotes(text);
      return;
    }
    out_ += '"' + shown(text) + '"';
    if (text.size() > kStringShownMax) out_ += fmt::format(" ({} bytes)", text.size());
  }
  void operator()(const Value::List& list) {
    out_ += '[';
    print_items(list, " ", [&](const Value& item) { print(item); });
    out_ += ']';
  }
  void operator()(const Value::Map& map) {
    if (const std::string* digits = as_long_number(map)) {
      out_ += full_ ? *digits : shown(*digits);
      return;
    }
    out_ += '{';
    print_items(map, ", ", [&](const auto& entry) {
      out_ += (full_ ? in_quotes(entry.first) : shown(entry.first)) + ": ";
      print(entry.second);
    });
    out_ += '}';
  }

 private:
  template <class Items, class Print>
  void print_items(const Items& items, std::string_view separator, const Print& print_item) {
    std::size_t printed = 0;
    for (const auto& item : items) {
      if (!full_ && out_.size() > kValueShownMax) {
        out_ += fmt::format("{}… {} more", printed > 0 ? " " : "", items.size() - printed);
        return;
      }
      if (printed++ > 0) out_ += separator;
      print_item(item);
    }
  }

  const bool full_;
  std::string out_;
};

std::weak_ordering compare(std::monostate, std::monostate) {
  return std::weak_ordering::equivalent;
}
std::weak_ordering compare(bool a, bool b) {
  return a <=> b;
}
std::weak_ordering compare(std::int64_t a, std::int64_t b) {
  return a <=> b;
}
std::weak_ordering compare(double a, double b) {
  return std::weak_order(a, b);
}
std::weak_ordering compare(const std::string& a, const std::string& b) {
  return a <=> b;
}
std::weak_ordering compare(const Value::List& a, const Value::List& b) {
  return std::lexicographical_compare_three_way(a.begin(), a.end(), b.begin(), b.end());
}
std::weak_ordering compare(const Value::Map& a, const Value::Map& b) {
  const auto entry = [](const auto& x, const auto& y) -> std::weak_ordering {
    if (const std::weak_ordering order = compare(x.first, y.first); std::is_neq(order)) return order;
    return x.second <=> y.second;
  };
  return std::lexicographical_compare_three_way(a.begin(), a.end(), b.begin(), b.end(), entry);
}

}  // namespace

std::weak_ordering operator<=>(const Value& a, const Value& b) {
  if (a.data_.index() != b.data_.index()) return a.data_.index() <=> b.data_.index();
  return a.visit(
      [&](const auto& left) { return compare(left, std::get<std::decay_t<decltype(left)>>(b.data_)); });
}

const Value* Value::find(std::string_view key) const {
  const Map* map = as_map();
  if (map == nullptr) return nullptr;
  const auto it = map->find(key);
  return it == map->end() ? nullptr : &it->second;
}

const Value& Value::member(std::string_view key) const {
  static const Value nil;
  const Value* found = find(key);
  return found != nullptr ? *found : nil;
}

std::string to_text(const Value& value) {
  Printer printer(Length::kShort);
  printer.print(value);
  return std::move(printer).take();
}

std::string to_full_text(const Value& value) {
  Printer printer(Length::kFull);
  printer.print(value);
  return std::move(printer).take();
}

}  // namespace ordeal
