// A library that makes its own system call for fsync, as portability layers and tracers do.

#include <sys/syscall.h>
#include <unistd.h>

extern "C" __attribute__((visibility("default"))) int fsync(int file) {
  return static_cast<int>(syscall(SYS_fsync, file));
}
