#include "controller/store/run_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>

namespace ordeal::report {
namespace {

constexpr const char* kLockFile = ".running";

}  // namespace

std::shared_ptr<RunLock> RunLock::take(const std::filesystem::path& run) {
  const std::filesystem::path file = run / kLockFile;
  const int descriptor = ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  if (descriptor < 0) return nullptr;
  if (::flock(descriptor, LOCK_EX | LOCK_NB) == 0)
    return std::shared_ptr<RunLock>(new RunLock(descriptor, file));
  ::close(descriptor);
  ::unlink(file.c_str());
  return nullptr;
}

RunLock::~RunLock() {
  ::unlink(file_.c_str());
  ::close(descriptor_);
}

RunLock::Holder RunLock::look(const std::filesystem::path& run) {
  const int descriptor = ::open((run / kLockFile).c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
  if (descriptor < 0) return Holder::kUnknown;
  const bool free = ::flock(descriptor, LOCK_SH | LOCK_NB) == 0;
  const bool held = !free && errno == EWOULDBLOCK;
  ::close(descriptor);
  if (free) return Holder::kDead;
  return held ? Holder::kLives : Holder::kUnknown;
}

}  // namespace ordeal::report
