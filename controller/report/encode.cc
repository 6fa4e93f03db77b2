#include "controller/report/encode.h"

#include <fmt/format.h>

#include "common/shell_word.h"
#include "common/text_parts.h"

namespace ordeal::report {

namespace {

/// Nothing for an empty value.
std::string optional_attribute(std::string_view name, std::string_view value) {
  return value.empty() ? "" : fmt::format(R"( {}="{}")", name, value);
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

std::string table_cell(std::string_view label, std::string_view html) {
  return fmt::format(R"(<td data-label="{}">{}</td>)", label, html.empty() ? "–" : html);
}

std::string command_words(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + shell_word(word);
  return line;
}

std::string cards_table(std::string_view caption, const std::vector<std::string>& heads,
                        const std::vector<std::vector<std::string>>& rows, std::string_view row_id,
                        std::string_view classes) {
  std::string html = "<table" + optional_attribute("class", classes) + ">";
  html += caption.empty() ? "<thead><tr>" : fmt::format("<caption>{}</caption><thead><tr>", caption);
  for (const std::string& head : heads) html += fmt::format(R"(<th scope="col">{}</th>)", head);
  html += "</tr></thead><tbody>";
  for (const auto& row : rows) {
    html += "<tr" + optional_attribute("data-testid", row_id) + ">";
    for (std::size_t i = 0; i < row.size(); ++i) html += table_cell(heads[i], row[i]);
    html += "</tr>";
  }
  return html + "</tbody></table>";
}

std::string definition_html(std::string_view term, std::string_view html, std::string_view id) {
  if (html.empty()) return "";
  return fmt::format("<div><dt>{}</dt><dd{}>{}</dd></div>", term, optional_attribute("data-testid", id),
                     html);
}

}  // namespace ordeal::report
