#pragma once
// A piece of HTML as a type of its own. `markup` makes one from a literal, and escapes each argument that is
// not HTML already. No string converts to Html, so a page cannot take text that somebody forgot to escape.

#include "controller/svg/svg.h"

#include <fmt/format.h>

#include <concepts>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace ordeal::report {

class Html {
 public:
  Html() = default;
  /// For markup that has escaped its own texts, as the pictures of controller/svg have.
  [[nodiscard]] static Html trusted(std::string source) { return Html(std::move(source)); }

  [[nodiscard]] const std::string& source() const { return source_; }
  [[nodiscard]] bool empty() const { return source_.empty(); }

  Html& operator+=(const Html& more) {
    source_ += more.source_;
    return *this;
  }
  [[nodiscard]] friend Html operator+(Html first, const Html& second) {
    first += second;
    return first;
  }

 private:
  explicit Html(std::string source) : source_(std::move(source)) {}

  std::string source_;
};

/// A parameter that takes HTML as it is, and escapes text.
class Content : public Html {
 public:
  Content() = default;
  Content(Html html) : Html(std::move(html)) {}
  template <std::convertible_to<std::string_view> Text>
  Content(const Text& text) : Html(trusted(svg::escape_html(text))) {}
};

/// A row of a table.
using Cells = std::vector<Content>;

/// A number stays one, so that a format such as {:.1f} applies to it. A `char` may be a bracket.
template <class Argument>
[[nodiscard]] decltype(auto) markup_argument(const Argument& argument) {
  if constexpr (std::derived_from<Argument, Html>) {
    return argument.source();
  } else if constexpr (std::is_arithmetic_v<Argument> && !std::same_as<Argument, char>) {
    return Argument(argument);
  } else {
    return svg::escape_html(fmt::format("{}", argument));
  }
}

/// Like fmt::format. Put an attribute's value in quotes, and percent-encode the parts of an address.
template <class... Arguments>
[[nodiscard]] Html markup(
    fmt::format_string<decltype(markup_argument(std::declval<const Arguments&>()))...> format,
    const Arguments&... arguments) {
  return Html::trusted(fmt::format(format, markup_argument(arguments)...));
}

}  // namespace ordeal::report
