#include "tools/cli/results.h"

#include "common/byte_text.h"
#include "controller/campaign/shipped_files.h"
#include "controller/results/output_file.h"
#include "controller/results/summary.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <exception>
#include <utility>

namespace ordeal::cli {
namespace {

using report::ResultRecord;

ResultRecord& result_record() {
  static ResultRecord record{.last = os::monotonic_now()};
  return record;
}

/// Sends standard output to standard error while it lives, also that of child processes.
class OutputAside {
 public:
  OutputAside() : output_(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)) {
    if (output_.open()) ::dup2(STDERR_FILENO, STDOUT_FILENO);
    std::setvbuf(stdout, nullptr, _IOLBF, 0);  // Or its lines would come long after the errors.
  }
  OutputAside(const OutputAside&) = delete;
  OutputAside& operator=(const OutputAside&) = delete;
  ~OutputAside() {
    std::fflush(stdout);
    if (output_.open()) ::dup2(output_.get(), STDOUT_FILENO);
  }

 private:
  os::Fd output_;
};

Status begin_result_files(std::string_view command, const ResultOptions& options) {
  if (Status begun = options.junit.empty() ? Status() : report::begin_junit(command, options.junit);
      !begun.ok())
    return begun;
  return options.summary.empty() ? Status() : report::begin_summary(command, options.summary);
}

int run_and_write_files(std::string_view command, const ResultOptions& options,
                        const std::function<int()>& run) {
  if (const Status begun = begin_result_files(command, options); !begun.ok()) {
    print_error(command, begun.error().message);
    return kExitArguments;
  }
  int code = kExitInternal;
  try {
    code = run();
  } catch (const std::exception& error) {
    print_error("", fmt::format("internal error: {}", error.what()));
  }
  const auto write = [&](const std::string& file, const std::string& text) {
    std::fflush(stdout);  // The file may be standard output.
    if (const Status written = report::write_output_file(file, text); !written.ok()) {
      print_error(command, written.error().message);
      code = worst_exit(code, kExitInternal);
    }
  };
  const ResultRecord& record = result_record();
  if (!options.summary.empty())
    write(options.summary, results_markdown(record.command_or(command), code, record));
  if (!options.junit.empty()) write(options.junit, results_junit(record.command_or(command), code, record));
  return code;
}

}  // namespace

void record_result(CommandResult result, std::optional<Duration> length) {
  ResultRecord& record = result_record();
  const MonotonicTime now = os::monotonic_now();
  record.results.push_back({std::move(result), length.value_or(now - std::exchange(record.last, now))});
}

void rename_results(std::string command) {
  result_record().command = std::move(command);
}

const std::vector<std::string>& recorded_errors() {
  return result_record().errors;
}

void print_error(std::string_view command, std::string_view message) {
  const std::string& shown = result_record().errors.emplace_back(printable(message));
  // Not fmt::print, which throws when the terminal has gone.
  const std::string line = fmt::format("ordeal{}{}: {}\n", command.empty() ? "" : " ", command, shown);
  std::fputs(campaign::with_manual_paths(line).c_str(), stderr);
}

int exit_with(std::string_view command, const Status& status, Stage stage) {
  if (status.ok()) return kExitValid;
  print_error(command, status.error().message);
  return exit_code_of(status.error(), stage);
}

int run_with_results(std::string_view command, const ResultOptions& options,
                     const std::function<int()>& run) {
  result_record() = {.last = os::monotonic_now()};
  std::optional<OutputAside> aside;
  if (options.json) aside.emplace();
  const int code = run_and_write_files(command, options, run);
  aside.reset();
  if (options.json)
    std::fputs(results_json(result_record().command_or(command), code, result_record()).c_str(), stdout);
  return code;
}

}  // namespace ordeal::cli
