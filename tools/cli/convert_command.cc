
#include "checkers/driver/load_history.h"
#include "checkers/formats/output_formats.h"
#include "controller/campaign/exit_code.h"
#include "controller/results/output_file.h"
#include "tools/cli/check_command.h"
#include "tools/cli/commands.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"

#include <fmt/format.h>

namespace ordeal::cli {
namespace {

Status check_output(const std::string& output, OutputFormat to, const std::string& history) {
  if (is_written_as_folder(to)) return report::check_output_folder("--output", output, history);
  return report::is_stream(output) ? Status() : report::check_output_file("--output", output, history);
}

Status write_output(const std::string& output, OutputFormat to, const PrintedHistory& printed) {
  return is_written_as_folder(to) ? report::write_output_folder(output, printed.files)
                                  : report::write_output_file(output, printed.text);
}

std::size_t size_of(const PrintedHistory& printed) {
  std::size_t size = printed.text.size();
  for (const PrintedFile& file : printed.files) size += file.text.size();
  return size;
}

Status convert(const ConvertCommandOptions& options) {
  // What is wrong with the command is said before a large file is read.
  const Result<OutputFormat> to = parse_output_format_name(options.to);
  if (!to.ok()) return to.error();
  const std::string history = history_path(options.path, options.format);
  const bool stream = report::is_stream(options.output);
  if (Status writable = check_output(options.output, *to, history); !writable.ok()) return writable;
  const Result<LoadedHistory> read =
      load_history_file(history, {.format = options.format, .memory_bytes = options.memory_mb << 20});
  if (!read.ok()) return read.error();
  const Result<PrintedHistory> printed = read->transactions ? print_transactions(*read->transactions, *to)
                                                            : print_history(read->history.to_history(), *to);
  if (!printed.ok()) {
    return Error{printed.error().code, fmt::format("cannot convert {} to {}: {}", options.path, options.to,
                                                   printed.error().message)};
  }
  for (const std::vector<std::string>* notes : {&read->notes, &printed->notes}) {
    for (const std::string& note : *notes) fmt::print(stderr, "note: {}\n", note);
  }
  if (Status written = write_output(options.output, *to, *printed); !written.ok()) return written;
  const std::size_t operations =
      read->transactions ? read->transactions->access_count() : read->history.operations().size();
  // Where the history may go, nothing else does.
  fmt::print(stream ? stderr : stdout, "{} operations from {} to {}: {} ({} bytes)\n", operations,
             to_text(read->format), options.to, options.output, size_of(*printed));
  return {};
}

}  // namespace

void add_convert_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("convert", "Convert a history to another tool's format.");
  const auto options = std::make_shared<ConvertCommandOptions>();
  add_history_path(command, options->path);
  add_value(command, "--format", "FORMAT", options->format,
            "Read this format. See `ordeal list formats`. Default: detected from the content.");
  add_value(command, "--to", "FORMAT", options->to,
            "Write this format. See `ordeal list output-formats`. Required.")
      ->required();
  add_text(command, "--output", "FILE", options->output,
           "Write this file, replacing it if it exists. It cannot be the input. For cobra, name a new "
           "folder. Required.")
      ->required();
  add_number(command, "--memory", {1, 1 << 20}, options->memory_mb,
             "Give up if the input is larger than N MiB. Default: 4096.");
  command.footer("Exit codes: 0 converted, 254 bad arguments or input, 255 internal error.");
  command.callback([options, &chosen] { chosen = [options] { return convert_command(*options); }; });
}

int convert_command(const ConvertCommandOptions& options) {
  return exit_with("convert", convert(options), Stage::kNoRun);
}

}  // namespace ordeal::cli
