#include "os/close_from.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <string_view>

namespace ordeal::os {

void close_from(int first) {
  if (::syscall(SYS_close_range, first, ~0U, 0) != 0) close_listed_from(first);
}

void close_listed_from(int first) {
  const int folder = ::open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return;
  // Not readdir, which allocates.
  alignas(dirent64) std::array<char, 1024> entries{};
  long size = 0;
  while ((size = ::syscall(SYS_getdents64, folder, entries.data(), entries.size())) > 0) {
    for (long at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries.data() + at);
      at += entry->d_reclen;
      const std::string_view name = entry->d_name;
      int descriptor = -1;
      std::from_chars(name.data(), name.data() + name.size(), descriptor);
      if (descriptor >= first && descriptor != folder) ::close(descriptor);
    }
  }
  ::close(folder);
}

}  // namespace ordeal::os
