#pragma once
// Text made safe for where it goes: a table, a script element, Markdown, a shell line.

#include "common/byte_text.h"
#include "controller/report/html.h"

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
/// A cell of a table's row, with a dash if it is empty. The label heads it on narrow screens.
[[nodiscard]] Html table_cell(const Content& label, const Content& content);
/// A table of such cells. An empty caption is left out. `row_id` is the `data-testid` of each row.
[[nodiscard]] Html cards_table(const Content& caption, const Cells& heads, const std::vector<Cells>& rows,
                               std::string_view row_id = "", std::string_view classes = "cards");

/// An entry of a description list, with `id` as the `data-testid` of `content`. Nothing if that is empty.
[[nodiscard]] Html definition_html(std::string_view term, const Content& content, std::string_view id = "");

}  // namespace ordeal::report
