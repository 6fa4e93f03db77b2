#pragma once
// Other processes as /proc shows them, and signals that cannot hit a stranger: a process is named by its pid
// and its start time, so a pid that has been given to another process since is not it.

#include "common/result.h"

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

/// `start_ticks` is field 22 of /proc/PID/stat. Trivially copyable: it is sent to the guardian as it is.
struct ProcessRef {
  pid_t pid = 0;  ///< 0: none
  std::uint64_t start_ticks = 0;

  friend bool operator==(const ProcessRef&, const ProcessRef&) = default;
};

struct ProcessStat {
  pid_t pid = 0;
  char state = '?';  ///< R, S, D, T, t, Z, X, I
  pid_t parent = 0;
  std::uint64_t start_ticks = 0;
  bool only_forked = false;       ///< it has not executed a program of its own
  std::int64_t reaped_ticks = 0;  ///< the CPU time of the children that it has waited for

  /// A zombie has ended: it only waits to be noticed.
  [[nodiscard]] bool alive() const { return state != 'Z' && state != 'X'; }
};

/// What `ordeal-node --supervised` writes (node/supervisor/README.md).
struct PidFile {
  pid_t supervisor = 0;
  pid_t replica = 0;  ///< 0: not running
  std::uint64_t incarnation = 0;
  std::uint64_t ended = 0;  ///< the last incarnation that ended otherwise than by SIGKILL; 0: none

  /// The last replica has ended, and not by SIGKILL.
  [[nodiscard]] bool has_exited() const { return replica == 0 && ended != 0 && ended == incarnation; }
};

/// Reads /proc/PID/stat or the same of a task. The name in it may hold spaces and brackets.
[[nodiscard]] std::optional<ProcessStat> parse_stat(std::string_view text);
[[nodiscard]] Result<PidFile> parse_pid_file(std::string_view text);

/// None: there is no such process. Its state is that of its first living thread, because /proc shows a zombie
/// as soon as the main thread has ended.
[[nodiscard]] std::optional<ProcessStat> read_stat(pid_t pid);
/// Of one thread alone.
[[nodiscard]] std::optional<ProcessStat> read_thread_stat(pid_t thread);
/// Sorted; empty when the process is gone.
[[nodiscard]] std::vector<pid_t> threads_of(pid_t pid);
/// States of all threads, sorted by thread id; empty when the process is gone. A thread that the listener
/// holds at a file call counts as traced.
[[nodiscard]] std::vector<char> thread_states(pid_t pid);
/// CPU time of all threads, also of those that have ended; none when the process is gone.
[[nodiscard]] std::optional<std::int64_t> cpu_time_ns(pid_t pid);
/// Alive, with the same start time.
[[nodiscard]] bool is_alive(const ProcessRef& process);

/// Sends a signal to exactly this process. kNotFound: it is gone. kPermissionDenied names the capability.
[[nodiscard]] Status send_signal(const ProcessRef& process, int signal);

/// The same, but a process that is gone needs no signal.
[[nodiscard]] Status signal_if_there(const ProcessRef& process, int signal);

/// The number that follows the label, or 0.
[[nodiscard]] std::int64_t number_after(const std::string& text, std::string_view label, int base = 10);
/// The same in a small file; also 0 if that cannot be read.
[[nodiscard]] std::int64_t number_in_file(const std::string& path, std::string_view label);

/// The whole file, or the reason why not. At most 64 KiB.
[[nodiscard]] Result<std::string> read_small_file(const std::string& path);

}  // namespace ordeal::agent
