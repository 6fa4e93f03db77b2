#include "controller/cli/check_command.h"

#include "checkers/driver/driver.h"
#include "checkers/formats/certificate.h"
#include "checkers/formats/jsonl.h"
#include "common/user_text.h"
#include "controller/campaign/check_report.h"
#include "controller/cli/output_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>

namespace ordeal::cli {
namespace {

namespace fs = std::filesystem;

Status write_report(const CheckCommandOptions& options, const campaign::RunResult& checked) {
  const Result<report::ReportInput> input = campaign::report_input(checked);
  if (!input.ok()) return input.error();
  const Result<std::string> html = report::render_report(*input);
  if (!html.ok()) return html.error();
  if (Status written = write_output_file(options.report, *html); !written.ok()) return written;
  fmt::print("report: {}\n", options.report);
  return {};
}

Status write_certificate(const std::string& path, const campaign::CheckedRun& checked) {
  const CheckReport& report = checked.file;
  const std::string text = print_certificate(report.model, checked.run.history.size(), report.proofs);
  if (Status written = write_output_file(path, text); !written.ok()) return written;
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
  if (!is_stream(path) && fs::remove(place_of_output(path), error))
    fmt::print("minimised: removed {}, which an earlier check wrote\n", path);
  if (!error) return {};
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot remove {}, which an earlier check wrote: {}", path, error.message())};
}

std::string why_not_minimised(const campaign::CheckedRun& checked) {
  const CheckReport& report = checked.file;
  if (report.verdict() != Verdict::kInvalid) return "the history is not known to be invalid";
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
  if (Status written = write_output_file(path, print_jsonl(small)); !written.ok()) return written;
  const std::size_t events = report.transactions ? std::size_t{2} * report.transactions->transaction_count()
                                                 : checked.run.history.size();
  // The headline may tell the finding of another of the run's checkers.
  const std::string& told = checked.run.verdict.headline.checker;
  const bool is_other =
      !told.empty() && told != report.findings.front().checker && check_minimisable(told).ok();
  fmt::print("minimised: {} ({} of {} events{}{})\n", path, small.size(), events,
             report.transactions ? ", with synthetic times" : "", is_other ? ", for --model " + told : "");
  if (small.size() == events && small.size() > 2 * checked.run.verdict.headline.operations.size())
    fmt::print("note: no operation could be left out. The report shows the ones that matter\n");
  return {};
}

}  // namespace

Status check_outputs(const CheckCommandOptions& options, const std::string& history) {
  std::set<fs::path> outputs;
  for (const auto& [option, output] :
       {std::pair("--report", &options.report), std::pair("--certificate", &options.certificate),
        std::pair("--minimise", &options.minimise)}) {
    if (output->empty()) continue;
    if (Status writable = check_output_file(option, *output, history); !writable.ok()) return writable;
    if (!outputs.insert(place_of_output(*output)).second) {
      return invalid_argument(
          fmt::format("{} {}: another flag writes to the same file. Name another file", option, *output));
    }
  }
  return {};
}

Status write_outputs(const CheckCommandOptions& options, const campaign::CheckedRun& checked) {
  if (!options.report.empty()) {
    if (Status written = write_report(options, checked.run); !written.ok()) return written;
  }
  if (!options.certificate.empty()) {
    if (Status written = write_certificate(options.certificate, checked); !written.ok()) return written;
  }
  return options.minimise.empty() ? Status() : write_minimised(options.minimise, checked);
}

}  // namespace ordeal::cli
