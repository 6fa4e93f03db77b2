#include "os/loop_disk.h"

#include "os/process.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <linux/loop.h>
#include <linux/major.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <functional>
#include <sstream>
#include <thread>

namespace ordeal::os {
namespace {

constexpr const char* kLoopControl = "/dev/loop-control";
/// EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH, which older kernel headers do not export.
constexpr unsigned long kShutdownIoctl = _IOR('X', 125, std::uint32_t);
constexpr std::uint32_t kWithoutJournalFlush = 2;
constexpr ino_t kExt4RootInode = 2;

Error disk_error(std::string_view action, const std::string& path) {
  return {ErrorCode::kInternal, fmt::format("cannot {} {}: {}", action, path, std::strerror(errno))};
}

/// The kernel releases the files of a dead process, and an unmounted device, a moment later.
bool retry_while_busy(const std::function<bool()>& attempt) {
  for (int attempts = 1;; ++attempts) {
    if (attempt()) return true;
    if (errno != EBUSY || attempts == 300) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

/// While this is open, the kernel does not give the device to another file.
struct OwnDevice {
  Fd file;
  dev_t number = 0;
};

Result<OwnDevice> open_own_device(const LoopDisk& disk) {
  const Error foreign{
      ErrorCode::kPermissionDenied,
      fmt::format("{} is not the loop device of {}, so Ordeal did not touch it", disk.device, disk.image)};
  struct stat device {};
  if (::stat(disk.device.c_str(), &device) != 0 || !S_ISBLK(device.st_mode) ||
      major(device.st_rdev) != LOOP_MAJOR)
    return foreign;
  Fd file(::open(disk.device.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat image {};
  loop_info64 backing{};
  if (!file.open() || ::fstat(file.get(), &device) != 0 || ::lstat(disk.image.c_str(), &image) != 0 ||
      ::ioctl(file.get(), LOOP_GET_STATUS64, &backing) != 0 || backing.lo_device != image.st_dev ||
      backing.lo_inode != image.st_ino || (backing.lo_flags & LO_FLAGS_AUTOCLEAR) == 0)
    return foreign;
  return OwnDevice{std::move(file), device.st_rdev};
}

bool is_root_of(const struct stat& folder, const OwnDevice& device) {
  return folder.st_dev == device.number && folder.st_ino == kExt4RootInode;
}

bool is_mounted(const LoopDisk& disk, const OwnDevice& device) {
  struct stat folder {};
  return ::lstat(disk.folder.c_str(), &folder) == 0 && is_root_of(folder, device);
}

/// The descriptor that is checked is the one that gets the call, so no change of paths can come between.
Result<Fd> open_own_root(const LoopDisk& disk) {
  const auto device = open_own_device(disk);
  if (!device.ok()) return device.error();
  Fd root(::open(disk.folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat folder {};
  if (root.open() && ::fstat(root.get(), &folder) == 0 && is_root_of(folder, *device)) return root;
  return Error{
      ErrorCode::kPermissionDenied,
      fmt::format("{} is not the file system in {}, so Ordeal did not touch it", disk.folder, disk.image)};
}

Result<HeldLoopDisk> attach_image(const Fd& image, LoopDisk disk) {
  const Fd control(::open(kLoopControl, O_RDWR | O_CLOEXEC));
  if (!control.open()) return disk_error("open", kLoopControl);
  loop_config config{};
  config.fd = static_cast<std::uint32_t>(image.get());
  // One call attaches and sets the flag, so a kill at any moment leaves no device behind.
  config.info.lo_flags = LO_FLAGS_AUTOCLEAR;
  Fd hold;
  const auto attach = [&] {  // EBUSY: another process took the free device first.
    const int number = ::ioctl(control.get(), LOOP_CTL_GET_FREE);
    if (number < 0) return false;
    disk.device = fmt::format("/dev/loop{}", number);
    hold = Fd(::open(disk.device.c_str(), O_RDWR | O_CLOEXEC));
    if (!hold.open() && errno == ENXIO) errno = EBUSY;  // It is still being detached.
    return hold.open() && ::ioctl(hold.get(), LOOP_CONFIGURE, &config) == 0;
  };
  if (!retry_while_busy(attach)) return disk_error("attach a loop device to", disk.image);
  return HeldLoopDisk{std::move(disk), std::move(hold)};
}

Result<HeldLoopDisk> format_and_mount(const Fd& image, const LoopDisk& disk, std::uint64_t bytes) {
  if (::ftruncate(image.get(), static_cast<off_t>(bytes)) != 0) return disk_error("resize", disk.image);
  const auto formatted = run_command({"mkfs.ext4", "-q", "-b", "4096", "-m", "0", "-O", "^resize_inode", "-E",
                                      "lazy_itable_init=1,lazy_journal_init=1", "--", disk.image});
  if (!formatted.ok()) return formatted.error();
  if (formatted->exit_code != 0) return Error{ErrorCode::kInternal, "mkfs.ext4 failed: " + formatted->text};
  auto held = attach_image(image, disk);
  if (!held.ok()) return held;
  if (Status mounted = held->disk.restore(); !mounted.ok()) return mounted.error();
  // Ignored when it fails. Some databases refuse a data folder that is not empty.
  ::rmdir((disk.folder + "/lost+found").c_str());
  return held;
}

}  // namespace

Status LoopDisk::sync() const {
  const auto root = open_own_root(*this);
  if (!root.ok()) return root.error();
  return ::syncfs(root->get()) == 0 ? Status() : disk_error("sync", folder);
}

Status LoopDisk::cut_power() const {
  const auto root = open_own_root(*this);
  if (!root.ok()) return root.error();
  std::uint32_t how = kWithoutJournalFlush;
  return ::ioctl(root->get(), kShutdownIoctl, &how) == 0 ? Status() : disk_error("shut down", folder);
}

Status LoopDisk::restore() const {
  const auto own = open_own_device(*this);
  if (!own.ok()) return own.error();
  if (is_mounted(*this, *own)) {
    if (Fd(::open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600)).open() || errno == ENOSPC)
      return {};
    if (!retry_while_busy([this] { return ::umount2(folder.c_str(), UMOUNT_NOFOLLOW) == 0; }))
      return disk_error("unmount", folder);
  }
  // While anybody still has the old file system, a mount would return that one, with all its errors.
  if (!retry_while_busy([this] { return Fd(::open(device.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC)).open(); }))
    return disk_error("claim", device);
  const auto mount = [this] {
    return ::mount(device.c_str(), folder.c_str(), "ext4", MS_NOATIME | MS_NODEV, "noinit_itable") == 0;
  };
  return retry_while_busy(mount) ? Status() : disk_error("mount", folder);
}

Status LoopDisk::unmount() const {
  const auto own = open_own_device(*this);
  if (!own.ok()) return own.error();
  if (!is_mounted(*this, *own) || ::umount2(folder.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0) return {};
  return disk_error("unmount", folder);
}

std::optional<DiskCounts> LoopDisk::counts() const {
  std::ifstream table("/proc/diskstats");
  for (std::string line; std::getline(table, line);) {
    std::istringstream words(line);
    std::string name;
    words >> name >> name >> name;
    if ("/dev/" + name != device) continue;
    // Fields 7 and 16 of the kernel's Documentation/admin-guide/iostats.rst. A sector has 512 bytes.
    std::array<std::uint64_t, 16> fields{};
    for (std::uint64_t& field : fields) words >> field;
    if (words) return DiskCounts{fields[6] * 512, fields[15]};
  }
  return std::nullopt;
}

Status check_loop_disks() {
  // The root of a user namespace passes the first test and fails the second.
  if (::geteuid() != 0 || ::access(kLoopControl, R_OK | W_OK) != 0)
    return Error{ErrorCode::kUnsupported, "loop devices need root and /dev/loop-control"};
  if (!find_program("mkfs.ext4"))
    return Error{ErrorCode::kUnsupported, "mkfs.ext4 is missing (apt-get install e2fsprogs)"};
  return {};
}

Result<HeldLoopDisk> make_loop_disk(const std::string& image, const std::string& folder,
                                    std::uint64_t bytes) {
  if (Status possible = check_loop_disks(); !possible.ok()) return possible.error();
  if (::mkdir(folder.c_str(), 0755) != 0 && errno != EEXIST) return disk_error("create", folder);
  const Fd file(::open(image.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.open()) return disk_error("create", image);
  auto held = format_and_mount(file, {image, "", folder}, bytes);
  if (!held.ok()) ::unlink(image.c_str());
  return held;
}

}  // namespace ordeal::os
