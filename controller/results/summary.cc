#include "controller/results/summary.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/report/encode.h"
#include "controller/report/round_table.h"
#include "controller/results/output_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>

namespace ordeal::report {
namespace {

constexpr std::string_view kSummaryHeading = "## ordeal ";
/// GitHub takes at most 1 MiB.
constexpr std::size_t kSummaryResultsMax = 20;
constexpr std::size_t kSummaryRoundsMax = 100;
constexpr std::size_t kSummaryTextMax = 2000;

std::string markdown_text(std::string_view text) {
  return escape_markdown(terminal_text(text, kSummaryTextMax));
}

/// A fence ends only at a line of backticks, and each line here is one command.
std::string markdown_commands(const std::vector<std::string>& commands) {
  if (commands.empty()) return "";
  std::string out = "To play a failed round alone:\n\n```sh\n";
  for (const std::string& command : commands) out += terminal_text(command, kSummaryTextMax) + "\n";
  return out + "```\n\n";
}

std::string markdown_rounds(const std::vector<RoundResult>& rounds) {
  if (rounds.empty()) return "";
  std::string out = fmt::format("| {} |\n|", fmt::join(kRoundColumns, " | "));
  for (std::size_t i = 0; i < kRoundColumns.size(); ++i) out += "---|";
  std::vector<RoundResult> shown = worst_first(rounds);
  shown.resize(std::min(shown.size(), kSummaryRoundsMax));
  for (const RoundResult& round : shown) {
    RoundCells cells = round_cells(round);
    std::ranges::transform(cells, cells.begin(), markdown_text);
    if (round.outcome == RoundOutcome::kFailed && !has_only_known(round))
      cells.back() = "**" + cells.back() + "**";
    out += fmt::format("\n| {} |", fmt::join(cells, " | "));
  }
  return fmt::format(
      "{}\n\n{}{}.\n\n", out, round_counts_words(rounds),
      shown.size() < rounds.size() ? fmt::format(". These are the worst {}", shown.size()) : "");
}

std::string markdown_result(const CommandResult& result) {
  std::string out = fmt::format("### {}: {}\n\n", markdown_text(result.name), markdown_text(result.verdict));
  // With the label, no text stands at the start of a line, where a digit or a dash would begin a list.
  if (!result.summary.empty()) out += fmt::format("**Finding:** {}\n\n", markdown_text(result.summary));
  out += markdown_rounds(result.rounds) + markdown_commands(result.commands);
  for (const std::string& remark : result.remarks) out += fmt::format("- {}\n", markdown_text(remark));
  if (result.seed) out += fmt::format("- Seed: {}\n", *result.seed);
  if (!result.report.empty()) out += fmt::format("- Report: {}\n", markdown_text(result.report));
  return out + "\n";
}

}  // namespace

std::string results_markdown(std::string_view command, int exit_code, const ResultRecord& record) {
  const char* outcome = exit_code == kExitValid     ? "passed"
                        : exit_code == kExitInvalid ? "failed"
                        : exit_code == kExitUnknown ? "proved nothing"
                                                    : "ended with an error";
  std::string out = fmt::format("{}{} {} (exit code {})\n\n", kSummaryHeading, command, outcome, exit_code);
  for (const std::string& error : record.errors)
    out += fmt::format("**Error:** {}\n\n", markdown_text(error));
  std::vector<const CommandResult*> results;
  results.reserve(record.results.size());
  for (const TimedResult& timed : record.results) results.push_back(&timed.result);
  std::stable_partition(results.begin(), results.end(),
                        [](const CommandResult* each) { return each->exit_code != kExitValid; });
  for (std::size_t i = 0; i < std::min(results.size(), kSummaryResultsMax); ++i)
    out += markdown_result(*results[i]);
  if (results.size() > kSummaryResultsMax)
    out += fmt::format("The other {} are left out.\n", plural(results.size() - kSummaryResultsMax, "result"));
  return out;
}

Status begin_summary(std::string_view command, const std::filesystem::path& file) {
  std::error_code ignored;  // Ignored: check_output_file reports a folder that is missing.
  if (file.has_parent_path()) std::filesystem::create_directories(file.parent_path(), ignored);
  if (Status writable = check_output_file("--summary", file, ""); !writable.ok()) return writable;
  if (is_stream(file)) return {};
  if (std::string first;
      std::getline(std::ifstream(file) >> std::ws, first) && !first.starts_with(kSummaryHeading))
    return invalid_argument(
        fmt::format("--summary {}: the file exists and is not a summary of Ordeal. Name another file",
                    terminal_text(file.string())));
  return write_output_file(file,
                           results_markdown(command, kExitInternal, {{}, {"The command did not finish."}}));
}

}  // namespace ordeal::report
