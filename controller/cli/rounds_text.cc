#include "controller/cli/rounds_text.h"

#include "common/user_text.h"
#include "controller/cli/terminal.h"
#include "controller/cli/text_table.h"
#include "controller/report/round_table.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

namespace ordeal::cli {
namespace {

constexpr std::size_t kRoundsShownMax = 20;
constexpr std::size_t kRoundReasonMax = 200;

}  // namespace

std::string rounds_text(const std::vector<report::RoundResult>& rounds, std::optional<std::size_t> columns) {
  if (rounds.empty()) return "";
  std::vector<report::RoundResult> shown = report::worst_first(rounds);
  if (columns && shown.size() > kRoundsShownMax) shown.resize(kRoundsShownMax);
  const std::size_t width = columns.value_or(std::string::npos);
  std::vector<TextRow> rows = {TextRow(report::kRoundColumns.begin(), report::kRoundColumns.end())};
  for (const report::RoundResult& round : shown) {
    const report::RoundCells cells = report::round_cells(round);
    rows.emplace_back(cells.begin(), cells.end());
  }
  std::string out = text_table(rows, width);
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
  return rounds_text(result.verdict.rounds, is_verbose() ? std::nullopt : std::optional(output_columns()));
}

}  // namespace ordeal::cli
