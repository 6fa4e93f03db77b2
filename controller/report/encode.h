#pragma once
// Text made safe for where it goes: HTML, a script element, Markdown, a shell line. Everything that comes
// from a history, a plan or a node passes through here before it reaches a page.

#include "common/byte_text.h"
#include "controller/svg/svg.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::report {

using svg::escape_html;
/// JSON text for a script element of type application/json: no <, > or & is left in it.
[[nodiscard]] std::string escape_script(std::string_view json);
/// One line of Markdown that shows the text as it is, also in a table. It makes no link and notifies nobody.
/// Put it after other text, because a digit or a dash at the start of a line would begin a list.
[[nodiscard]] std::string escape_markdown(std::string_view text);
/// A line for a POSIX shell.
[[nodiscard]] std::string command_words(const std::vector<std::string>& words);
/// A cell of a table's row: `html` as it is, a dash when there is nothing; the label heads it on narrow
/// screens.
[[nodiscard]] std::string table_cell(std::string_view label, std::string_view html);
/// A table of such cells. All arguments are HTML. An empty caption is left out. `row_id` is the `data-testid`
/// of each row.
[[nodiscard]] std::string cards_table(std::string_view caption, const std::vector<std::string>& heads,
                                      const std::vector<std::vector<std::string>>& rows,
                                      std::string_view row_id = "", std::string_view classes = "cards");

/// An entry of a description list, with `id` as the `data-testid` of `html`. Nothing if `html` is empty.
[[nodiscard]] std::string definition_html(std::string_view term, std::string_view html,
                                          std::string_view id = "");

}  // namespace ordeal::report
