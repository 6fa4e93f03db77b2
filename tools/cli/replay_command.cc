// `ordeal replay`.

#include "common/duration.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/guest/replay.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/stored_run.h"
#include "controller/store/store.h"
#include "os/files.h"
#include "tools/cli/commands.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/run_printer.h"
#include "tools/cli/terminal.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <memory>

namespace ordeal::cli {
namespace {

struct ReplayFlags {
  std::string run;
  std::string until;
  std::string shell;
  std::string output;
};

/// While it lives, every key goes to the guest, Ctrl-C too.
class RawTerminal {
 public:
  RawTerminal() {
    ::tcgetattr(STDIN_FILENO, &before_);
    termios raw = before_;
    ::cfmakeraw(&raw);
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &raw);
  }
  RawTerminal(const RawTerminal&) = delete;
  RawTerminal& operator=(const RawTerminal&) = delete;
  ~RawTerminal() { ::tcsetattr(STDIN_FILENO, TCSADRAIN, &before_); }

  /// While a command runs, the guest's time goes no faster than ours.
  static std::optional<std::string> read_keys(bool waits) {
    pollfd typed{STDIN_FILENO, POLLIN, 0};
    if (::poll(&typed, 1, waits ? -1 : static_cast<int>(campaign::kGuestTick.ms())) <= 0) return "";
    std::array<char, 1024> keys{};
    const ssize_t count = ::read(STDIN_FILENO, keys.data(), keys.size());
    return count > 0 ? std::optional(std::string(keys.data(), static_cast<std::size_t>(count)))
                     : std::nullopt;
  }

 private:
  termios before_{};
};

Result<campaign::GuestShell> shell_of(const ReplayFlags& flags, const campaign::RunResult& run) {
  campaign::GuestShell shell{parse_node_name(flags.shell), std::nullopt, 24, 80, nullptr};
  if (shell.node == kNoNode || shell.node.value() > run.info.nodes)
    return invalid_argument(fmt::format("--shell is {}, but the nodes are n1 to n{}",
                                        terminal_text(flags.shell), run.info.nodes));
  if (::isatty(STDIN_FILENO) == 0) shell.commands = os::read_to_end(STDIN_FILENO);
  if (winsize size{}; ::ioctl(STDIN_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
    std::tie(shell.rows, shell.columns) = std::pair(size.ws_row, size.ws_col);
  shell.converse = [is_script = shell.commands.has_value()](std::string_view output,
                                                            bool waits) -> std::optional<std::string> {
    if (os::write_all(STDOUT_FILENO, output) != 0) return std::nullopt;
    return is_script ? "" : RawTerminal::read_keys(waits);
  };
  return shell;
}

/// None: the whole run is played.
Result<std::optional<campaign::GuestStop>> stop_of(const ReplayFlags& flags, const campaign::RunResult& run) {
  if (flags.until.empty() && flags.shell.empty()) return std::optional<campaign::GuestStop>();
  const std::optional<campaign::Moment> moment = campaign::moment_before_violation(run.verdict, run.history);
  if (flags.until.empty() && !moment)
    return invalid_argument("this run has no violation, so --shell needs --until TIME");
  const Result<Duration> time = flags.until.empty() ? moment->time : parse_time_limit(flags.until);
  if (!time.ok()) return invalid_argument("--until: " + time.error().message);
  if (*time > run.verdict.length)
    return invalid_argument(fmt::format("--until is {}, but the history ends at {}. Name an earlier time",
                                        terminal_text(flags.until), to_text(run.verdict.length)));
  campaign::GuestStop stop{*time, 0, nullptr, std::nullopt};
  if (flags.shell.empty()) return std::optional(stop);
  const Result<campaign::GuestShell> shell = shell_of(flags, run);
  if (!shell.ok()) return shell.error();
  stop.shell = *shell;
  return std::optional(stop);
}

Result<std::filesystem::path> make_output(const std::string& given) {
  std::error_code error;
  if (given.empty()) {
    std::string path = std::filesystem::temp_directory_path(error) / "ordeal-replay-XXXXXX";
    return ::mkdtemp(path.data()) != nullptr ? Result<std::filesystem::path>(path)
                                             : os::path_error("make", path, errno);
  }
  if (std::filesystem::exists(given, error) &&
      !(std::filesystem::is_directory(given, error) && std::filesystem::is_empty(given, error)))
    return invalid_argument(
        fmt::format("{} exists already. Remove it, or name another folder with --output", given));
  const Status made = os::make_folder(given);
  return made.ok() ? Result<std::filesystem::path>(given) : invalid_argument(made.error().message);
}

Result<int> play_replay(const campaign::Replay& replay, std::optional<campaign::GuestStop> stop,
                        const std::filesystem::path& output, RunPrinter& printer) {
  std::optional<RawTerminal> terminal;
  const bool is_whole = !stop;
  if (stop) {
    stop->reached = [&, time = stop->at, shell = stop->shell] {
      printer.checking(0);
      print_line(
          fmt::format("stopped at {}. Up to there, the history is the same, byte for byte", to_text(time)));
      if (!shell || shell->commands) return Status();
      print_line(
          fmt::format("Only {} runs, at the address $IP, and time passes only while a command does. `thaw` "
                      "lets the other nodes run, and `exit` ends the guest.",
                      node_name(shell->node)));
      terminal.emplace();
      return Status();
    };
  }
  Result<int> code = replay.play(output, std::move(stop), printer);
  if (!code.ok() || !is_whole) return code;
  print_run_result(replay.run());
  print_line("replayed: the history, the logs and the verdict are the same, byte for byte");
  return replay.run().verdict.exit_code;
}

int replay_command(const ReplayFlags& flags) {
  Result<campaign::Replay> replay = campaign::Replay::read(flags.run);
  const auto stop = replay.ok() ? stop_of(flags, replay->run()) : replay.error();
  if (!stop.ok()) return exit_with("replay", stop.error(), Stage::kBeforeRun);
  const campaign::RunResult& run = replay->run();
  const Plan plan = campaign::executed_plan(run.directory).value_or(Plan());
  std::optional<RunPrinter> printer(plan);
  printer->started(run.info, run.directory);
  if (!run.info.system_folder.empty())
    print_line("note: this runs the programs in the run's folder `system`, inside the guest");
  campaign::end_at_next_chance();
  const Status prepared = replay->prepare(*printer);
  const Result<std::filesystem::path> output = prepared.ok() ? make_output(flags.output) : prepared.error();
  if (!output.ok()) return exit_with("replay", output.error(), Stage::kBeforeRun);
  Result<int> code = play_replay(*replay, *stop, *output, *printer);
  printer.reset();
  std::error_code ignored;  // Ignored: it is a temporary folder.
  if (!code.ok() && code.error().code == ErrorCode::kCorruption) {
    code = Error{ErrorCode::kCorruption,
                 fmt::format("{}\nThe replay's files are in {}", code.error().message, output->string())};
  } else if (flags.output.empty()) {
    std::filesystem::remove_all(*output, ignored);
  }
  return code.ok() ? *code : exit_with("replay", code.error(), Stage::kRun);
}

}  // namespace

void add_replay_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand(
      "replay", "Repeat a run of --env vm exactly, or stop it and open a shell in a node.");
  const auto flags = std::make_shared<ReplayFlags>();
  command.add_option("RUN", flags->run, "Replay the run in this folder, such as store/latest.")
      ->required()
      ->check(not_empty());
  add_text(command, "--until", "TIME", flags->until,
           "Stop at this time of the history, such as 14.9s. Default: the end, or with --shell the moment "
           "before the violation.");
  add_text(command, "--shell", "NODE", flags->shell,
           "Open a shell in this node at the stop. If standard input is not a terminal, run it as a script.");
  add_text(command, "-o,--output", "FOLDER", flags->output,
           "Keep the replay's history and logs in this folder, which must be new or empty.");
  command.footer(
      "Exit codes: that of the run's verdict, or of the shell, or else 0 at a stop. 254 bad arguments,\n255 "
      "the replay differs, or "
      "something is missing on this machine. See docs/guides/replay-a-failure.md.");
  command.callback([flags, &chosen] { chosen = [flags] { return replay_command(*flags); }; });
}

}  // namespace ordeal::cli
