#pragma once
// A file system that can lose power: ext4 in an image file, mounted through a loop device. The shutdown
// ioctl, told not to flush the journal, drops everything that has not reached the device. Mounting again
// replays the journal, as a boot does. The kernel does the work, so it does not matter how a program writes.
//
// On any other file system that ioctl would stop one of the machine's own disks. Every operation therefore
// checks first that the device is backed by the image and that the folder is the root of that device.

#include "common/result.h"
#include "os/fd.h"

#include <cstdint>
#include <optional>
#include <string>

namespace ordeal::os {

/// What a device was asked to do. Both only grow.
struct DiskCounts {
  std::uint64_t written_bytes = 0;
  std::uint64_t flushes = 0;
};

struct LoopDisk {
  std::string image;
  std::string device;  ///< "/dev/loop3"
  std::string folder;  ///< the mount point

  /// Makes everything that was written so far durable.
  [[nodiscard]] Status sync() const;
  /// Drops all that is not durable. The file system then fails every write until `restore`.
  [[nodiscard]] Status cut_power() const;
  /// Mounts the file system again if it was shut down or unmounted, and does nothing if it works.
  /// Requires: no process uses a file system that was shut down.
  [[nodiscard]] Status restore() const;
  /// Does nothing if it is not mounted.
  [[nodiscard]] Status unmount() const;
  /// None: the kernel does not say.
  [[nodiscard]] std::optional<DiskCounts> counts() const;
};

/// The kernel detaches the device once it is unmounted and `hold` is closed, however its users end.
struct HeldLoopDisk {
  LoopDisk disk;
  Fd hold;
};

/// kUnsupported says what this machine or user lacks. Changes nothing.
[[nodiscard]] Status check_loop_disks();

/// Creates a sparse image, which must not exist yet, and mounts it on `folder`. After an error neither the
/// image nor a device is left. Requires: this process is in a private mount namespace.
[[nodiscard]] Result<HeldLoopDisk> make_loop_disk(const std::string& image, const std::string& folder,
                                                  std::uint64_t bytes);

}  // namespace ordeal::os
