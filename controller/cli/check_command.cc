#include "controller/cli/check_command.h"

#include "checkers/driver/driver.h"
#include "checkers/driver/large_blocks.h"
#include "controller/campaign/check_report.h"
#include "controller/campaign/stored_run.h"
#include "controller/cli/check_outputs.h"
#include "controller/cli/exit_code.h"
#include "controller/cli/numbers.h"
#include "controller/cli/verdict_text.h"
#include "controller/plan/lock_rules.h"
#include "controller/store/machine.h"
#include "controller/store/run_info.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <optional>
#include <vector>

namespace ordeal::cli {
namespace {

namespace fs = std::filesystem;

/// What the file calls the events at these positions; of transactions alone a position is a line.
void name_as_the_file_does(const CheckReport& report, std::map<std::uint64_t, std::uint64_t>& numbers) {
  if (!report.transactions) {
    for (auto& [position, number] : numbers) number = report.history.number(position);
    return;
  }
  const TransactionTable& table = *report.transactions;
  for (TransactionIndex t = 0; t < table.transaction_count(); ++t) {
    if (const auto found = numbers.find(table.origin(t)); found != numbers.end())
      found->second = table.number(t);
  }
}

/// For people, who look the operations up in the file.
Finding with_numbers_of_file(const CheckReport& report, Finding finding) {
  std::map<std::uint64_t, std::uint64_t> numbers;
  const auto for_each_step = [&finding](const auto& call) {
    for (Witness& witness : finding.witnesses) {
      for (std::vector<WitnessStep>* steps : {&witness.longest, &witness.stuck}) {
        for (WitnessStep& step : *steps) call(step);
      }
    }
  };
  for_each_step([&](const WitnessStep& step) { numbers.emplace(step.invoke, step.invoke); });
  name_as_the_file_does(report, numbers);
  for_each_step([&](WitnessStep& step) { step.invoke = numbers.at(step.invoke); });
  return finding;
}

int refused(const Error& error) {
  fmt::print(stderr, "ordeal check: {}\n", error.message);
  return exit_of_error(error);
}

}  // namespace

std::uint64_t usual_memory_mb() {
  constexpr std::uint64_t kMost = 4096;
  constexpr std::uint64_t kLeast = 256;
  return std::clamp(report::describe_machine().memory_bytes / 4 >> 20, kLeast, kMost);
}

int exit_of_error(const Error& error) {
  switch (error.code) {
    case ErrorCode::kInvalidArgument:
    case ErrorCode::kUnsupported:
    case ErrorCode::kNotFound:
    case ErrorCode::kPermissionDenied:
    case ErrorCode::kResourceExhausted:
    case ErrorCode::kCorruption:
      return kExitArguments;
    default:
      return kExitInternal;
  }
}

std::string history_path(const std::string& path, const std::string& format) {
  const Result<HistoryFormat> named = parse_format_name(format);
  return named.ok() && is_folder_format(*named) ? path : find_history(path);
}

void add_check_options(CLI::App& command, CheckCommandOptions& options) {
  command
      .add_option("path", options.path,
                  "history file (plain or gzip), a run's directory, ours or Jepsen's, or a folder: a report "
                  "of etcd's "
                  "robustness tests, or logs with --format cobra")
      ->required();
  command.add_option("--model", options.model, "what the history should be; see `ordeal list models`");
  command.add_option("--format", options.format,
                     "how it is written; default: by its content; see `ordeal list formats`");
  command.add_option("--seconds", options.seconds, "give up after so many seconds; 0: never")
      ->capture_default_str()
      ->check(seconds_from(0));
  command.add_option("--memory", options.memory_mb, "give up at so many MiB")
      ->capture_default_str()
      ->check(whole_number(1, 1 << 20));
  command.add_option("--steps", options.steps, "give up after so many states of one key; 0: never")
      ->check(whole_number(0));
  command
      .add_option("--certificate", options.certificate,
                  "file for what the verdict rests on, for ordeal-verify; takes as long again; for "
                  "linearizable models and levels from snapshot-isolation on")
      ->check(not_empty());
  command
      .add_option("--minimise", options.minimise,
                  "file for a bad history without what its violation does not need, which is invalid "
                  "still; for all models but availability, convergence, crdt-* and kafka-*")
      ->check(not_empty());
  command.add_option("--report", options.report, "file for the report: the verdict, drawn, as HTML")
      ->check(not_empty());
}

int check_command(const CheckCommandOptions& options) {
  tune_large_blocks();
  const std::string history = history_path(options.path, options.format);
  if (const Status writable = check_outputs(options, history); !writable.ok())
    return refused(writable.error());
  const std::optional<fs::path> run = run_directory(history);
  std::vector<std::string> vacuous;
  if (run) vacuous = vacuous_reasons(*run);
  CheckOptions check;
  check.model = run && options.model.empty() ? model_of_workload(*run) : options.model;
  std::vector<std::unique_ptr<Checker>> checkers;
  if (run && options.model.empty()) checkers = checkers_of_workload(*run);
  check.checkers = checkers;
  check.format = options.format;
  check.limits.seconds = options.seconds;
  check.limits.memory_bytes = options.memory_mb << 20;
  if (options.steps > 0) check.limits.steps_max = options.steps;
  check.needs_times = !options.report.empty();
  check.prove = !options.certificate.empty();
  check.minimise = !options.minimise.empty();
  Result<CheckReport> report = check_file(history, check);
  if (!report.ok()) return refused(report.error());
  // Whoever names a model wants to know that alone.
  if (run && options.model.empty() && !report->transactions) {
    for (Finding& finding : judge_cluster(*run, report->history))
      report->findings.push_back(std::move(finding));
  }
  if (const auto reason = run ? why_run_beyond_promise(*run, report->findings) : std::nullopt)
    note_beyond_promise(*reason, report->findings);
  if (report->verdict() == Verdict::kInvalid) vacuous.clear();  // It proves that something is wrong.
  for (const std::string& note : report->notes) fmt::print(stderr, "note: {}\n", note);
  fmt::print("{}", headline_text(headline_of(*report, history)));
  std::vector<Finding> told = report->findings;
  worst_first(told);
  for (const Finding& finding : told) fmt::print("{}", finding_text(with_numbers_of_file(*report, finding)));
  fmt::print("{} operations as {}, model {}, {:.3f} s of which {:.3f} s reading\n", report->operations,
             to_text(report->format), report->model, report->seconds, report->seconds_reading);
  for (const std::string& reason : vacuous) fmt::print("vacuous: {}\n", reason);
  const report::RunVerdict verdict = report::judge(report->findings, vacuous);
  fmt::print("verdict: {}\n", report::to_text(verdict));
  std::fflush(stdout);  // The verdict stands, whatever becomes of the files.
  if (const Status written = write_outputs(options, *report, vacuous); !written.ok())
    return refused(written.error());
  return report::exit_code(verdict);
}

}  // namespace ordeal::cli
