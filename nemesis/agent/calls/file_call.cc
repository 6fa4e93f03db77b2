#include "nemesis/agent/calls/file_call.h"

#include "nemesis/agent/proc.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/openat2.h>
#include <sys/statfs.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace ordeal::agent {
namespace {

constexpr std::size_t kMemoryPageBytes = 4096;
constexpr int kPidfdOfThread = O_EXCL;  ///< Linux 6.9. Before, only the main thread lends its descriptors.

std::string text_in_caller(const FileCall& call, std::int64_t address) {
  std::array<char, 2 * kMemoryPageBytes + 1> buffer{};
  const iovec here{buffer.data(), buffer.size() - 1};
  // Page by page, because the next one may not be mapped.
  const std::size_t first = kMemoryPageBytes - static_cast<std::size_t>(address) % kMemoryPageBytes;
  const std::array there = {in_caller(address, first),
                            in_caller(address + static_cast<std::int64_t>(first), kMemoryPageBytes)};
  process_vm_readv(call.thread(), &here, 1, there.data(), there.size(), 0);
  return buffer.data();
}

int descriptor_of(const FileCall& call) {
  const int place = os::filtered_call(static_cast<std::uint32_t>(call.seen.data.nr)).descriptor;
  return place == os::FilteredCall::kNone ? AT_FDCWD : static_cast<int>(call.argument(place));
}

std::string descriptor_link(const FileCall& call, int descriptor) {
  return descriptor == AT_FDCWD ? fmt::format("/proc/{}/cwd", call.thread())
                                : fmt::format("/proc/{}/fd/{}", call.thread(), descriptor);
}

std::optional<FileId> file_or_folder(const struct stat& status) {
  if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) return std::nullopt;
  return FileId::of(status);
}

/// Finds files as the caller does, whose mounts and links may not be ours.
class CallerView {
 public:
  CallerView(const FileCall& call, const DataRoot& data, std::string_view root)
      : call_(call), data_(data), root_(root) {}

  struct Found {
    std::string path;
    std::optional<FileId> file;
  };

  /// `target`: of its link in /proc.
  [[nodiscard]] Found by_descriptor(int descriptor, const std::string& target) const {
    const std::string path = without_root(target);
    struct stat status {};
    if (!path.starts_with('/') || stat(descriptor_link(call_, descriptor).c_str(), &status) != 0 ||
        !file_or_folder(status))
      return {};
    // This is how Linux shows a file that was made with O_TMPFILE, and may yet get a name.
    const bool is_deleted =
        status.st_nlink == 0 && !path.ends_with(fmt::format("/#{} (deleted)", status.st_ino));
    return {is_deleted ? "" : data_.below(path), FileId::of(status)};
  }

  [[nodiscard]] Found by_path(int folder, std::int64_t address, bool follows_link) const {
    std::filesystem::path path = text_in_caller(call_, address);
    if (path.empty()) return {};
    if (path.is_relative()) path = path_in_caller(descriptor_link(call_, folder)) / path;
    if (!path.has_filename()) path = path.parent_path();
    const os::Fd root(open(fmt::format("/proc/{}/root", call_.thread()).c_str(), O_PATH | O_CLOEXEC));
    const os::Fd file = open_resolved(root, path, O_PATH | (follows_link ? 0 : O_NOFOLLOW), RESOLVE_IN_ROOT);
    if (file.open()) return {data_.below(path_in_caller(own_path(file))), file_or_folder(status_of(file))};
    const os::Fd parent = open_resolved(root, path.parent_path(), O_PATH, RESOLVE_IN_ROOT);
    if (!parent.open()) return {};
    return {data_.below((path_in_caller(own_path(parent)) / path.filename()).string()), std::nullopt};
  }

 private:
  [[nodiscard]] std::string without_root(const std::string& path) const {
    return path.starts_with(root_) ? path.substr(root_.size()) : path;
  }

  [[nodiscard]] std::string path_in_caller(const std::string& link) const {
    return without_root(link_target(AT_FDCWD, link));
  }

  const FileCall& call_;
  const DataRoot& data_;
  std::string_view root_;
};

int flags_of_open(const FileCall& call, const os::FilteredCall& filtered) {
  if (filtered.flags != os::FilteredCall::kNone) return static_cast<int>(call.argument(filtered.flags));
  if (filtered.number != SYS_openat2) return O_CREAT | O_TRUNC;
  open_how how{};
  read_memory(call, call.argument(2), &how, sizeof how);
  return static_cast<int>(how.flags);
}

/// Negative: it writes at the descriptor's position.
std::int64_t offset_of_write(const FileCall& call) {
  const int number = call.seen.data.nr;
  if (number == SYS_pwrite64 || number == SYS_pwritev || number == SYS_pwritev2) return call.argument(3);
  std::int64_t offset = -1;
  if (number == SYS_splice || number == SYS_copy_file_range)
    read_memory(call, call.argument(3), &offset, sizeof offset);
  return offset;
}

void read_synced_mappings(FileCall& call, const DataRoot& data, std::string_view root) {
  const std::uint64_t first = call.seen.data.args[0];
  const std::uint64_t last = first + call.seen.data.args[1];
  const auto page = static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  std::ifstream maps(fmt::format("/proc/{}/maps", call.thread()));
  for (std::string line; std::getline(maps, line);) {
    char* rest = nullptr;
    const std::uint64_t begin = std::strtoull(line.c_str(), &rest, 16);
    const std::uint64_t end = std::strtoull(rest + 1, &rest, 16);
    if (begin >= last) break;
    if (end <= first) continue;
    std::string skipped;  // permissions and device
    std::string path;
    std::uint64_t offset = 0;
    ino_t inode = 0;
    std::istringstream fields(rest);
    std::getline(fields >> skipped >> std::hex >> offset >> skipped >> std::dec >> inode >> std::ws, path);
    const auto in_file = [&](std::uint64_t address) {
      return static_cast<std::int64_t>(offset + std::clamp(address, begin, end) - begin);
    };
    call.mapped.emplace_back(inode, ByteRange{in_file(first), in_file((last + page - 1) / page * page)});
    if (call.path.empty()) call.path = data.below(path.substr(path.starts_with(root) ? root.size() : 0));
  }
}

}  // namespace

iovec in_caller(std::int64_t address, std::size_t size) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): an address in another process
  return {reinterpret_cast<void*>(address), size};
}

void read_memory(const FileCall& call, std::int64_t address, void* into, std::size_t size) {
  const iovec here{into, size};
  const iovec there = in_caller(address, size);
  process_vm_readv(call.thread(), &here, 1, &there, 1, 0);
}

std::string_view FileCall::name() const {
  if (path.empty()) return {};
  switch (kind) {
    case FileCallKind::kWrite:
      return "write";
    case FileCallKind::kRead:
      return "read";
    case FileCallKind::kSync:
    case FileCallKind::kSyncMap:
      return "sync";
    case FileCallKind::kResize:
      return "resize";
    case FileCallKind::kOpen:  // Many programs pass O_CREAT whenever they open a file.
      return (open_flags & (file ? O_TRUNC : O_CREAT | O_TRUNC)) != 0 ? "create" : "";
    case FileCallKind::kLink:
      return "create";
    case FileCallKind::kRename:
      return "rename";
    case FileCallKind::kUnlink:
      return "unlink";
    case FileCallKind::kMkdir:
      return "mkdir";
    default:
      return {};
  }
}

std::string DescriptorLinks::target(pid_t thread, int descriptor) {
  constexpr std::size_t kFoldersMax = 256;
  const std::string name = std::to_string(descriptor);
  // The folder of a thread that has ended is empty, also if another thread has its number now.
  if (const auto known = folders_.find(thread); known != folders_.end()) {
    if (std::string target = link_target(known->second.get(), name); !target.empty()) return target;
  }
  if (folders_.size() >= kFoldersMax) folders_.clear();
  os::Fd& folder = folders_[thread];
  folder = os::Fd(open(fmt::format("/proc/{}/fd", thread).c_str(), O_PATH | O_CLOEXEC));
  return link_target(folder.get(), name);
}

FileCall read_file_call(const seccomp_notif& seen, const DataRoot& data, std::string_view root,
                        DescriptorLinks& links) {
  const os::FilteredCall& filtered = os::filtered_call(static_cast<std::uint32_t>(seen.data.nr));
  FileCall call{seen, filtered.kind};
  const CallerView view(call, data, root);
  CallerView::Found found;
  if (call.kind == FileCallKind::kOpen) call.open_flags = flags_of_open(call, filtered);
  if (filtered.path != os::FilteredCall::kNone) {
    const bool follows_link = call.kind == FileCallKind::kOpen || call.kind == FileCallKind::kResize ||
                              call.kind == FileCallKind::kSpace;
    found = view.by_path(descriptor_of(call), call.argument(filtered.path), follows_link);
  } else if (filtered.descriptor != os::FilteredCall::kNone) {
    constexpr std::string_view kSocket = "socket:[";
    const std::string target = links.target(call.thread(), descriptor_of(call));
    if (target.starts_with(kSocket))
      call.socket = std::strtoull(target.c_str() + kSocket.size(), nullptr, 10);
    found = view.by_descriptor(descriptor_of(call), target);
  }
  if (call.kind == FileCallKind::kRename) {
    const bool has_folder = filtered.descriptor != os::FilteredCall::kNone;
    const int folder = has_folder ? static_cast<int>(call.argument(0)) : AT_FDCWD;
    call.old_path = view.by_path(folder, call.argument(has_folder ? 1 : 0), false).path;
  }
  call.path = std::move(found.path);
  call.file = found.file;
  if (call.kind == FileCallKind::kSyncMap) read_synced_mappings(call, data, root);
  return call;
}

std::vector<iovec> buffers_of_write(const FileCall& call) {
  const int number = call.seen.data.nr;
  const auto count = static_cast<std::size_t>(call.argument(2));
  if (number == SYS_write || number == SYS_pwrite64) return {in_caller(call.argument(1), count)};
  if (number != SYS_writev && number != SYS_pwritev && number != SYS_pwritev2) return {};
  std::vector<iovec> buffers(std::min<std::size_t>(count, IOV_MAX));
  read_memory(call, call.argument(1), buffers.data(), buffers.size() * sizeof(iovec));
  return buffers;
}

WriteRange range_of_write(const FileCall& call) {
  const int number = call.seen.data.nr;
  const auto info = read_small_file(fmt::format("/proc/{}/fdinfo/{}", call.thread(), descriptor_of(call)));
  if (!info) return {};
  WriteRange range{offset_of_write(call), 0, static_cast<int>(number_after(*info, "flags:", 8))};
  const std::int64_t own_flags = number == SYS_pwritev2 ? call.argument(5) : 0;
  range.is_durable = (range.flags & O_DSYNC) != 0 || (own_flags & (RWF_DSYNC | RWF_SYNC)) != 0;
  if (range.offset < 0) range.offset = number_after(*info, "pos:", 10);
  range.appends = (range.flags & O_APPEND) != 0 || (own_flags & RWF_APPEND) != 0;
  if (struct stat status{};
      range.appends && stat(descriptor_link(call, descriptor_of(call)).c_str(), &status) == 0)
    range.offset = status.st_size;
  range.buffers = buffers_of_write(call);
  if (number == SYS_sendfile || number == SYS_splice || number == SYS_copy_file_range)
    range.size = std::clamp<std::int64_t>(call.argument(number == SYS_sendfile ? 3 : 4), 0, INT32_MAX);
  for (const iovec& buffer : range.buffers)
    range.size += static_cast<std::int64_t>(std::min<std::size_t>(buffer.iov_len, INT32_MAX));
  range.offset = std::min<std::int64_t>(range.offset, INT64_MAX - range.size);
  return range;
}

bool waits_for_disk(const FileCall& call) {
  return call.name() == "sync" || (call.name() == "write" && range_of_write(call).is_durable);
}

CallerDescriptor caller_descriptor(const FileCall& call) {
  return {static_cast<pid_t>(number_in_file(fmt::format("/proc/{}/status", call.thread()), "\nTgid:")),
          descriptor_of(call)};
}

bool may_be_under_way(const seccomp_notif& seen) {
  const auto state = read_small_file(fmt::format("/proc/{}/syscall", seen.pid));
  if (!state) return access(fmt::format("/proc/{}", seen.pid).c_str(), F_OK) == 0;
  return state->starts_with("running") || state->starts_with(fmt::format("{} ", seen.data.nr));
}

os::Fd open_by_descriptor(const FileCall& call) {
  return os::Fd(open(descriptor_link(call, descriptor_of(call)).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
}

os::Fd borrow_descriptor(const FileCall& call) {
  os::Fd caller(static_cast<int>(syscall(SYS_pidfd_open, call.thread(), kPidfdOfThread)));
  if (!caller.open())
    caller = os::Fd(static_cast<int>(syscall(SYS_pidfd_open, caller_descriptor(call).first, 0)));
  return os::Fd(static_cast<int>(syscall(SYS_pidfd_getfd, caller.get(), descriptor_of(call), 0)));
}

std::optional<std::int64_t> write_part(const FileCall& call, const WriteRange& range, std::int64_t size) {
  const os::Fd file = borrow_descriptor(call);  // Its position moves, and its flags apply.
  if (!file.open()) return std::nullopt;
  std::vector<char> memory(static_cast<std::size_t>(size) + kMemoryPageBytes);
  const std::size_t to_page =  // as O_DIRECT needs
      kMemoryPageBytes - reinterpret_cast<std::uintptr_t>(memory.data()) % kMemoryPageBytes;
  const iovec part{memory.data() + to_page, static_cast<std::size_t>(size)};
  if (process_vm_readv(call.thread(), &part, 1, range.buffers.data(), range.buffers.size(), 0) != size)
    return -EFAULT;
  const int flags = call.seen.data.nr == SYS_pwritev2 ? static_cast<int>(call.argument(5)) : 0;
  const ssize_t written = pwritev2(file.get(), &part, 1, offset_of_write(call), flags);
  return written < 0 ? -errno : written;
}

std::int64_t report_no_space(const FileCall& call, const DataRoot& data) {
  struct statfs space {};
  if (statfs(data.path().c_str(), &space) != 0) return -errno;
  space.f_bfree = space.f_bavail = 0;
  const iovec here{&space, sizeof space};
  const iovec there = in_caller(call.argument(1), sizeof space);
  return process_vm_writev(call.thread(), &here, 1, &there, 1, 0) < 0 ? -errno : 0;
}

}  // namespace ordeal::agent
