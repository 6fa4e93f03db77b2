#pragma once
// The file in which a supervisor says which process is the replica, for the agent beside it and for whoever
// started the node.

#include <csignal>
#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::supervisor {

/// Begins each line that ordeal-supervisor logs.
inline constexpr const char* kLogPrefix = "ordeal-supervisor: ";
/// In such a line, a ProgramEnd follows this as JSON. The words before it are only for people.
inline constexpr std::string_view kEndRecord = " ordeal-end=";
/// The words of `how`.
inline constexpr const char* kSignal = "signal ";
inline constexpr const char* kExitCode = "exit code ";
/// Follows "exit code 0" when the replica ended although nobody had asked it to.
inline constexpr const char* kUnasked = " without being asked to stop";

/// Whether the signal is one by which a program's own failure ends it.
[[nodiscard]] constexpr bool is_crash_signal(int signal) {
  return signal == SIGABRT || signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE ||
         signal == SIGTRAP || signal == SIGSYS;
}
/// Shells and container engines report such a signal as 128 plus its number.
[[nodiscard]] constexpr bool is_crash_exit_code(int code) {
  return is_crash_signal(code - 128);
}

/// What a controller that cannot read the pid file learns from the supervisor's standard error.
struct ProgramEnd {
  int signal = 0;  ///< 0: it exited
  int exit_code = 0;
  bool finished = false;        ///< it exited with code 0, although nobody had asked it to stop
  bool restarted = false;       ///< the container's restart policy starts it again, so the replica lives on
  bool out_of_memory = false;   ///< the kernel killed it, because its control group had no memory left
  bool with_container = false;  ///< the platform is stopping the whole container

  [[nodiscard]] std::string how() const {
    if (signal != 0) return kSignal + std::to_string(signal);
    return kExitCode + std::to_string(exit_code) + (finished ? kUnasked : "");
  }
};

/// It exists while the platform stops the container, from the start of the container's preStop command on.
[[nodiscard]] inline std::string stopping_file(const std::string& pid_file) {
  return pid_file + ".stopping";
}

/// It grows by one byte whenever `node.restart` starts a process again, over all incarnations.
[[nodiscard]] inline std::string restarts_file(const std::string& pid_file) {
  return pid_file + ".restarts";
}

/// Begins with kEndRecord.
[[nodiscard]] std::string print_end_record(const ProgramEnd& end);

struct PidNote {
  std::int64_t supervisor = 0;
  std::int64_t replica = 0;       ///< 0: not running
  std::uint64_t incarnation = 0;  ///< starts of the replica, over the supervisors that used this file
  /// The last incarnation that ended otherwise than by SIGKILL, and how: "exit code 3", "signal 11".
  std::uint64_t ended = 0;
  std::string how;
  /// The last incarnation that SIGKILL ended. When no fault did it, somebody else: the system, out of memory.
  std::uint64_t killed = 0;
};

[[nodiscard]] std::string print_pid_note(const PidNote& note);
/// Replaces the file atomically. Empty, or why it cannot.
[[nodiscard]] std::string write_pid_note(const std::string& file, const PidNote& note);
/// The incarnation that an earlier supervisor noted; 0 when there is none to read.
[[nodiscard]] std::uint64_t read_incarnation(const std::string& file);

}  // namespace ordeal::supervisor
