#include "controller/results/command_result.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/report/encode.h"
#include "controller/results/output_file.h"
#include "controller/results/verdict_text.h"
#include "controller/store/run_json.h"
#include "controller/store/store.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fstream>
#include <map>
#include <utility>

namespace ordeal::report {
namespace {

std::string junit_case(std::string_view command, const std::string& name, const TimedResult& timed) {
  const CommandResult& result = timed.result;
  std::string text = result.text;
  if (result.seed) text += fmt::format("seed: {}\n", *result.seed);
  if (!result.report.empty()) text += fmt::format("report: {}\n", result.report);
  // An inconclusive result is an error and not a skipped test, which CI systems would show as green.
  const std::string inner =
      result.exit_code == kExitValid
          ? fmt::format("<system-out>{}</system-out>", escape_html(text))
          : fmt::format(R"(<{0} type="{1}" message="{2}">{3}</{0}>)",
                        result.exit_code == kExitInvalid ? "failure" : "error", escape_html(result.verdict),
                        escape_html(result.summary.empty() ? result.verdict : result.summary),
                        escape_html(text));
  return fmt::format(
      "    <testcase classname=\"ordeal.{}\" name=\"{}\" time=\"{:.3f}\">\n      {}\n    </testcase>\n",
      command, escape_html(name), timed.length.seconds(), inner);
}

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
  std::string cases;
  std::map<std::string, int> names;
  int failures = 0;
  int errors = 0;
  Duration length;
  for (const TimedResult& timed : record.results) {
    const std::string& name = timed.result.name;
    const int repeat = ++names[name];
    cases += junit_case(command, repeat == 1 ? name : fmt::format("{} ({})", name, repeat), timed);
    if (timed.result.exit_code != kExitValid) ++(timed.result.exit_code == kExitInvalid ? failures : errors);
    length += timed.length;
  }
  const std::string counts =
      fmt::format(R"(name="ordeal {}" tests="{}" failures="{}" errors="{}" time="{:.3f}")", command,
                  record.results.size(), failures, errors, length.seconds());
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {0}>\n  <testsuite {0}>\n{1}  </testsuite>\n"
      "</testsuites>\n",
      counts, cases);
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
