#include "nemesis/agent/calls/data_root.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/openat2.h>
#include <sys/syscall.h>

#include <array>
#include <cerrno>
#include <climits>

namespace ordeal::agent {

struct stat status_of(const os::Fd& file) {
  struct stat status {};
  fstat(file.get(), &status);
  return status;
}

std::string own_path(const os::Fd& file) {
  return fmt::format("/proc/self/fd/{}", file.get());
}

std::string link_target(int folder, const std::string& path) {
  std::array<char, PATH_MAX> buffer;
  const ssize_t length = readlinkat(folder, path.c_str(), buffer.data(), buffer.size());
  return length <= 0 ? std::string() : std::string(buffer.data(), static_cast<std::size_t>(length));
}

os::Fd open_resolved(const os::Fd& folder, const std::string& path, int flags, unsigned resolve) {
  const open_how how{static_cast<unsigned>(flags | O_CLOEXEC), 0, resolve};
  long file = -1;
  // EAGAIN: a rename somewhere has raced with a ".." in the path.
  while ((file = syscall(SYS_openat2, folder.get(), path.c_str(), &how, sizeof how)) < 0 && errno == EAGAIN) {
  }
  return os::Fd(static_cast<int>(file));
}

std::string DataRoot::below(std::string_view path) const {
  if (path_.empty() || !path.starts_with(path_)) return {};
  path.remove_prefix(path_.size());
  if (path.empty()) return ".";
  return std::string(path.front() == '/' ? path.substr(1) : "");
}

os::Fd DataRoot::open(const std::string& below, int flags) const {
  const os::Fd root(::open(path_.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  return open_resolved(root, below, flags | O_NOFOLLOW,
                       RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV);
}

}  // namespace ordeal::agent
