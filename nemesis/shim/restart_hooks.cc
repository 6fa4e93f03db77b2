// A call on a local disk never fails with EINTR. One that waits for the agent's listener can, until the agent
// has taken it. It has done nothing by then, so these hooks make it again.

#include "nemesis/shim/library.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include <sys/stat.h>

namespace ordeal::shim {
namespace {

/// Not by fstatat(), which older C libraries do not export.
bool is_slow_file(long folder, long path, int flags) {
  const int saved = errno;
  struct stat status {};
  const bool exists = raw_syscall(SYS_newfstatat, folder, path, reinterpret_cast<long>(&status), flags) == 0;
  errno = saved;
  return exists && !S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode);
}

}  // namespace

bool was_interrupted_needlessly(int file) {
  return errno == EINTR && (!is_slow_file(file, reinterpret_cast<long>(""), AT_EMPTY_PATH) ||
                            (raw_syscall(SYS_fcntl, file, F_GETFL) & O_NONBLOCK) != 0);
}

// All of these take at most five integers or pointers, which both architectures pass in registers. `may_wait`
// says whether the call could have been interrupted without the listener.
#define ORDEAL_RESTART_AS(name, next_name, may_wait)                                     \
  ORDEAL_HOOK int restart_##name(long a, long b, long c, long d, long e) __asm__(#name); \
  int restart_##name(long a, long b, long c, long d, long e) {                           \
    static auto* const next = next_function<int(long, ...)>(#next_name);                 \
    if (next == nullptr) {                                                               \
      errno = ENOSYS;                                                                    \
      return -1;                                                                         \
    }                                                                                    \
    for (;;) {                                                                           \
      const int result = next(a, b, c, d, e);                                            \
      if (result != -1 || errno != EINTR || (may_wait)) return result;                   \
    }                                                                                    \
  }
#define ORDEAL_RESTART(name) ORDEAL_RESTART_AS(name, name, false)
// On a 64-bit machine the two are the same, and musl has only the first.
#define ORDEAL_RESTART_WITH_64(name, may_wait) \
  ORDEAL_RESTART_AS(name, name, may_wait) ORDEAL_RESTART_AS(name##64, name, may_wait)

ORDEAL_RESTART(rename)
ORDEAL_RESTART(renameat)
ORDEAL_RESTART(renameat2)
ORDEAL_RESTART(link)
ORDEAL_RESTART(linkat)
ORDEAL_RESTART(symlink)
ORDEAL_RESTART(symlinkat)
ORDEAL_RESTART(unlink)
ORDEAL_RESTART(unlinkat)
ORDEAL_RESTART(remove)
ORDEAL_RESTART(mkdir)
ORDEAL_RESTART(mkdirat)
ORDEAL_RESTART(rmdir)
ORDEAL_RESTART_WITH_64(truncate, false)
ORDEAL_RESTART_WITH_64(ftruncate, false)
ORDEAL_RESTART_WITH_64(creat, is_slow_file(AT_FDCWD, a, 0))
ORDEAL_RESTART_WITH_64(open, is_slow_file(AT_FDCWD, a, 0))
ORDEAL_RESTART_WITH_64(openat, is_slow_file(a, b, 0))

}  // namespace ordeal::shim
