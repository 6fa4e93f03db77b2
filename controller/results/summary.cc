#include "controller/results/summary.h"

#include "checkers/detail_members.h"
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
/// One race fails many rounds, and its finding stands above them.
constexpr std::size_t kSummaryRacesMax = 10;
constexpr std::size_t kSummaryTextMax = 2000;

std::string markdown_text(std::string_view text) {
  return escape_markdown(terminal_text(text, kSummaryTextMax));
}

/// A fence ends only at a line of backticks, and each line here is one command.
std::string markdown_commands(const std::vector<std::string>& commands) {
  if (commands.empty()) return "";
  std::string out = "To repeat a failed round alone:\n\n```sh\n";
  for (const std::string& command : commands) out += terminal_text(command, kSummaryTextMax) + "\n";
  return out + "```\n\n";
}

/// Returns the finding of the workload `races`, or null.
const Value* races_in(const CommandResult& result) {
  for (const Value& finding : detail_list(result.details, "findings")) {
    if (detail_text(finding, "checker") == "races") return &finding;
  }
  return nullptr;
}

std::string markdown_findings(const CommandResult& result) {
  // With the label, no text stands at the start of a line, where a digit or a dash would begin a list.
  const auto labelled = [](const char* label, const std::string& text) {
    return fmt::format("**{}:** {}\n\n", label, markdown_text(text));
  };
  std::string out = result.summary.empty() ? "" : labelled("Finding", result.summary);
  const Value* races = races_in(result);
  if (races == nullptr) return out;
  for (const Value& race : detail_list(races->member("details"), "races")) {
    const std::string text = detail_text(race, "text");
    if (!result.summary.contains(text))
      out += labelled(detail_text(race, "code") == "differs" ? "Differs" : "Finding", text);
  }
  return out;
}

std::string markdown_rounds(const std::vector<RoundResult>& rounds, bool is_race) {
  if (rounds.empty()) return "";
  const std::vector<std::string> columns = shown_columns(is_race);
  std::string out = fmt::format("| {} |\n|", fmt::join(columns, " | "));
  for (std::size_t i = 0; i < columns.size(); ++i) out += "---|";
  std::vector<RoundResult> shown = worst_first(rounds);
  shown.resize(std::min(shown.size(), is_race ? kSummaryRacesMax : kSummaryRoundsMax));
  for (const RoundResult& round : shown) {
    std::vector<std::string> cells = shown_cells(round_cells(round), is_race);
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
  out += markdown_findings(result) + markdown_rounds(result.rounds, races_in(result) != nullptr) +
         markdown_commands(result.commands);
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
