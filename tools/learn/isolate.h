#pragma once
// Runs a function in a process of its own, so that a hang, a crash or a stray child ends with it. This
// protects against mistakes. It is not a sandbox: the function has all the rights of the caller.

#include "common/result.h"
#include "common/time.h"
#include "os/fd.h"

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <string>

namespace ordeal::learn {

/// The longest text that `job` can return. It must fit into a pipe that nobody reads yet.
inline constexpr std::size_t kIsolatedBytesMax = 16'000;

/// `job` gets an empty folder. On return the folder and all descendants of the job are gone, also those that
/// left its session. kUnavailable: the limit passed, by a ticks::WorkClock. kIndeterminate: the job crashed
/// or was killed. Any other error: it could not be started. Requires: no other thread.
[[nodiscard]] Result<std::string> run_isolated(
    const std::function<std::string(const std::filesystem::path&)>& job, Duration limit);

/// Calls `job` with 0 to `count` - 1, in at most `jobs` processes at a time. `done` gets each text in this
/// process, as it becomes ready. A job that crashes is an error. Requires: no other thread.
[[nodiscard]] Status run_side_by_side(std::size_t count, std::size_t jobs,
                                      const std::function<std::string(std::size_t)>& job,
                                      const std::function<void(std::size_t, const std::string&)>& done);

/// Temporary folders. A process of their own removes them, so they also go if the caller is killed.
class ScratchFolders {
 public:
  ScratchFolders() = default;
  ScratchFolders(const ScratchFolders&) = delete;
  ScratchFolders& operator=(const ScratchFolders&) = delete;
  ~ScratchFolders();

  /// A new empty folder. Requires: no other thread.
  [[nodiscard]] Result<std::filesystem::path> make();

 private:
  std::filesystem::path root_;
  std::size_t made_ = 0;
  os::Fd lifeline_;  ///< the cleanup process waits until this pipe is closed
  pid_t cleanup_ = -1;
};

}  // namespace ordeal::learn
