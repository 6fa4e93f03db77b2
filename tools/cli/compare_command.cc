#include "tools/cli/compare_command.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/results/output_file.h"
#include "controller/store/store.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/terminal.h"
#include "tools/cli/text_table.h"
#include "tools/compare/page.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <memory>
#include <utility>

namespace ordeal::cli {
namespace {

struct CompareOptions {
  std::vector<std::string> runs;
  std::string report = compare::kComparisonFile;
};

std::string comparison_text(const compare::Comparison& comparison) {
  std::vector<TextRow> rows;
  for (const compare::Table& table : comparison.tables) {
    rows.emplace_back();
    rows.push_back({"", std::string(table.heading)});
    for (const compare::MeasuredRun& run : comparison.runs) rows.back().push_back(terminal_text(run.label));
    for (const compare::Row& row : table.rows) {
      rows.push_back({row.differs ? "*" : "", terminal_text(row.label)});
      for (const compare::Entry& entry : row.entries) rows.back().push_back(terminal_text(entry.text));
    }
  }
  return text_table(rows, output_columns());
}

Status check_comparison_file(const CompareOptions& options) {
  namespace names = report::file_names;
  for (const std::filesystem::path run : options.runs) {
    for (const char* file : {names::kHistory, names::kRunInfo, names::kVerdict, names::kPlanGiven,
                             names::kPlanExecuted, names::kReport}) {
      // Ignored: a file that does not exist cannot be replaced.
      if (std::error_code ignored; std::filesystem::equivalent(options.report, run / file, ignored))
        return invalid_argument(fmt::format("--report would replace a run's {}. Name another file", file));
    }
  }
  return report::check_output_file("--report", options.report, "");
}

Status compare_folders(const CompareOptions& options) {
  if (options.runs.size() < 2)
    return invalid_argument(
        "name at least two runs, as in `ordeal compare store/before/latest store/after/latest`");
  if (Status writable = check_comparison_file(options); !writable.ok()) return writable;
  std::vector<compare::MeasuredRun> runs;
  for (const std::string& folder : options.runs) {
    Result<compare::MeasuredRun> run = compare::measure_run(folder);
    if (!run.ok()) return run.error();
    runs.push_back(*std::move(run));
  }
  const compare::Comparison comparison = compare::compare_runs(std::move(runs));
  for (const compare::MeasuredRun& run : comparison.runs)
    print_line(fmt::format("{}: {}, seed {}, {}", run.label, run.folder.string(), run.info.seed,
                           to_text(run.stored.verdict)));
  return show_comparison(comparison, options.report);
}

}  // namespace

Status show_comparison(const compare::Comparison& comparison, const std::filesystem::path& page) {
  fmt::print("{}\n", comparison_text(comparison));
  for (const std::string& note : comparison.notes) fmt::print("{}", fit_output(printable(note) + "\n"));
  const std::vector<std::string>& rounds = comparison.differing_rounds;
  const std::string summary =
      fmt::format("rounds that differ: {}{}", fmt::join(rounds, "; "), rounds.empty() ? "none" : "");
  if (comparison.runs.size() > 1) fmt::print("{}", fit_output(printable(summary) + "\n"));
  Status written = report::write_output_file(page, compare::comparison_page(comparison, page));
  record_result({.name = "comparison",
                 .verdict = comparison.differs() ? "different" : "alike",
                 .summary = summary,
                 .report = written.ok() ? page.string() : "",
                 .details = compare::comparison_value(comparison)});
  if (written.ok()) fmt::print("report: {}\n", terminal_text(page.string(), 4096));
  return written;
}

void add_compare_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command =
      *app.add_subcommand("compare", "Put stored runs side by side, round by round, and mark what differs.");
  const auto options = std::make_shared<CompareOptions>();
  add_text(command, "runs", "FOLDER", options->runs,
           "Compare these runs. Name two or more folders, such as store/NAME/latest.");
  add_text(command, "--report", "FILE", options->report,
           "Write the page with charts to FILE. Default: comparison.html.");
  command.footer(
      "Exit codes: 0 compared, whatever the verdicts, 254 bad arguments or input, 255 internal error.\n"
      "See docs/guides/compare.md.");
  command.callback([options, &chosen] {
    chosen = [options] { return exit_with("compare", compare_folders(*options), Stage::kNoRun); };
  });
}

}  // namespace ordeal::cli
