#pragma once
// The one place where a program is started. Process, run_command and the agent's helper processes are built
// on it. Safe from any thread: the child makes only async-signal-safe calls before it executes the program.

#include "common/result.h"

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::os {

/// Whom a child is to be.
struct Identity {
  uid_t user = 0;
  gid_t group = 0;
  std::vector<gid_t> groups;
};

/// A folder or a file, with all that is mounted below it, is to appear at another path too.
struct BindMount {
  std::string from;
  std::string to;  ///< must exist
};

/// The signals that this process blocks or ignores, as the child finds them.
enum class Signals : std::uint8_t {
  kInherit,
  kUnblock,     ///< none is blocked; the ignored ones stay ignored
  kResetUsual,  ///< none is blocked; SIGINT, SIGTERM, SIGHUP, SIGPIPE and SIGCHLD are not ignored
  kResetAll,    ///< none is blocked or ignored
};

/// The descriptor under which a child finds SpawnOptions::channel.
inline constexpr int kChannel = 3;
/// Exit codes of a child that could not be set up, and of one whose program could not be executed.
inline constexpr int kCannotEnter = 126;
inline constexpr int kCannotExec = 127;

/// By default the child inherits everything. Descriptors stay the caller's.
struct SpawnOptions {
  std::string name;                                          ///< for messages
  std::string program;                                       ///< a path
  std::vector<std::string> command;                          ///< its arguments, from argv[0] on
  std::optional<std::vector<std::string>> environment = {};  ///< NAME=VALUE, in place of the whole of ours
  int input = -1;
  int output = -1;
  int errors = -1;
  int channel = -1;           ///< becomes the child's kChannel
  bool close_others = false;  ///< closes all descriptors above kChannel, also those without O_CLOEXEC
  Signals signals = Signals::kInherit;
  /// The child gets a session of its own, so Ctrl-C does not reach it. The kernel kills it when the calling
  /// thread ends.
  bool tied = false;
  /// False: spawn returns at once, and a failure shows only as exit code kCannotEnter or kCannotExec.
  bool wait_for_exec = true;
  int network_namespace = -1;  ///< descriptor of the one to enter
  std::string folder = {};     ///< to work in
  std::optional<Identity> identity = {};
  /// Made in this order, in a mount namespace of the child's own. It still sees what this process mounts
  /// later in a shared mount. Needs CAP_SYS_ADMIN.
  std::vector<BindMount> mounts = {};
  /// A folder /proc/PID. The child joins the mount namespace of that process, with its root and its working
  /// folder. Needs CAP_SYS_ADMIN.
  std::string mounts_of = {};
  bool is_sibling = false;  ///< see fork_process
};

/// fork(2). A sibling is a child of this process's parent, which also reaps it. It may use the C library only
/// if this process has one thread.
[[nodiscard]] pid_t fork_process(bool is_sibling);

/// The caller reaps the child. kResourceExhausted: there is no room for a process. kInternal: the child could
/// not be set up, or the program could not be executed.
[[nodiscard]] Result<pid_t> spawn(const SpawnOptions& options);

/// The path of a program in PATH or else in `more_folders`, which has the same format.
[[nodiscard]] std::optional<std::string> search_path(std::string_view name, std::string_view more_folders);

}  // namespace ordeal::os
