#include "tools/cli/check_command.h"

#include "checkers/driver/driver.h"
#include "checkers/driver/large_blocks.h"
#include "checkers/formats/certificate.h"
#include "checkers/formats/jsonl.h"
#include "common/user_text.h"
#include "controller/campaign/check_report.h"
#include "controller/campaign/check_run.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/results/output_file.h"
#include "controller/results/verdict_text.h"
#include "controller/store/machine.h"
#include "controller/store/run_info.h"
#include "controller/systems/external/commands.h"
#include "controller/systems/external/program_model.h"
#include "controller/timeline/wording.h"
#include "tools/cli/brief_text.h"
#include "tools/cli/commands.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/rounds_text.h"
#include "tools/cli/terminal.h"
#include "tools/learn/check.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <set>
#include <vector>

namespace ordeal::cli {
namespace {

namespace fs = std::filesystem;

/// What the file calls the events at these positions; of transactions alone a position is a line.
void name_as_the_file_does(const campaign::CheckedRun& checked,
                           std::map<std::uint64_t, std::uint64_t>& numbers) {
  const CheckReport& report = checked.file;
  if (!report.transactions) {
    for (auto& [position, number] : numbers) number = checked.run.history.number(position);
    return;
  }
  const TransactionTable& table = *report.transactions;
  for (TransactionIndex t = 0; t < table.transaction_count(); ++t) {
    if (const auto found = numbers.find(table.origin(t)); found != numbers.end())
      found->second = table.number(t);
  }
}

/// For people, who look the operations up in the file.
Finding with_numbers_of_file(const campaign::CheckedRun& checked, Finding finding) {
  std::map<std::uint64_t, std::uint64_t> numbers;
  const auto for_each_step = [&finding](const auto& call) {
    for (Witness& witness : finding.witnesses) {
      for (std::vector<WitnessStep>* steps : {&witness.longest, &witness.stuck}) {
        for (WitnessStep& step : *steps) call(step);
      }
    }
  };
  for_each_step([&](const WitnessStep& step) { numbers.emplace(step.invoke, step.invoke); });
  name_as_the_file_does(checked, numbers);
  for_each_step([&](WitnessStep& step) { step.invoke = numbers.at(step.invoke); });
  return finding;
}

int refused(const Error& error) {
  return exit_with("check", error, Stage::kNoRun);
}

Status write_report(const CheckCommandOptions& options, const campaign::RunResult& checked) {
  const Result<report::ReportInput> input = campaign::report_input(checked);
  if (!input.ok()) return input.error();
  const Result<std::string> html = report::render_report(*input);
  if (!html.ok()) return html.error();
  if (Status written = report::write_output_file(options.report, *html); !written.ok()) return written;
  fmt::print("report: {}\n", options.report);
  return {};
}

Status write_certificate(const std::string& path, const campaign::CheckedRun& checked) {
  const CheckReport& report = checked.file;
  const std::string text = print_certificate(report.model, checked.run.history.size(), report.proofs);
  if (Status written = report::write_output_file(path, text); !written.ok()) return written;
  const Verdict verdict = report.findings.front().verdict;  // The model's, before what is said of a run.
  const bool proves =
      std::ranges::any_of(report.proofs, [&](const KeyProof& proof) { return proof.verdict == verdict; });
  fmt::print("certificate: {}{}\n", path,
             proves || verdict == Verdict::kUnknown
                 ? ""
                 : " (proves nothing: a limit was reached, or the verdict depends on data that certificates "
                   "omit, such as a server's version numbers)");
  return {};
}

/// What an earlier check left there would be taken for what this one found.
Status remove_older(const std::string& path) {
  std::error_code error;
  if (!report::is_stream(path) && fs::remove(report::place_of_output(path), error))
    fmt::print("minimised: removed {}, which an earlier check wrote\n", path);
  if (!error) return {};
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot remove {}, which an earlier check wrote: {}", path, error.message())};
}

std::string why_not_minimised(const campaign::CheckedRun& checked) {
  const CheckReport& report = checked.file;
  if (checked.run.verdict.verdict != report::RunVerdict::kInvalid)
    return "the history is not known to be invalid";
  const std::string& told = checked.run.verdict.headline.checker;
  if (report.findings.front().verdict == Verdict::kValid && !check_minimisable(told).ok())
    return fmt::format("a violation of {} cannot be minimised", terminal_text(told));
  return "no counterexample was found within the limits. Raise --seconds or --memory";
}

Status write_minimised(const std::string& path, const campaign::CheckedRun& checked) {
  const CheckReport& report = checked.file;
  const History& small = report.minimised;
  if (small.empty()) {
    fmt::print("minimised: nothing was written, because {}\n", why_not_minimised(checked));
    return remove_older(path);
  }
  if (Status written = report::write_output_file(path, print_jsonl(small)); !written.ok()) return written;
  const std::size_t events = report.transactions ? std::size_t{2} * report.transactions->transaction_count()
                                                 : checked.run.history.size();
  // The headline may tell the finding of another of the run's checkers.
  const std::string& told = checked.run.verdict.headline.checker;
  const bool is_other =
      !told.empty() && told != report.findings.front().checker && check_minimisable(told).ok();
  fmt::print("minimised: {} ({} of {} events{}{})\n", path, small.size(), events,
             report.transactions ? ", with synthetic times" : "", is_other ? ", for --model " + told : "");
  if (small.size() == events && small.size() > 2 * checked.run.verdict.headline.operations.size())
    fmt::print("note: no operation was left out. The report shows the ones that matter\n");
  return {};
}

/// Whether the report, the certificate and the minimised history can be written, as far as that can be seen
/// before a check that may take long. The error names the option and says what to do. No output may replace
/// the history, or another output.
Status check_outputs(const CheckCommandOptions& options, const std::string& history) {
  std::set<fs::path> outputs;
  for (const auto& [option, output] :
       {std::pair("--report", &options.report), std::pair("--certificate", &options.certificate),
        std::pair("--minimise", &options.minimise)}) {
    if (output->empty()) continue;
    if (Status writable = report::check_output_file(option, *output, history); !writable.ok())
      return writable;
    if (!outputs.insert(report::place_of_output(*output)).second) {
      return invalid_argument(
          fmt::format("{} {}: another flag writes to the same file. Name another file", option, *output));
    }
  }
  return {};
}

/// Writes those that were asked for, and says so.
Status write_outputs(const CheckCommandOptions& options, const campaign::CheckedRun& checked) {
  if (!options.report.empty()) {
    if (Status written = write_report(options, checked.run); !written.ok()) return written;
  }
  if (!options.certificate.empty()) {
    if (Status written = write_certificate(options.certificate, checked); !written.ok()) return written;
  }
  return options.minimise.empty() ? Status() : write_minimised(options.minimise, checked);
}

void print_checked(const campaign::CheckedRun& checked, const report::VerdictRecord& verdict,
                   const std::string& reasoning) {
  const CheckReport& file = checked.file;
  for (const std::string& note : file.notes) fmt::print(stderr, "note: {}\n", terminal_text(note, 2000));
  fmt::print("{}", violation_text(verdict, checked.run.history, checked.run.info));
  fmt::print("{}{}", rounds_text(checked.run), is_verbose() ? reasoning : checks_text(verdict));
  fmt::print("{} operation{} as {}, model {}, {:.3f} s ({:.3f} s for reading)\n",
             report::count_words(file.operations), file.operations == 1 ? "" : "s", to_text(file.format),
             file.model, file.seconds, file.seconds_reading);
  fmt::print("{}{}", reservations_text(verdict), verdict_line(report::to_text(verdict.verdict)));
}

/// `own_model` has the checker of --model-program, or is empty.
int check_one(const CheckCommandOptions& options, std::span<const std::unique_ptr<Checker>> own_model) {
  const std::string history = history_path(options.path, options.format);
  if (const Status writable = check_outputs(options, history); !writable.ok())
    return refused(writable.error());
  CheckOptions check;
  check.model = own_model.empty() ? options.model : kOwnModel;
  check.checkers = own_model;
  check.format = options.format;
  check.limits.seconds = options.seconds;
  check.limits.memory_bytes = options.memory_mb << 20;
  if (options.steps > 0) check.limits.steps_max = options.steps;
  check.needs_times = !options.report.empty();
  check.prove = !options.certificate.empty();
  check.minimise = !options.minimise.empty();
  const Result<campaign::CheckedRun> checked = campaign::check_run(history, check, options.system);
  if (!checked.ok()) return refused(checked.error());
  report::VerdictRecord verdict = checked->run.verdict;
  for (Finding& finding : verdict.findings) finding = with_numbers_of_file(*checked, std::move(finding));
  CommandResult result = result_of(checked->run.info, checked->run.verdict, "");
  result.name = options.path;
  result.seed.reset();
  result.text.clear();
  for (const Finding& finding : verdict.findings) result.text += report::finding_text(finding);
  print_checked(*checked, verdict, result.text);
  result.text += report::differences_text(verdict.findings) + report::unchecked_text(verdict.unchecked);
  std::fflush(stdout);  // The verdict stands, whatever becomes of the files.
  const Status written = write_outputs(options, *checked);
  const bool asked_for_more =
      is_verbose() || !(options.report + options.minimise + options.certificate).empty();
  if (verdict.verdict == report::RunVerdict::kInvalid && !asked_for_more && options.more_paths.empty())
    fmt::print("{}",
               next_line("add --verbose for the checker's reasoning, or --report report.html for a picture"));
  if (written.ok()) result.report = options.report;
  record_result(std::move(result));
  return written.ok() ? verdict.exit_code : refused(written.error());
}

}  // namespace

std::uint64_t usual_memory_mb() {
  constexpr std::uint64_t kMost = 4096;
  constexpr std::uint64_t kLeast = 256;
  std::uint64_t bytes = report::describe_machine().memory_bytes / 4;
  // Under `ulimit -v` a clear refusal has to come before the failed allocation. A growing buffer exists
  // twice.
  if (rlimit cap{}; ::getrlimit(RLIMIT_AS, &cap) == 0)
    bytes = std::min<std::uint64_t>(bytes, cap.rlim_cur / 3);
  return std::clamp(bytes >> 20, kLeast, kMost);
}

std::string history_path(const std::string& path, const std::string& format) {
  if (path == "-") return "/dev/stdin";
  const Result<HistoryFormat> named = parse_format_name(format);
  return named.ok() && is_folder_format(*named) ? path : find_history(path);
}

void add_history_path(CLI::App& command, std::string& path) {
  command
      .add_option("path", path,
                  "Read the history from this path. It is a file (plain or gzip), the folder of an Ordeal or "
                  "Jepsen run, an etcd robustness report, or a folder of logs with --format cobra. The path "
                  "- is standard input.")
      ->required();
}

void add_check_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("check", "Check a recorded history against a consistency model.");
  const auto options = std::make_shared<CheckCommandOptions>();
  add_history_path(command, options->path);
  command.add_option("more", options->more_paths, "Also check these histories, each by itself.");
  add_value(command, "--model", "MODEL", options->model,
            "Check against this model. See `ordeal list models`. Default: the model of the stored run, "
            "causal-convergence for formats without times, and otherwise register. Transactions need this "
            "flag.");
  add_text(
      command, "--model-program", "COMMAND", options->model_program,
      "Check linearizability against your own model, which this command runs. See docs/formats/model.md.")
      ->excludes("--model");
  add_text(command, "--system", "FOLDER", options->system,
           "Run the checker program and the model program of the system in this folder on a stored run. "
           "Without this flag, "
           "neither runs.")
      ->transform(found_by(campaign::find_system));
  add_value(command, "--format", "FORMAT", options->format,
            "Read this format. See `ordeal list formats`. Default: detected from the content.");
  command
      .add_option("--seconds", options->seconds, "Give up after this time. 0 means no limit. Default: 60.")
      ->transform(seconds_from(0));
  command
      .add_option("--memory", options->memory_mb,
                  "Give up at N MiB of memory. Default: a quarter of the RAM, from 256 to 4096.")
      ->transform(mebibytes())
      ->check(whole_number(1, 1 << 20));
  add_number(command, "--steps", {0}, options->steps,
             "Give up after N search states for one key. Default: 0, which means no limit.");
  add_text(command, "--certificate", "FILE", options->certificate,
           "Write a proof of the verdict to FILE, which ordeal-verify can check. This doubles the checking "
           "time. It is available for linearizable models, sequential, repeatable-read, and "
           "snapshot-isolation and stronger levels, but not for histories of queries.");
  add_text(
      command, "--minimise,--minimize", "FILE", options->minimise,
      "Reduce an invalid history to a small counterexample, and write it to FILE. This is not "
      "available for availability, bank-transfers, convergence, crdt-*, echo, kafka-*, leases, revisions or "
      "maelstrom-*.");
  add_text(command, "--report", "FILE", options->report, "Write an HTML report to FILE.");
  add_verbose_flag(command);
  command.callback([options, &chosen] { chosen = [options] { return check_command(*options); }; });
}

int check_command(const CheckCommandOptions& options) {
  if (const Status allowed = learn::refuse_call_from_homework(options.path); !allowed.ok())
    return refused(allowed.error());
  tune_large_blocks();
  const std::vector<std::string> model_words = split_command(options.model_program);
  if (!options.model_program.empty() && model_words.empty())
    return refused(invalid_argument("--model-program needs a command, such as 'python3 model.py'"));
  // One for each history, because a program that has failed stays failed.
  const auto own_model = [&] {
    std::vector<std::unique_ptr<Checker>> checkers;
    if (!options.model_program.empty())
      checkers.push_back(
          env::make_model_program_checker({model_words, "."}, {}, {}, options.memory_mb << 20));
    return checkers;
  };
  if (options.more_paths.empty()) return check_one(options, own_model());
  if (!(options.report + options.certificate + options.minimise).empty())
    return refused(
        invalid_argument("--report, --certificate and --minimise take one history. Check each by itself"));
  std::vector<std::string> paths = options.more_paths;
  paths.insert(paths.begin(), options.path);
  CheckCommandOptions one = options;
  std::string table;
  int worst = kExitValid;
  for (const std::string& path : paths) {
    one.path = path;
    fmt::print("{}:\n", terminal_text(path, 4096));
    std::fflush(stdout);
    const int code = check_one(one, own_model());
    fmt::print("\n");
    table += fmt::format("  {:<8} {}\n", report::verdict_of_exit(code), terminal_text(path, 4096));
    worst = worst_exit(worst, code);
  }
  fmt::print("{} histories:\n{}", paths.size(), table);
  return worst;
}

}  // namespace ordeal::cli
