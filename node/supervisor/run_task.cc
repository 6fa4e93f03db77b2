#include "node/supervisor/run_task.h"

#include "node/supervisor/assertion_relay.h"
#include "node/supervisor/children.h"
#include "node/supervisor/container.h"
#include "node/supervisor/crash_trace.h"
#include "node/supervisor/file_calls.h"
#include "node/supervisor/pid_note.h"
#include "node/supervisor/spawn.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

namespace ordeal::supervisor {
namespace {

/// A process that exits at once must not take a whole processor.
constexpr timespec kRestartDelay{0, 200'000'000};

/// As the C library, glog, the sanitizers, Go and Rust announce their end.
bool names_crash(std::string_view line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ") ||
         std::ranges::any_of(std::array{"Assertion `", "Assertion '", "Assertion failed",
                                        "Check failed: ", " panicked at ", "SUMMARY: "},
                             [&](const char* words) { return line.find(words) != std::string_view::npos; });
}

/// The assertion or panic above a stack trace or the registers, or else the last line.
std::string last_words(const std::string& log, std::streamoff from) {
  // After more lines of anything but Go's stacks, the program has gone on running.
  constexpr int kTrailerLinesMax = 60;
  std::ifstream stream(log);
  stream.seekg(from);
  std::string last;
  std::string cause;
  int trailer = 0;
  for (std::string line; std::getline(stream, line);) {
    if (line.empty() || line.starts_with("\tat ") || line.starts_with("\t... ")) continue;
    // Rust has the message on a line of its own.
    if (trailer++ == 0 && cause.ends_with(':')) cause += " " + line;
    if (names_crash(line)) cause = line;
    if (names_crash(line) || (line.starts_with('\t') && line.find(".go:") != std::string::npos)) trailer = 0;
    if (trailer > kTrailerLinesMax) cause.clear();
    last = std::move(line);
  }
  return cause.empty() ? last : cause;
}

std::streamoff end_of_log(const std::string& log) {
  struct stat file {};
  return stat(log.c_str(), &file) == 0 ? file.st_size : 0;
}

/// Go exits with the same code after every panic, and names a signal only in its output. The controller looks
/// for that line in our log, because the program's may be out of its reach.
void repeat_go_signal(const std::string& log, std::streamoff from) {
  std::ifstream stream(log);
  stream.seekg(from);
  std::string signal;
  for (std::string line; std::getline(stream, line);) {
    if (line.starts_with("panic: ")) signal.clear();
    if (line.starts_with("[signal SIG")) signal = line;
  }
  if (!signal.empty()) std::fprintf(stderr, "%s\n", signal.c_str());
}

/// Many programs answer the signal to stop with an exit code other than 0, so that alone is not a crash.
bool is_crash(int status) {
  return WIFSIGNALED(status) ? is_crash_signal(WTERMSIG(status)) : is_crash_exit_code(WEXITSTATUS(status));
}

/// Spares whatever is mounted below it.
void empty_file_system(const std::filesystem::path& folder) {
  struct stat top {};
  if (lstat(folder.c_str(), &top) != 0) return;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    struct stat entry {};
    if (lstat(at->path().c_str(), &entry) != 0 || entry.st_dev != top.st_dev) continue;
    if (S_ISDIR(entry.st_mode)) empty_file_system(at->path());
    static_cast<void>(
        std::remove(at->path().c_str()));  // Ignored: it leads to a mount, or is another user's.
  }
}

/// With the folders above it. Otherwise a power loss would take what is not the system's to keep.
bool sync_path(std::filesystem::path path) {
  bool synced = true;
  for (bool is_first = true; path.has_relative_path(); is_first = false, path = path.parent_path()) {
    const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
    // A folder above may not be readable, and then was not made here.
    if (file < 0 || fsync(file) != 0) synced = synced && !is_first;
    if (file >= 0) close(file);
  }
  return synced;
}

class Runner {
 public:
  Runner(const Task& task, const std::string& pid_file) : task_(task), pid_file_(pid_file) {}

  int run() {
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    sigemptyset(&signals_);
    for (const int signal : {SIGCHLD, SIGTERM, SIGINT}) sigaddset(&signals_, signal);
    sigprocmask(SIG_BLOCK, &signals_, nullptr);
    if (!task_.user.empty() && !(user_ = find_user(task_.user)))
      return refuse("the user " + task_.user + " does not exist on this node");
    if (const std::string problem = prepare(); !problem.empty()) return refuse(problem);
    const bool first = !task_.started_note.empty() && access(task_.started_note.c_str(), F_OK) != 0;
    if (first && !take_steps(task_.before_first_start)) return give_up_steps();
    std::ranges::for_each(task_.emptied, empty_file_system);
    for (const TaskProcess& process : task_.processes) {
      const std::streamoff log_start = end_of_log(process.log);
      processes_.push_back(
          {process.name, launch(launch_of(process.command, process.log)), process.log, &process, log_start});
      if (processes_.back().process < 0) return refuse("cannot start " + process.name);
    }
    if (first && !take_steps(task_.after_first_start)) return give_up_steps();
    if (first) std::ofstream(task_.started_note) << "\n";
    while (!is_over()) wait_for_signal(nullptr);
    return ended_ ? end_like(*ended_) : stop();
  }

 private:
  struct Running {
    std::string name;
    pid_t process;
    std::string log;
    const TaskProcess* listed = nullptr;
    std::streamoff log_start = 0;  ///< where the output of its latest start begins
  };

  [[nodiscard]] bool is_over() const { return asked_to_stop_ || ended_; }

  static int refuse(const std::string& why) {
    std::fprintf(stderr, "%s\n", why.c_str());
    return kExitStepFailed;
  }

  [[nodiscard]] Launch launch_of(const std::vector<std::string>& command, const std::string& log) const {
    std::vector<std::string> environment = task_.environment;
    environment.push_back(assertion_variable(pid_file_));
    return {command, environment, user_, task_.folder, log, /*leads_session=*/task_.is_container};
  }

  /// The folder and the files, which are the user's.
  std::string prepare() {
    std::error_code error;
    if (!task_.folder.empty()) {
      std::filesystem::create_directories(task_.folder, error);
      if (error) return "cannot create " + task_.folder + ": " + error.message();
      if (const std::string problem = give(task_.folder); !problem.empty()) return problem;
    }
    for (const auto& [path, text, mode] : task_.files) {
      if (std::filesystem::exists(path, error)) continue;
      std::filesystem::create_directories(std::filesystem::path(path).parent_path(), error);
      std::ofstream stream(path);
      // Before the text is there, and before the file is another user's.
      if (stream && mode && chmod(path.c_str(), *mode) != 0)
        return "cannot set the mode of " + path + ": " + std::strerror(errno);
      stream << text;
      stream.close();
      if (!stream) return "cannot write " + path + ": " + std::strerror(errno);
      if (const std::string problem = give(path); !problem.empty()) return problem;
      if (!sync_path(path)) return "cannot sync " + path;
    }
    return {};
  }

  [[nodiscard]] std::string give(const std::string& path) const {
    if (!user_ || chown(path.c_str(), user_->uid, user_->gid) == 0) return {};
    return "cannot change the owner of " + path + " to " + task_.user + ": " + std::strerror(errno);
  }

  bool take_steps(const std::vector<Step>& steps) {
    return std::all_of(steps.begin(), steps.end(), [this](const Step& step) { return take(step); });
  }

  bool take(const Step& step) {
    for (int tries = 0; tries < task_.step_seconds && !is_over(); ++tries) {
      const pid_t process = launch(launch_of(step.command, task_.steps_log));
      step_ = process;
      while (step_ == process && !is_over()) wait_for_signal(nullptr);
      if (is_over()) return false;
      if (step_status_ == 0) return true;
      const timespec second{1, 0};
      for (int signal = 1; signal != 0 && !is_over();) signal = wait_for_signal(&second);
    }
    std::fprintf(stderr, "%s kept failing for %d s. Its output is in %s\n", step.command.front().c_str(),
                 task_.step_seconds, task_.steps_log.c_str());
    return false;
  }

  /// 0: the time is over.
  int wait_for_signal(const timespec* limit) {
    const int signal =
        limit != nullptr ? sigtimedwait(&signals_, nullptr, limit) : sigwaitinfo(&signals_, nullptr);
    if (signal == SIGTERM || signal == SIGINT) asked_to_stop_ = true;
    if (signal == SIGCHLD) reap();
    return std::max(0, signal);
  }

  void reap() {
    int status = 0;
    pid_t gone = 0;
    while ((gone = waitpid(-1, &status, WNOHANG)) > 0) {
      const bool is_step = gone == step_;
      if (is_step) {
        step_ = 0;
        step_status_ = status;
      }
      const auto it = std::find_if(processes_.begin(), processes_.end(),
                                   [&](const Running& running) { return running.process == gone; });
      const bool listed = it != processes_.end();
      // A preStop command may stop the program itself.
      if (listed && task_.is_container && access(stopping_file(pid_file_).c_str(), F_OK) == 0)
        asked_to_stop_ = true;
      if (listed && restart(*it, status)) continue;
      // A launcher may have left the server itself behind. Other such processes end in many ways.
      const bool orphan_crashed = !is_step && !task_.is_container && WIFSIGNALED(status) && is_crash(status);
      const Running ended = listed ? *it : Running{"a child process", gone, ""};
      if (!ended_ && (asked_to_stop_ ? crashed_while_stopping(status) : listed || orphan_crashed))
        note_unexpected(ended, status);
      if (!ended_ && asked_to_stop_ && !is_step) note_exit_at_stop(ended.name, status);
      if (listed) processes_.erase(it);
    }
  }

  /// The runtimes of applications often abort when they exit with threads that still run. The platform does
  /// not mind, and expect.drain shows whether a request suffered.
  [[nodiscard]] bool crashed_while_stopping(int status) const {
    const bool aborted =
        WIFSIGNALED(status) ? WTERMSIG(status) == SIGABRT : WEXITSTATUS(status) == 128 + SIGABRT;
    if (!aborted || !task_.is_container) return is_crash(status);
    std::fprintf(stderr, "a process aborted after it was asked to stop, which does not count as a crash\n");
    return false;
  }

  /// The server may be the child of a launcher, so its trace may be in any of the logs.
  void note_exit_at_stop(const std::string& name, int status) {
    if (!WIFEXITED(status) || WEXITSTATUS(status) == 0) return;
    for (const Running& asked : asked_) {
      std::ifstream stream(asked.log);
      stream.seekg(asked.log_start);
      CrashTrace trace;
      for (std::string line; std::getline(stream, line);) trace.read(line);
      if (!trace.message_for(WEXITSTATUS(status)).empty()) return note_unexpected(asked, status);
    }
    std::fprintf(stderr, "\n%s%s%s%d\n", kLogPrefix, name.c_str(), kStoppedWith, WEXITSTATUS(status));
  }

  bool restart(Running& running, int status) {
    const std::vector<int>& codes = running.listed->restart;
    const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    if (is_over() || !(WIFEXITED(status) || task_.is_container) || std::ranges::count(codes, code) == 0)
      return false;
    if (task_.is_container) {
      end_children();
      std::ranges::for_each(task_.emptied, empty_file_system);
      const std::uint64_t before = std::exchange(memory_kills_, count_kills_for_memory());
      const bool out_of_memory = code == 128 + SIGKILL && memory_kills_ > before;
      std::fprintf(
          stderr, "\n%srestarted after exit code %d%s\n", kLogPrefix, code,
          print_end_record({.exit_code = code, .restarted = true, .out_of_memory = out_of_memory}).c_str());
    } else {
      std::fprintf(stderr, "%s%s%s exited with exit code %d, and is started again%s\n",
                   running.log.empty() ? "\n" : "", kLogPrefix, running.name.c_str(), code,
                   print_end_record({.exit_code = code, .restarted = true}).c_str());
      std::ofstream(restarts_file(pid_file_), std::ios::app) << '\n';
    }
    // Ignored: it starts again in any case.
    if (code != 0) static_cast<void>(ask_for_io_uring(pid_file_));
    nanosleep(&kRestartDelay, nullptr);
    running.log_start = end_of_log(running.log);
    running.process = launch(launch_of(running.listed->command, running.log));
    return running.process >= 0;
  }

  void note_unexpected(const Running& running, int status) {
    ended_ = status;
    std::fprintf(stderr, "%s%s%s %d\n", running.name.c_str(), kExitedUnexpectedly,
                 WIFSIGNALED(status) ? "signal" : "exit code",
                 WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    repeat_go_signal(running.log, running.log_start);
    // Marked for who looks into our own log for the reason.
    if (const std::string words = last_words(running.log, running.log_start); !words.empty())
      std::fprintf(stderr, "[error] %s: %s\n", running.name.c_str(), words.c_str());
  }

  /// Each process gets the signal once it is our child. A server stops its workers in its own order, but a
  /// launcher may end without passing the signal on.
  int stop() {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(task_.stop_seconds);
    // Nothing tells us of an orphan whose parent was not our child.
    const timespec look_again{0, 100'000'000};
    asked_ = processes_;
    for (Running& running : asked_) running.log_start = end_of_log(running.log);
    std::fprintf(stderr, "\n%s%s\n", kLogPrefix, kStopLine);
    std::set<pid_t> asked;
    while (std::chrono::steady_clock::now() < deadline) {
      const std::vector<pid_t> children = list_to_stop();
      if (children.empty()) break;
      for (const pid_t child : children) {
        if (asked.insert(child).second) kill(child, signal_number(task_.stop));
      }
      wait_for_signal(&look_again);
    }
    return end_like(ended_.value_or(W_EXITCODE(0, SIGTERM)));
  }

  [[nodiscard]] std::vector<pid_t> list_to_stop() const {
    if (!task_.is_container) return list_children();
    return processes_.empty() ? std::vector<pid_t>() : std::vector{processes_.front().process};
  }

  int give_up_steps() { return asked_to_stop_ ? stop() : end_like(W_EXITCODE(kExitStepFailed, 0)); }

  /// Ends with this wait status, so that whoever supervises us notes it.
  static int end_like(int status) {
    end_children();
    if (!WIFSIGNALED(status)) return WEXITSTATUS(status);
    const int signal = WTERMSIG(status);
    const rlimit no_core{0, 0};
    setrlimit(RLIMIT_CORE, &no_core);
    sigset_t one;
    sigemptyset(&one);
    sigaddset(&one, signal);
    ::signal(signal, SIG_DFL);
    sigprocmask(SIG_UNBLOCK, &one, nullptr);
    raise(signal);
    return 128 + signal;
  }

  const Task& task_;
  const std::string& pid_file_;
  std::optional<User> user_;
  std::vector<Running> processes_;
  std::vector<Running> asked_;  ///< to stop. Their `log_start` is where the output after the signal begins
  pid_t step_ = 0;
  int step_status_ = 0;
  bool asked_to_stop_ = false;
  std::uint64_t memory_kills_ = task_.is_container ? count_kills_for_memory() : 0;
  std::optional<int> ended_;  ///< the wait status of the first process that ended unexpectedly
  sigset_t signals_{};
};

}  // namespace

int run_task(const Task& task, const std::string& pid_file) {
  return Runner(task, pid_file).run();
}

}  // namespace ordeal::supervisor
