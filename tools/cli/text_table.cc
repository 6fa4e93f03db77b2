#include "tools/cli/text_table.h"

#include "tools/cli/terminal.h"

#include <algorithm>
#include <numeric>

namespace ordeal::cli {
namespace {

constexpr std::size_t kCellGap = 2;

std::vector<std::size_t> fit_columns(const std::vector<TextRow>& rows, std::size_t columns) {
  std::vector<std::size_t> widths(1);
  for (const TextRow& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], characters_in(row[i]));
  }
  while (std::accumulate(widths.begin(), widths.end(), kCellGap * (widths.size() - 1)) > columns &&
         std::ranges::max(widths) > 1)
    --*std::ranges::max_element(widths);
  return widths;
}

/// Removes the first line of a cell, which ends at a space if it can.
std::string take_cell_line(std::string& cell, std::size_t width) {
  std::size_t end = 0;
  while (end < cell.size() && characters_in(std::string_view(cell).substr(0, end + 1)) <= width) ++end;
  if (end < cell.size()) end = std::min(end, cell.rfind(' ', end));
  const std::string line = cell.substr(0, end);
  cell.erase(0, cell.find_first_not_of(' ', end));
  return line + std::string(width + kCellGap - characters_in(line), ' ');
}

/// A long cell goes on in the next line, because its end may qualify its start.
std::string table_row_text(TextRow cells, const std::vector<std::size_t>& widths) {
  std::string out;
  while (!std::ranges::all_of(cells, [](const std::string& cell) { return cell.empty(); })) {
    for (std::size_t i = 0; i < cells.size(); ++i) out += take_cell_line(cells[i], widths[i]);
    out.erase(out.find_last_not_of(' ') + 1) += '\n';
  }
  return out;
}

}  // namespace

std::string text_table(const std::vector<TextRow>& rows, std::size_t columns) {
  const std::vector<std::size_t> widths = fit_columns(rows, columns);
  std::string out;
  for (const TextRow& row : rows) out += row.empty() ? "\n" : table_row_text(row, widths);
  return out;
}

}  // namespace ordeal::cli
