#pragma once
// Follows a node's writes during the load, to show whether a power loss tests anything. It tells the files
// that the load wrote from those that the node writes whenever it starts, such as a pid file. It also notices
// writes that reach the node's own disk and are never flushed. A real disk could lose those, but a loop
// device cannot. And it notices files outside the data folder, which no power loss reaches.

#include "common/time.h"
#include "nemesis/agent/replica.h"
#include "os/loop_disk.h"

#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

namespace ordeal::agent {

[[nodiscard]] std::int64_t stamp_ns(const timespec& time);
/// The time stamp that a file would get now.
[[nodiscard]] std::int64_t file_time_now_ns();

struct ChangedFile {
  std::string path;
  std::uint64_t bytes = 0;
};
/// The regular files below a folder that have changed at or after that time, the latest first.
[[nodiscard]] std::vector<ChangedFile> files_changed_since(const std::string& folder, std::int64_t time_ns);

/// Finds writing that goes on without a flush, in samples of a device's counters. A single write does not
/// count, because its flush may be about to come.
class UnflushedWrites {
 public:
  void add(const os::DiskCounts& sample);
  /// The bytes of the largest such stretch; 0: there was none.
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  std::optional<os::DiskCounts> last_;
  bool flushed_ = false;  ///< ever, since the first sample
  // Of the stretch since the last flush.
  int writing_samples_ = 0;
  std::uint64_t stretch_bytes_ = 0;
  std::uint64_t bytes_max_ = 0;  ///< of those that were long enough
};

class WriteWatch {
 public:
  struct Seen {
    std::uint64_t files = 0;            ///< that the load has written since the watch began
    std::uint64_t file_bytes = 0;       ///< their sizes
    std::uint64_t unflushed_bytes = 0;  ///< see UnflushedWrites; since the node last started
    /// The files outside the folder that may be data. Those that are open for reading come first.
    std::vector<std::string> outside = {};
    /// The load has only appended to the folder's files, and the power loss has taken most of that.
    bool looks_like_logs = false;
    bool has_only_logs = false;  ///< it looks so, while a file outside is open for reading and writing
  };

  /// Watches from now on, in a thread of its own.
  WriteWatch(Replica replica, std::string folder, std::optional<os::LoopDisk> disk);
  WriteWatch(const WriteWatch&) = delete;
  WriteWatch& operator=(const WriteWatch&) = delete;
  ~WriteWatch();

  /// The node is about to be ended. Its writes do not count again until its successor serves.
  void note_end();
  /// As of the last note_end(). Requires: the power loss has taken the unsynced writes.
  [[nodiscard]] Seen seen() const;

 private:
  /// Requires: the lock.
  void look();
  void begin_load();
  void note_open_files(const std::vector<ChangedFile>& written);

  const Replica replica_;
  const std::string folder_;
  const std::optional<os::LoopDisk> disk_;
  mutable std::mutex mutex_;
  std::condition_variable wake_;
  bool stopping_ = false;
  ProcessRef running_;                         ///< the replica at the last look
  bool ending_ = false;                        ///< note_end() was called for `running_`
  MonotonicTime started_by_;                   ///< from then on `running_` counts as started
  std::optional<std::int64_t> load_since_ns_;  ///< as a file's time; none: the node is down or starting
  UnflushedWrites unflushed_;
  std::map<std::string, std::uint64_t> sizes_;        ///< of the files that the load has written
  std::map<std::string, std::uint64_t> first_sizes_;  ///< of all files, at `load_since_ns_`
  // Of the last note_end().
  /// If the load only appended to files that are not open for reading: each one's size halfway.
  std::map<std::string, std::uint64_t> half_sizes_;
  std::set<std::string> read_outside_;     ///< written during the load, and open for reading too
  std::set<std::string> written_outside_;  ///< written during the load, and open only for that
  std::thread thread_;
};

}  // namespace ordeal::agent
