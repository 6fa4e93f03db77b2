#pragma once
// Runs the replica of a node as a child, so that a test may kill it as often as it likes. SIGUSR1 starts a
// replica that is not running; SIGTERM stops the replica and then the supervisor; when the supervisor dies
// the kernel kills the replica. What a killed replica leaves running is killed before its death is noted.

#include <functional>
#include <string>

namespace ordeal::supervisor {

struct Supervision {
  std::string pid_file;
  /// Called in the new process; does not return.
  std::function<void()> become_replica;
  std::function<void(const std::string& line)> log;
  /// True: the replica exits with 0 only when it is asked to stop. False: it ends by SIGTERM then.
  bool exits_when_asked = true;
  /// Optional. Called at SIGIO, and with `has_ended` before the end of a replica is noted. While it returns
  /// true, it is also called ten times a second.
  std::function<bool(bool has_ended)> follow_files = {};
  /// Not 0: the replica is a container's program, which its platform stops with this signal. The platform
  /// also decides how long that may take.
  int platform_signal = 0;
};

/// Returns the exit code of this process. Requires: no other thread runs.
[[nodiscard]] int supervise(const Supervision& supervision);

}  // namespace ordeal::supervisor
