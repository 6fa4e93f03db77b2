#include "controller/results/command_result.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/report/encode.h"
#include "controller/report/known_text.h"
#include "controller/report/round_table.h"
#include "controller/results/output_file.h"
#include "controller/results/verdict_text.h"
#include "controller/store/run_json.h"
#include "controller/store/store.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fstream>
#include <map>
#include <set>
#include <utility>

namespace ordeal::report {
namespace {

/// The test cases of a JUnit file.
struct JunitCases {
  std::string xml;
  int tests = 0;
  std::map<std::string_view, int> by_element;

  /// `element` is "failure", "error" or "skipped", or empty if the case passed.
  void add(std::string_view group, const std::string& name, const TimedResult& timed,
           std::string_view element) {
    const CommandResult& result = timed.result;
    std::string text = result.text;
    if (result.seed) text += fmt::format("seed: {}\n", *result.seed);
    if (!result.report.empty()) text += fmt::format("report: {}\n", result.report);
    const std::string type =
        element == "skipped" ? "" : fmt::format(R"( type="{}")", escape_html(result.verdict));
    const std::string inner =
        element.empty() ? fmt::format("<system-out>{}</system-out>", escape_html(text))
                        : fmt::format(R"(<{0}{1} message="{2}">{3}</{0}>)", element, type,
                                      escape_html(result.summary.empty() ? result.verdict : result.summary),
                                      escape_html(text));
    xml += fmt::format(
        "    <testcase classname=\"ordeal.{}\" name=\"{}\" time=\"{:.3f}\">\n      {}\n    </testcase>\n",
        group, escape_html(name), timed.length.seconds(), inner);
    ++tests;
    ++by_element[element];
  }

  /// They take no time, because the run's case has all of it.
  void add_rounds(std::string_view command, const std::string& name, const CommandResult& run) {
    // By RoundOutcome.
    const std::array elements = {"", run.exit_code == kExitUnknown ? "error" : "skipped", "failure"};
    std::set<std::string> names;
    for (const RoundResult& round : worst_first(run.rounds)) {
      // A round's name is the same with every seed, so a CI server can follow its case from run to run.
      // How often a name comes may depend on the seed, so its worst round stands for all.
      const std::string& round_name = round.name.empty() ? round.fault : round.name;
      if (!names.insert(round_name).second) continue;
      const RoundCells cells = round_cells(round);
      const bool is_known = has_only_known(round);
      CommandResult result{.name = fmt::format("{}: {}", name, terminal_text(round_name)),
                           .verdict = cells.back(),
                           .summary = is_known ? "known: " + known_reasons(round) : round.why,
                           .seed = run.seed,
                           .report = run.report};
      for (std::size_t i = 0; i < cells.size(); ++i)
        result.text += fmt::format("{}: {}\n", kRoundColumns.at(i), cells.at(i));
      add(fmt::format("{}.rounds", command), result.name, {result, Duration()},
          is_known ? "skipped" : elements.at(static_cast<std::size_t>(round.outcome)));
    }
  }
};

}  // namespace

std::string results_json(std::string_view command, int exit_code, const ResultRecord& record) {
  const auto text_or_null = [](const std::string& text) {
    return text.empty() ? Value() : Value(printable(text));
  };
  Value::List results;
  for (const TimedResult& timed : record.results) {
    const CommandResult& result = timed.result;
    // A seed is text, as in run.json, because many readers round numbers of 64 bits.
    results.emplace_back(Value::Map{{"name", printable(result.name)},
                                    {"verdict", result.verdict},
                                    {"exit_code", result.exit_code},
                                    {"summary", text_or_null(result.summary)},
                                    {"seed", text_or_null(result.seed ? std::to_string(*result.seed) : "")},
                                    {"report", text_or_null(result.report)},
                                    {"milliseconds", timed.length.ms()},
                                    {"details", result.details}});
  }
  return print_json(Value::Map{{"format", 1},
                               {"command", command},
                               {"exit_code", exit_code},
                               {"results", std::move(results)},
                               {"errors", Value::List(record.errors.begin(), record.errors.end())}}) +
         "\n";
}

std::string results_junit(std::string_view command, int exit_code, ResultRecord record) {
  int worst = kExitValid;
  for (const TimedResult& timed : record.results) worst = worst_exit(worst, timed.result.exit_code);
  // The file must never look better than the exit code.
  if (record.results.empty() || worst_exit(worst, exit_code) != worst || !record.errors.empty()) {
    const int code = record.errors.empty() ? exit_code : kExitInternal;
    const std::string errors = fmt::format("{}\n", fmt::join(record.errors, "\n"));
    record.results.push_back({{fmt::format("ordeal {}", command), code, verdict_of_exit(code),
                               errors.substr(0, errors.find('\n')), errors},
                              Duration()});
  }
  JunitCases cases;
  std::map<std::string, int> names;
  Duration length;
  for (const TimedResult& timed : record.results) {
    std::string name = timed.result.name;
    if (const int repeat = ++names[name]; repeat > 1) name += fmt::format(" ({})", repeat);
    const int code = timed.result.exit_code;
    // An inconclusive result is an error and not a skipped test, which CI systems would show as green.
    cases.add(command, name, timed, code == kExitValid ? "" : code == kExitInvalid ? "failure" : "error");
    cases.add_rounds(command, name, timed.result);
    length += timed.length;
  }
  const std::string counts =
      fmt::format(R"(name="ordeal {}" tests="{}" failures="{}" errors="{}" time="{:.3f}")", command,
                  cases.tests, cases.by_element["failure"], cases.by_element["error"], length.seconds());
  const int skipped = cases.by_element["skipped"];
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {0}>\n  <testsuite {0}{2}>\n{1}  "
      "</testsuite>\n"
      "</testsuites>\n",
      counts, cases.xml, skipped == 0 ? "" : fmt::format(R"( skipped="{}")", skipped));
}

Status begin_junit(std::string_view command, const std::filesystem::path& file) {
  std::error_code ignored;  // Ignored: check_output_file reports a folder that is missing.
  if (file.has_parent_path()) std::filesystem::create_directories(file.parent_path(), ignored);
  if (Status writable = check_output_file("--junit", file, ""); !writable.ok()) return writable;
  // In `ordeal check --junit a.jsonl b.jsonl` the name of the output was forgotten.
  if (char first = '<'; (std::ifstream(file) >> first) && first != '<') {
    return invalid_argument(fmt::format("--junit {}: the file exists and is not XML. Name another file",
                                        terminal_text(file.string())));
  }
  const ResultRecord unfinished{{}, {"The command did not finish."}};
  return write_output_file(file, results_junit(command, kExitInternal, unfinished));
}

CommandResult result_of(const RunInfo& info, const VerdictRecord& verdict,
                        const std::filesystem::path& directory) {
  CommandResult result{info.name, verdict.exit_code, std::string(to_text(verdict.verdict)),
                       verdict.headline.text};
  for (const Finding& finding : verdict.findings) {
    result.text += finding_text(finding);
    if (result.summary.empty() && finding.verdict != Verdict::kValid) result.summary = finding.why;
  }
  for (const std::string& reason : texts_of(verdict.vacuous)) {
    result.text += fmt::format("vacuous: {}\n", reason);
    if (result.summary.empty()) result.summary = reason;
  }
  result.text += unchecked_text(verdict.unchecked);
  result.seed = info.seed;
  result.rounds = all_rounds(verdict);
  for (const CopyResult& copy : verdict.copies) {
    if (!copy.headline.empty())
      result.remarks.push_back(fmt::format("Copy {}: {}", copy.number, copy.headline));
  }
  if (verdict.without_known) result.remarks.push_back(known_words(verdict));
  for (const std::string& line : known_lines(result.rounds)) result.remarks.push_back("Known: " + line);
  for (const std::string& reason : texts_of(verdict.vacuous)) result.remarks.push_back("Vacuous: " + reason);
  for (const Unchecked& entry : verdict.unchecked) result.remarks.push_back("Not checked: " + entry.text);
  for (const RoundResult& round : first_failures(result.rounds)) {
    if (std::string command = replay_command(info, round); !command.empty())
      result.commands.push_back(std::move(command));
  }
  if (!directory.empty()) result.report = directory / file_names::kReport;
  if (Result<Value> details = parse_json(print_verdict(verdict)); details.ok())
    result.details = *std::move(details);
  return result;
}

std::string verdict_of_exit(int exit_code) {
  return exit_code == kExitValid     ? "valid"
         : exit_code == kExitInvalid ? "invalid"
         : exit_code == kExitUnknown ? "unknown"
                                     : "error";
}

}  // namespace ordeal::report
