#include "controller/cli/rounds_text.h"

#include "common/user_text.h"
#include "controller/campaign/stored_run.h"
#include "controller/cli/terminal.h"
#include "controller/plan/system_kind.h"
#include "controller/report/round_table.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

namespace ordeal::cli {
namespace {

constexpr std::size_t kRoundsShownMax = 20;
constexpr std::size_t kRoundReasonMax = 200;
constexpr std::size_t kRoundCellGap = 2;

using RoundWidths = std::array<std::size_t, report::kRoundColumns.size()>;

RoundWidths fit_round_columns(const std::vector<report::RoundCells>& rows, std::size_t columns) {
  RoundWidths widths{};
  for (const report::RoundCells& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i)
      widths.at(i) = std::max(widths.at(i), characters_in(row.at(i)));
  }
  while (std::accumulate(widths.begin(), widths.end(), kRoundCellGap * (widths.size() - 1)) > columns &&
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
  return line + std::string(width + kRoundCellGap - characters_in(line), ' ');
}

/// A long cell goes on in the next line, because its end may qualify its start.
std::string round_row_text(report::RoundCells cells, const RoundWidths& widths) {
  std::string out;
  while (!std::ranges::all_of(cells, [](const std::string& cell) { return cell.empty(); })) {
    for (std::size_t i = 0; i < cells.size(); ++i) out += take_cell_line(cells.at(i), widths.at(i));
    out.erase(out.find_last_not_of(' ') + 1) += '\n';
  }
  return out;
}

}  // namespace

std::string rounds_text(const std::vector<report::RoundResult>& rounds, std::optional<std::size_t> columns) {
  if (rounds.empty()) return "";
  std::vector<report::RoundResult> shown = report::worst_first(rounds);
  if (columns && shown.size() > kRoundsShownMax) shown.resize(kRoundsShownMax);
  const std::size_t width = columns.value_or(std::string::npos);
  std::vector<report::RoundCells> rows(1);
  std::ranges::copy(report::kRoundColumns, rows.front().begin());
  std::ranges::transform(shown, std::back_inserter(rows), report::round_cells);
  const RoundWidths widths = fit_round_columns(rows, width);
  std::string out;
  for (const report::RoundCells& row : rows) out += round_row_text(row, widths);
  std::string counts = report::round_counts_words(rounds);
  if (shown.size() < rounds.size())
    counts += fmt::format(". These are the worst {}. --verbose and the report show all", shown.size());
  out += wrap_line(counts, width, 2) + '\n';
  for (const report::RoundResult& round : shown) {
    if (round.why.empty()) continue;
    const std::string why = terminal_text(round.why, round.why.size());
    out += wrap_line(fmt::format("  round {}: {}", round.number,
                                 columns ? report::clip(why, kRoundReasonMax) : why),
                     width, 4) +
           '\n';
  }
  return out + '\n';
}

std::string rounds_text(const campaign::RunResult& result) {
  if (is_verbose() || result.verdict.rounds.empty()) return rounds_text(result.verdict.rounds, std::nullopt);
  const std::optional<Plan> plan = campaign::executed_plan(result.directory);
  return plan && system_kind(*plan).can_be_simulated ? ""
                                                     : rounds_text(result.verdict.rounds, output_columns());
}

}  // namespace ordeal::cli
