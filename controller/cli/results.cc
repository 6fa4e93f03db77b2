#include "controller/cli/results.h"

#include "common/byte_text.h"
#include "controller/campaign/shipped_files.h"
#include "controller/results/output_file.h"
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

int run_and_write_junit(std::string_view command, const std::string& junit, const std::function<int()>& run) {
  if (const Status begun = junit.empty() ? Status() : report::begin_junit(command, junit); !begun.ok()) {
    print_error(command, begun.error().message);
    return kExitArguments;
  }
  int code = kExitInternal;
  try {
    code = run();
  } catch (const std::exception& error) {
    print_error("", fmt::format("internal error: {}", error.what()));
  }
  if (junit.empty()) return code;
  const Status written = report::write_output_file(
      junit, results_junit(result_record().command_or(command), code, result_record()));
  if (written.ok()) return code;
  print_error(command, written.error().message);
  return worst_exit(code, kExitInternal);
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
  const int code = run_and_write_junit(command, options.junit, run);
  aside.reset();
  if (options.json)
    std::fputs(results_json(result_record().command_or(command), code, result_record()).c_str(), stdout);
  return code;
}

}  // namespace ordeal::cli
