#include "controller/report/encode.h"

#include <fmt/format.h>

#include "common/shell_word.h"
#include "common/text_parts.h"

namespace ordeal::report {

namespace {

/// Nothing for an empty value.
Html optional_attribute(std::string_view name, std::string_view value) {
  return value.empty() ? Html() : markup(R"( {}="{}")", name, value);
}

}  // namespace

std::string escape_script(std::string_view json) {
  std::string out;
  out.reserve(json.size());
  for (const char c : json) {
    // In JSON these three occur inside strings alone, where the escape means the same character.
    if (c == '<' || c == '>' || c == '&') {
      out += fmt::format("\\u{:04x}", static_cast<unsigned>(c));
    } else {
      out += c;
    }
  }
  return out;
}

std::string escape_markdown(std::string_view text) {
  constexpr std::string_view kMarkup = "\\`*_[]<>|#&~$";
  const std::string line = replace_all(printable(text), "\n", " ");
  std::string out;
  for (std::size_t i = 0; i < line.size(); ++i) {
    // Renderers make links of addresses such as http://a and www.a.
    const bool joins_address = (line[i] == ':' && i + 1 < line.size() && line[i + 1] != ' ') ||
                               (line[i] == '.' && out.ends_with("www"));
    if (joins_address || kMarkup.find(line[i]) != std::string_view::npos) out += '\\';
    out += line[i];
    // Trackers look for mentions in the rendered text, where a backslash is gone.
    if (line[i] == '@') out += "<!---->";
  }
  return out;
}

Html table_cell(const Content& label, const Content& content) {
  return markup(R"(<td data-label="{}">{}</td>)", label, content.empty() ? Content("–") : content);
}

std::string command_words(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + shell_word(word);
  return line;
}

Html cards_table(const Content& caption, const Cells& heads, const std::vector<Cells>& rows,
                 std::string_view row_id, std::string_view classes) {
  Html head;
  for (const Content& name : heads) head += markup(R"(<th scope="col">{}</th>)", name);
  Html body;
  for (const Cells& row : rows) {
    Html cells;
    for (std::size_t i = 0; i < row.size(); ++i) cells += table_cell(heads[i], row[i]);
    body += markup("<tr{}>{}</tr>", optional_attribute("data-testid", row_id), cells);
  }
  return markup("<table{}>{}<thead><tr>{}</tr></thead><tbody>{}</tbody></table>",
                optional_attribute("class", classes),
                caption.empty() ? Html() : markup("<caption>{}</caption>", caption), head, body);
}

Html definition_html(std::string_view term, const Content& content, std::string_view id) {
  if (content.empty()) return {};
  return markup("<div><dt>{}</dt><dd{}>{}</dd></div>", term, optional_attribute("data-testid", id), content);
}

}  // namespace ordeal::report
