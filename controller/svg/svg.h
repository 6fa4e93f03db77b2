#pragma once
// Writes the elements of all pictures, and escapes text for HTML and XML. The strings `words`, `title` and
// `label` may be any bytes, and stay text. All others are markup, and must not come from a user.

#include "common/byte_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <string_view>
#include <utility>

namespace ordeal::svg {

/// printable() with & < > " ' as character references, for the content and the quoted attributes of HTML and
/// XML. U+FFFE and U+FFFF, which XML forbids, become U+FFFD.
[[nodiscard]] inline std::string escape_html(std::string_view bytes) {
  using Escape = std::pair<std::string_view, std::string_view>;
  static constexpr std::array<Escape, 7> kEscapes = {
      Escape("&", "&amp;"), Escape("<", "&lt;"),        Escape(">", "&gt;"),       Escape("\"", "&quot;"),
      Escape("'", "&#39;"), Escape("\uFFFE", "\uFFFD"), Escape("\uFFFF", "\uFFFD")};
  const std::string shown = printable(bytes);
  std::string out;
  for (std::string_view rest = shown; !rest.empty(); rest.remove_prefix(utf8_sequence(rest))) {
    const std::string_view character = rest.substr(0, utf8_sequence(rest));
    const auto* escape = std::ranges::find(kEscapes, character, &Escape::first);
    out += escape == kEscapes.end() ? character : escape->second;
  }
  return out;
}

/// A coordinate or a length, from any type of number. It has at most one decimal.
struct Pixels {
  template <class Number>
  Pixels(Number number) : value(std::round(static_cast<double>(number) * 10) / 10) {}
  double value;
};

/// Empty members are left out. It refers to its strings.
struct Look {
  std::string_view classes = {};
  std::string_view fill = {};
  std::string_view stroke = {};
  std::string_view more = {};   ///< further attributes; the policy of a page forbids `style`
  std::string_view title = {};  ///< shown on hover

  [[nodiscard]] constexpr Look with(std::string_view other) const {
    return {classes, fill, stroke, other, title};
  }
  [[nodiscard]] constexpr Look titled(std::string_view words) const {
    return {classes, fill, stroke, more, words};
  }
};

// The point of a text that stands at its coordinates, for Look::more.
inline constexpr std::string_view kStart = R"(text-anchor="start")";
inline constexpr std::string_view kMiddle = R"(text-anchor="middle")";
inline constexpr std::string_view kEnd = R"(text-anchor="end")";

[[nodiscard]] inline std::string element(std::string_view name, std::string_view geometry, const Look& look,
                                         std::string content = "") {
  const auto optional = [](std::string_view before, std::string_view value, std::string_view after = "\"") {
    return value.empty() ? "" : fmt::format("{}{}{}", before, value, after);
  };
  const std::string head = fmt::format("<{}{}{}{}{}{}", name, optional(" class=\"", look.classes),
                                       optional(" ", geometry, ""), optional(" fill=\"", look.fill),
                                       optional(" stroke=\"", look.stroke), optional(" ", look.more, ""));
  content += optional("<title>", escape_html(look.title), "</title>");
  return content.empty() ? head + "/>" : fmt::format("{}>{}</{}>", head, content, name);
}

[[nodiscard]] inline std::string text(Pixels x, Pixels y, std::string_view words, const Look& look = {}) {
  return element("text", fmt::format(R"(x="{}" y="{}")", x.value, y.value), look, escape_html(words));
}

[[nodiscard]] inline std::string line(Pixels x1, Pixels y1, Pixels x2, Pixels y2, const Look& look = {}) {
  return element("line",
                 fmt::format(R"(x1="{}" y1="{}" x2="{}" y2="{}")", x1.value, y1.value, x2.value, y2.value),
                 look);
}

[[nodiscard]] inline std::string rect(Pixels x, Pixels y, Pixels width, Pixels height,
                                      const Look& look = {}) {
  return element(
      "rect",
      fmt::format(R"(x="{}" y="{}" width="{}" height="{}")", x.value, y.value, width.value, height.value),
      look);
}

[[nodiscard]] inline std::string circle(Pixels x, Pixels y, Pixels radius, const Look& look = {}) {
  return element("circle", fmt::format(R"(cx="{}" cy="{}" r="{}")", x.value, y.value, radius.value), look);
}

[[nodiscard]] inline std::string path(std::string_view steps, const Look& look) {
  return element("path", fmt::format(R"(d="{}")", steps), look);
}

[[nodiscard]] inline std::string group(std::string content, const Look& look) {
  return element("g", "", look, std::move(content));
}

/// A whole picture, for a page or a file. Screen readers read its `label`. One that `scales` takes the width
/// of its page.
[[nodiscard]] inline std::string picture(Pixels width, Pixels height, std::string_view label,
                                         std::string content, const Look& look, bool scales = false) {
  std::string frame = fmt::format(R"(xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {} {}" role="img")",
                                  width.value, height.value);
  if (!scales) frame += fmt::format(R"( width="{}" height="{}")", width.value, height.value);
  if (!label.empty()) frame += fmt::format(R"( aria-label="{}")", escape_html(label));
  return element("svg", frame, look, std::move(content));
}

}  // namespace ordeal::svg
