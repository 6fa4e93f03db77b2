// Every file system here is one that the test made, in a mount namespace of its own. That includes those that
// the guard must refuse.

#include "os/loop_disk.h"

#include "os/process.h"
#include "tests/support/program.h"

#include <gtest/gtest.h>

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/wait.h>

#include <filesystem>
#include <fstream>
#include <list>

namespace ordeal::os {
namespace {

constexpr std::uint64_t kDiskBytes = 64 << 20;

bool enter_private_mounts() {
  return ::unshare(CLONE_NEWNS) == 0 && ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
}

bool append(const std::string& path, bool synced) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  return ::write(file.get(), "record", 6) == 6 && (!synced || ::fsync(file.get()) == 0);
}

bool is_attached(const std::string& image) {
  for (const auto& device : std::filesystem::directory_iterator("/sys/block")) {
    std::string backing;
    if (std::getline(std::ifstream(device.path() / "loop/backing_file"), backing) &&
        backing.find(image) != std::string::npos)
      return true;
  }
  return false;
}

class LoopDisks : public testing::Test {
 protected:
  void SetUp() override {
    if (const Status possible = check_loop_disks(); !possible.ok())
      GTEST_SKIP() << "skipped: " << possible.error().message;
    if (!enter_private_mounts()) GTEST_SKIP() << "skipped: no mount namespace can be made here";
    auto held = make_loop_disk(top_.path() + "/a.img", top_.path() + "/a", kDiskBytes);
    if (!held.ok()) GTEST_SKIP() << "skipped: " << held.error().message;
    disk_ = disks_.emplace_back(*std::move(held)).disk;
  }
  void TearDown() override {
    for (const HeldLoopDisk& held : disks_) EXPECT_TRUE(held.disk.unmount().ok());
  }

  test::TemporaryDirectory top_;
  std::list<HeldLoopDisk> disks_;
  LoopDisk disk_;
};

TEST_F(LoopDisks, APowerLossTakesExactlyWhatIsNotDurable) {
  EXPECT_TRUE(std::filesystem::is_empty(disk_.folder));
  ASSERT_TRUE(append(disk_.folder + "/set-up", false));
  ASSERT_TRUE(disk_.sync().ok());
  ASSERT_TRUE(append(disk_.folder + "/log", true));
  ASSERT_TRUE(append(disk_.folder + "/log", false));
  ASSERT_TRUE(disk_.restore().ok()) << "which must not sync a disk that works";
  ASSERT_TRUE(disk_.cut_power().ok());
  EXPECT_FALSE(append(disk_.folder + "/log", false));
  ASSERT_TRUE(disk_.restore().ok());
  EXPECT_EQ(test::read_file(disk_.folder + "/set-up"), "record");
  EXPECT_EQ(test::read_file(disk_.folder + "/log"), "record");
  EXPECT_TRUE(append(disk_.folder + "/log", true));
}

TEST_F(LoopDisks, NoOtherFileSystemIsShutDown) {
  const LoopDisk other =
      disks_.emplace_back(make_loop_disk(top_.path() + "/b.img", top_.path() + "/b", kDiskBytes).value())
          .disk;
  std::filesystem::create_directory(disk_.folder + "/inner");
  std::filesystem::create_directory_symlink(other.folder, disk_.folder + "/link");
  for (const LoopDisk& wrong :
       {LoopDisk{disk_.image, disk_.device, other.folder}, LoopDisk{disk_.image, other.device, other.folder},
        LoopDisk{disk_.image + ".gone", disk_.device, disk_.folder},
        LoopDisk{disk_.image, disk_.image, disk_.folder},
        LoopDisk{disk_.image, disk_.device, disk_.folder + "/inner"},
        LoopDisk{disk_.image, disk_.device, disk_.folder + "/link"}}) {
    const Status cut = wrong.cut_power();
    ASSERT_FALSE(cut.ok()) << wrong.device << " at " << wrong.folder;
    EXPECT_EQ(cut.error().code, ErrorCode::kPermissionDenied);
    EXPECT_TRUE(append(disk_.folder + "/log", true));
    EXPECT_TRUE(append(other.folder + "/log", true));
  }
}

/// The folder is then a part of the file system around it.
TEST_F(LoopDisks, OneThatIsNotMountedIsNotShutDownButCanBeRestored) {
  const HeldLoopDisk inner = make_loop_disk(top_.path() + "/c.img", disk_.folder + "/c", kDiskBytes).value();
  ASSERT_TRUE(append(inner.disk.folder + "/log", true));
  ASSERT_TRUE(inner.disk.unmount().ok());
  EXPECT_FALSE(inner.disk.cut_power().ok());
  EXPECT_TRUE(append(disk_.folder + "/log", true));
  ASSERT_TRUE(inner.disk.restore().ok());
  EXPECT_EQ(test::read_file(inner.disk.folder + "/log"), "record");
  EXPECT_TRUE(inner.disk.unmount().ok());
}

TEST_F(LoopDisks, NoDeviceOutlivesAKilledOwner) {
  const std::string image = top_.path() + "/killed.img";
  const pid_t child = ::fork();
  if (child == 0) {
    if (!enter_private_mounts()) ::_exit(1);
    const auto held = make_loop_disk(image, top_.path() + "/killed", kDiskBytes);
    if (held.ok() && is_attached(image)) ::raise(SIGKILL);
    ::_exit(1);
  }
  ASSERT_TRUE(WIFSIGNALED(wait_for_child(child)));
  const auto give_up = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (is_attached(image) && std::chrono::steady_clock::now() < give_up) ::sched_yield();
  EXPECT_FALSE(is_attached(image));
}

}  // namespace
}  // namespace ordeal::os
