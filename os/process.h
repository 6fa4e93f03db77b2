#pragma once
// Child processes, started without a shell: long-lived ones whose output goes to a log file, optionally in
// another network namespace, and short commands whose output is collected.

#include "common/result.h"
#include "common/time.h"
#include "os/spawn.h"

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace ordeal::os {

/// How the two answers of Process::ended begin. A number follows.
inline constexpr const char* kEndedBySignal = "signal ";
inline constexpr const char* kEndedWithCode = "exit code ";
[[nodiscard]] inline std::string exit_code_text(int code) {
  return kEndedWithCode + std::to_string(code);
}

/// A long-lived child. It is killed with this object, and by the kernel when this process dies.
class Process {
 public:
  struct Options {
    std::string name;                      ///< for messages
    std::vector<std::string> command;      ///< [0] is a path, or is looked for as find_program does
    std::vector<std::string> environment;  ///< NAME=VALUE replaces this process's own, and NAME hides it
    std::string user = {};                 ///< who runs it; empty: who runs this process
    std::string log;             ///< standard output and error are appended here; standard input is empty
    int network_namespace = -1;  ///< file descriptor of the one to enter; -1: this process's own
    std::string folder = {};     ///< to work in; empty: this process's own
    int input = -1;  ///< descriptors in place of the empty input and of the log for standard output
    int output = -1;
    std::vector<BindMount> mounts = {};  ///< as in SpawnOptions
    std::string mounts_of = {};          ///< likewise
  };

  /// kNotFound: there is no such program, or user. kUnsupported: this process may not become that user.
  [[nodiscard]] static Result<Process> start(Options options);
  Process(Process&& other) noexcept;
  Process& operator=(Process&& other) noexcept;
  ~Process();

  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] const std::string& name() const { return options_.name; }
  [[nodiscard]] const std::string& log() const { return options_.log; }
  /// How it ended, "exit code 3" or "signal 9"; nothing while it runs. Reaps it.
  [[nodiscard]] std::optional<std::string> ended();
  /// Nothing happens when it has ended.
  void signal(int number);
  /// Waits until it has ended; past the limit it is killed. False when it had to be.
  bool wait(Duration limit);

 private:
  explicit Process(Options options, pid_t pid) : options_(std::move(options)), pid_(pid) {}

  Options options_;
  pid_t pid_ = -1;
  std::optional<std::string> ended_;  ///< set once
};

/// Makes this user the owner of a folder; with no user named it stays as it is. Errors as of Process::start.
[[nodiscard]] Status give_to(const std::string& user, const std::string& folder);

/// Waits for a child of this process and reaps it; gives waitpid's status.
int wait_for_child(pid_t pid);

/// The last lines of a file, indented, for messages; "(empty)" when there are none.
[[nodiscard]] std::string tail(const std::string& path, std::size_t lines = 12);

struct CommandOutput {
  int exit_code = -1;  ///< 128 + N when signal N ended it
  std::string text;    ///< standard output and error
};
/// Runs a program found in PATH (and /usr/sbin, /sbin) to its end, `input` on its standard input.
/// kNotFound: there is no such program.
[[nodiscard]] Result<CommandOutput> run_command(const std::vector<std::string>& command,
                                                std::string_view input = "", int network_namespace = -1);

/// The path of a program in PATH, /usr/sbin or /sbin.
[[nodiscard]] std::optional<std::string> find_program(std::string_view name);

/// The folder of the running program.
[[nodiscard]] std::string program_folder();

/// Of this process's environment. Empty if it is not set. Requires: no other thread sets any.
[[nodiscard]] std::string variable(const char* name);

}  // namespace ordeal::os
