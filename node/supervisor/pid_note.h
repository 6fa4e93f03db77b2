#pragma once
// The file in which a supervisor says which process is the replica, for the agent beside it and for whoever
// started the node.

#include <csignal>
#include <cstdint>
#include <string>

namespace ordeal::supervisor {

/// The words of "replica 7 ended with signal 9". The controller reads that line and `how` by them.
inline constexpr const char* kLogPrefix = "ordeal-supervisor: ";
inline constexpr const char* kReplica = "replica ";
inline constexpr const char* kEndedWith = " ended with ";
inline constexpr const char* kSignal = "signal ";
inline constexpr const char* kExitCode = "exit code ";
/// After kLogPrefix, when a container's restart policy has started its program again. A number follows.
inline constexpr const char* kRestartedAfter = "restarted after exit code ";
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
