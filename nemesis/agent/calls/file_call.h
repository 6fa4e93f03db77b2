#pragma once
// A system call that waits for the listener, read from the caller's registers, memory and folder in /proc.

#include "nemesis/agent/calls/data_root.h"
#include "nemesis/agent/calls/old_bytes.h"
#include "os/file_call_filter.h"
#include "os/linux_abi.h"

#include <sys/uio.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

using os::FileCallKind;

struct FileCall {
  seccomp_notif seen{};
  FileCallKind kind = FileCallKind::kWrite;
  /// Below the data folder; of a rename, the new name. Empty: the file is elsewhere, or was deleted.
  std::string path = {};
  std::string old_path = {};  ///< of a rename, likewise
  /// The file or folder that the call is about. None: it does not exist yet, or is of another type.
  std::optional<FileId> file = {};
  ino_t socket = 0;    ///< of a write or a send. 0: its descriptor is not a socket
  int open_flags = 0;  ///< of kOpen
  std::vector<std::pair<ino_t, ByteRange>> mapped = {};  ///< of kSyncMap: the parts of files that it covers

  [[nodiscard]] pid_t thread() const { return static_cast<pid_t>(seen.pid); }
  [[nodiscard]] std::int64_t argument(int place) const {
    return static_cast<std::int64_t>(seen.data.args[place]);
  }
  /// One of kFileCalls (nemesis/faults/file_point.h). Empty: it is no point at which a fault can come.
  [[nodiscard]] std::string_view name() const;
};

/// Keeps /proc/THREAD/fd open, because most calls need nothing but one link in it.
class DescriptorLinks {
 public:
  /// Empty: the thread has no such descriptor.
  [[nodiscard]] std::string target(pid_t thread, int descriptor);

 private:
  std::map<pid_t, os::Fd> folders_;
};

/// `root`: what this process reads as /proc/PID/root of the node, without a slash at the end.
[[nodiscard]] FileCall read_file_call(const seccomp_notif& seen, const DataRoot& data, std::string_view root,
                                      DescriptorLinks& links);

/// What a write is about to do, if it comes now.
struct WriteRange {
  std::int64_t offset = 0;
  std::int64_t size = 0;
  int flags = 0;            ///< with which its descriptor was opened
  bool is_durable = false;  ///< once it returns, without a sync
  bool appends = false;
  /// In the caller's memory. Empty: it copies from another descriptor.
  std::vector<iovec> buffers = {};
};
[[nodiscard]] WriteRange range_of_write(const FileCall& call);
[[nodiscard]] std::vector<iovec> buffers_of_write(const FileCall& call);
/// Whether the call waits until the data of one file or folder is on the disk.
[[nodiscard]] bool waits_for_disk(const FileCall& call);
/// A process, and the number of one of its descriptors.
using CallerDescriptor = std::pair<pid_t, int>;
[[nodiscard]] CallerDescriptor caller_descriptor(const FileCall& call);

[[nodiscard]] iovec in_caller(std::int64_t address, std::size_t size);
/// Leaves `into` as it is if the caller has no such memory.
void read_memory(const FileCall& call, std::int64_t address, void* into, std::size_t size);
/// A duplicate of the descriptor that the call is about.
[[nodiscard]] os::Fd borrow_descriptor(const FileCall& call);
/// False: the call has returned, or its thread has ended.
[[nodiscard]] bool may_be_under_way(const seccomp_notif& seen);
/// For reading. It finds the file also if the name by which the caller opened it is gone.
[[nodiscard]] os::Fd open_by_descriptor(const FileCall& call);

/// Writes the first bytes in the caller's place. Gives the count, or a negative errno. None: the caller has
/// to write them all itself.
[[nodiscard]] std::optional<std::int64_t> write_part(const FileCall& call, const WriteRange& range,
                                                     std::int64_t size);
/// Answers kSpace in the caller's place: nothing is free. Gives 0, or a negative errno.
[[nodiscard]] std::int64_t report_no_space(const FileCall& call, const DataRoot& data);

}  // namespace ordeal::agent
