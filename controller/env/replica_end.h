#pragma once
// How the replica of a supervisor ended: from the supervisor's pid file, the replica's log, and what the
// kernel says of its memory.

#include "controller/run/run_loop.h"
#include "node/supervisor/pid_note.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {

struct ReplicaEnd {
  std::uint64_t incarnation = 0;  ///< which start of the replica this was the end of
  NodeDeath death;
};

/// Nothing while it runs, and when the pid file cannot be read, as before it is there. `memory_kills` is what
/// count_memory_kills gave before: if it has grown, a SIGKILL is said to be for want of memory. `told`: the
/// incarnation whose end is known; only later ones count.
[[nodiscard]] std::optional<ReplicaEnd> find_replica_end(NodeId node, const std::string& pid_file,
                                                         const std::string& log, std::uint64_t memory_kills,
                                                         std::uint64_t told = 0);

/// How often `node.restart` has started a process of the supervisor with this pid file again.
[[nodiscard]] std::int64_t count_restarts(const std::string& pid_file);

/// Kills the replica that the pid file names, if one runs. Its supervisor then ends what it has started.
void kill_replica(const std::string& pid_file);

/// The record in a line of the supervisor's standard error, if it has one.
[[nodiscard]] std::optional<supervisor::ProgramEnd> read_end_record(std::string_view line);
/// As find_replica_end, from such a record. Nothing without one, or if the program was restarted.
[[nodiscard]] std::optional<NodeDeath> replica_death(NodeId node,
                                                     const std::optional<supervisor::ProgramEnd>& end,
                                                     const std::string& log);

[[nodiscard]] bool is_supervisor_line(std::string_view line);

/// Whether a container's exit code says that its program aborted or had a fault such as SIGSEGV.
[[nodiscard]] bool shows_crash(int exit_code);

/// Processes that the kernel has killed for want of memory since the machine started; 0 when it does not say.
[[nodiscard]] std::uint64_t count_memory_kills();

/// The last line of a log that says what went wrong: a failed check, an error. Empty: none does.
[[nodiscard]] std::string last_complaint(const std::string& log);

/// For a start that failed: names the node that a restart policy has started again most often, and quotes its
/// log in the folder `logs`. Empty if none keeps exiting. `names`: of an application's nodes.
[[nodiscard]] std::string restart_loop_text(const std::map<NodeId, std::int64_t>& restarts,
                                            const std::vector<std::string>& names, const std::string& logs);

}  // namespace ordeal::env
