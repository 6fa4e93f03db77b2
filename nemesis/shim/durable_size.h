#pragma once
// How many bytes of each file would survive a power loss. The library keeps this in the record, and the agent
// reads it once the program is dead.
//
// A file has one slot, chosen by a hash, and the slot is one word: a tag and a size. So any number of threads
// and processes can update it without a lock. A file that another pushes out of its slot counts as durable,
// which loses less than a power loss might, never more.

#include "nemesis/shim/record.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace ordeal::shim {

struct WrittenFile {
  static constexpr std::uint64_t kSizeMask = (std::uint64_t{1} << 40U) - 1;

  std::size_t slot = 0;
  std::uint64_t tag = 0;   ///< the bits above kSizeMask; never zero
  std::uint64_t size = 0;  ///< when it was looked at

  [[nodiscard]] bool owns(std::uint64_t word) const { return (word & ~kSizeMask) == tag; }
};

/// Looks at `path`, or with an empty one at the descriptor. False: it is no regular file that can be tracked.
inline bool look_at_file(int descriptor, const char* path, WrittenFile& file) {
  struct statx status {};
  constexpr unsigned kWanted = STATX_TYPE | STATX_INO | STATX_SIZE | STATX_BTIME;
  // By number, since older C libraries have no statx().
  if (syscall(SYS_statx, descriptor, path, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW, kWanted, &status) != 0 ||
      !S_ISREG(status.stx_mode) || status.stx_size > WrittenFile::kSizeMask)
    return false;
  // With the time of birth, since a new file often gets the inode of one that was just deleted.
  const std::uint64_t parts[] = {status.stx_ino, static_cast<std::uint64_t>(status.stx_btime.tv_sec),
                                 status.stx_btime.tv_nsec};
  std::uint64_t hash = 0;
  for (const std::uint64_t part : parts) {
    hash = (hash ^ part) * 0x9e3779b97f4a7c15U;
    hash ^= hash >> 32U;
  }
  file = {hash % kWrittenFilesMax, (hash | (WrittenFile::kSizeMask + 1)) & ~WrittenFile::kSizeMask,
          status.stx_size};
  return true;
}

}  // namespace ordeal::shim
