#pragma once
// Kills, stops, continues and restarts the replica beside us. Which process that is, is what the supervisor's
// pid file says, and only if that process really is the supervisor's child: a stale file never makes us hit a
// stranger.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/proc.h"

#include <cstdint>
#include <optional>
#include <string>

namespace ordeal::agent {

/// What a probe tells.
struct ReplicaObservation {
  pid_t replica = 0;
  bool alive = false;
  char state = '-';  ///< of the main thread; '-' when it is not alive
  bool threads_stopped = false;
  std::uint64_t incarnation = 0;
  std::int64_t cpu_ns = 0;
  std::uint64_t start_ticks = 0;
  bool exited = false;  ///< this incarnation has ended, and not by SIGKILL
};

class Replica {
 public:
  /// A `target` takes the place of the pid file. It has no supervisor, so it can only be found and observed.
  explicit Replica(std::string pid_file, ProcessRef target = {})
      : pid_file_(std::move(pid_file)), target_(target) {}

  /// The supervisor and the replica as they are now. kUnavailable: the file cannot be read, or no such
  /// processes run.
  [[nodiscard]] Result<ProcessRef> find_supervisor() const;
  [[nodiscard]] Result<ProcessRef> find_replica() const;

  /// Kills it and what it started as one unit; done when all are gone and the supervisor has noticed. They
  /// are stopped first, so whoever undoes an unfinished kill must resume them.
  [[nodiscard]] Status kill(const ProcessRef& replica) const;
  /// SIGTERM; done when it has ended, or after `grace`, or after a few seconds if that is sooner.
  void ask_to_end(const ProcessRef& replica, Duration grace) const;
  /// SIGSTOP to it and what it started; done when every thread is stopped. After a failure some may be:
  /// resume it.
  [[nodiscard]] Status stop(const ProcessRef& replica) const;
  /// SIGCONT; done when no thread is stopped. A replica that is gone needs nothing.
  [[nodiscard]] Status resume(const ProcessRef& replica) const;
  /// SIGUSR1 to the supervisor until a replica has started. One that runs already needs nothing.
  [[nodiscard]] Status start() const;

  /// The pid file says that it has ended, and not by SIGKILL.
  [[nodiscard]] bool has_broken() const;

  [[nodiscard]] Result<ReplicaObservation> observe() const;

 private:
  [[nodiscard]] Result<PidFile> read_pid_file() const;

  std::string pid_file_;
  ProcessRef target_;
};

}  // namespace ordeal::agent
