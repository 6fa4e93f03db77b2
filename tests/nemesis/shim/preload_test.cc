// libordeal_shim.so inside a program: what that sees of its clocks and disk, and that it ends by itself.

#include "nemesis/agent/proc.h"
#include "nemesis/agent/shim_record.h"
#include "nemesis/agent/unsynced_writes.h"
#include "nemesis/agent/wait.h"
#include "nemesis/shim/find_library.h"
#include "os/clocks.h"
#include "os/files.h"
#include "tests/nemesis/shim/subject.h"
#include "tests/support/program.h"

#include <gtest/gtest.h>

#include <linux/magic.h>
#include <sys/vfs.h>

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <memory>
#include <optional>

namespace ordeal::agent {
namespace {

class Preload : public ::testing::Test {
 protected:
  void SetUp() override {
    const std::string library = shim::find_library(ORDEAL_BINARY_DIR);
    if (library.empty())
      GTEST_SKIP() << "SKIPPED, NOT TESTED: no libordeal_shim.so in a build with sanitizers";
    const std::string record = record_path();
    auto opened = ShimRecord::open(record);
    ASSERT_TRUE(opened.ok());
    record_ = *std::move(opened);
    subject_ = std::make_unique<Subject>("LD_PRELOAD=" + library + " " + shim::kRecordVariable + "=" + record,
                                         "shim_subject", folder_.path() + "/file");
    next();
    EXPECT_EQ(record_->look().evidence.programs, 1U);
  }

  [[nodiscard]] std::string record_path() const { return folder_.path() + "/record"; }
  Subject& subject() { return *subject_; }
  Line next() { return subject_->next(); }
  bool comes(const std::function<bool(const Line&)>& fits) { return subject_->comes(fits); }

  std::optional<ShimRecord> record_;
  ordeal::test::TemporaryDirectory folder_;

 private:
  std::unique_ptr<Subject> subject_;
};

TEST_F(Preload, WallClockJumpsAndComesBackByItself) {
  WantedClocks wanted;
  wanted.wall_jump = seconds(30);
  wanted.until = os::monotonic_now() + seconds(2);
  record_->set_clocks(wanted, os::monotonic_now());
  EXPECT_TRUE(comes([&](const Line& line) { return line.ahead() > 29 * kSecond; }));
  EXPECT_EQ(record_->look().evidence.wall_error, 30 * kSecond);
  EXPECT_TRUE(comes([&](const Line& line) { return line.ahead() < kSecond; }));
  EXPECT_GE(os::monotonic_now(), wanted.until);
}

TEST_F(Preload, AStandingClockHoldsUpWaitsButNotTheProgram) {
  next();
  WantedClocks wanted;
  wanted.rate_ppm = -1'000'000;
  const MonotonicTime stopped = os::monotonic_now();
  wanted.until = stopped + seconds(1);
  record_->set_clocks(wanted, stopped);
  // The wait of 20 ms under way lasts until the clock goes on.
  const Line after = next();
  EXPECT_GE(after.read + milliseconds(1), wanted.until);
  EXPECT_GT(after.read.ns() - after.steady, kSecond / 2) << "its clock lags by the time that it stood";
}

TEST_F(Preload, DiskIsSlowFullOrFailsBelowItsFolderAlone) {
  shim::Disk disk;
  disk.until = (os::monotonic_now() + seconds(60)).ns();
  disk.sync_delay = milliseconds(200).ns();
  record_->set_disk(disk, folder_.path());
  EXPECT_TRUE(comes([](const Line& line) { return line.synced > kSecond / 20; }));
  disk.sync_delay = 0;
  disk.full = 1;
  record_->set_disk(disk, folder_.path());
  EXPECT_TRUE(comes([](const Line& line) { return line.write_error == ENOSPC && line.room == 0; }));
  disk.full = 0;
  disk.sync_fails = 1;
  record_->set_disk(disk, folder_.path());
  EXPECT_TRUE(comes([](const Line& line) { return line.sync_error == EIO && line.write_error == 0; }));
  record_->set_disk(disk, folder_.path() + "/elsewhere");
  EXPECT_TRUE(comes([](const Line& line) { return line.sync_error == 0; }));
}

TEST_F(Preload, PowerLossSparesWhatWasSyncedInAnyWay) {
  UnsyncedWrites writes(record_path(), folder_.path() + "/data", {});
  std::filesystem::create_directory(folder_.path() + "/data");
  writes.begin();
  const auto append = [&](const std::string& name, const std::string& how) {
    std::string file = folder_.path() + "/data/" + name;
    const auto done = ordeal::test::run_program(
        {"/bin/dd", "if=/dev/zero", "of=" + file, "bs=10", "count=1", "oflag=append", "conv=notrunc", how},
        std::chrono::seconds(60),
        {"LD_PRELOAD=" + shim::find_library(ORDEAL_BINARY_DIR),
         std::string(shim::kRecordVariable) + "=" + record_path()});
    EXPECT_EQ(done.exit_code, 0) << done.err;
    return file;
  };
  const std::string never = append("never", "status=none");
  const std::string by_flag = append("by-flag", "oflag=dsync");
  append("half", "conv=fsync");
  const std::string half = append("half", "status=none");
  ASSERT_TRUE(writes.lose());
  EXPECT_EQ(std::filesystem::file_size(never), 0U);
  EXPECT_EQ(std::filesystem::file_size(by_flag), 10U);
  EXPECT_EQ(std::filesystem::file_size(half), 10U);
}

TEST_F(Preload, PowerLossTrustsTheKernelWhereTheLibrarySawNothing) {
  struct statfs disk {};
  if (statfs(folder_.path().c_str(), &disk) != 0 || disk.f_type == TMPFS_MAGIC)
    GTEST_SKIP() << "skipped: on tmpfs no page is ever clean";
  const std::string data = folder_.path() + "/data";
  std::filesystem::create_directory(data);
  UnsyncedWrites writes(record_path(), data, {});
  writes.begin();
  for (const char* name : {"/synced-unseen", "/unsynced"}) {
    const auto done = ordeal::test::run_program(
        {"/bin/dd", "if=/dev/zero", "of=" + data + name, "bs=10", "count=1"}, std::chrono::seconds(60),
        {"LD_PRELOAD=" + shim::find_library(ORDEAL_BINARY_DIR),
         std::string(shim::kRecordVariable) + "=" + record_path()});
    ASSERT_EQ(done.exit_code, 0) << done.err;
  }
  ASSERT_TRUE(os::sync_file(data + "/synced-unseen"));
  static_cast<void>(folder_.write("data/written-unseen", "record"));
  const auto loss = writes.lose();
  ASSERT_TRUE(loss);
  EXPECT_EQ(std::filesystem::file_size(data + "/synced-unseen"), 10U);
  EXPECT_EQ(loss->kept_file, "written-unseen");
  EXPECT_EQ(loss->lost_bytes, 10U);
}

TEST_F(Preload, OnlyOurOwnSupervisorIsSpared) {
  const auto done = ordeal::test::run_program({"/bin/true", "--supervised"}, std::chrono::seconds(60),
                                              {"LD_PRELOAD=" + shim::find_library(ORDEAL_BINARY_DIR),
                                               std::string(shim::kRecordVariable) + "=" + record_path()});
  EXPECT_EQ(done.exit_code, 0);
  EXPECT_EQ(record_->look().evidence.programs, 2U);
}

/// Symbol versions would tie it to this machine's glibc, and musl's loader would refuse it.
TEST_F(Preload, TheLibraryNeedsNoVersionOfAnySymbol) {
  const std::string library = ordeal::test::read_file(shim::find_library(ORDEAL_BINARY_DIR));
  EXPECT_NE(library.find(".dynsym"), std::string::npos);
  EXPECT_EQ(library.find(".gnu.version_r"), std::string::npos);
}

TEST_F(Preload, PowerLossTakesWhatWasNotSynced) {
  const UnsyncedWrites writes(record_path(), folder_.path(), {});
  ASSERT_TRUE(writes.watch());
  next();
  shim::Disk disk;
  disk.until = (os::monotonic_now() + seconds(60)).ns();
  disk.sync_fails = 1;
  record_->set_disk(disk, folder_.path());
  EXPECT_TRUE(comes([](const Line& line) { return line.sync_error == EIO; }));
  const std::string file = folder_.path() + "/file";
  const auto synced = std::filesystem::file_size(file);
  for (int i = 0; i < 5; ++i) next();  // a byte each
  const auto stat = read_stat(subject().pid());
  ASSERT_TRUE(stat.has_value());
  const ProcessRef program{stat->pid, stat->start_ticks};
  ASSERT_TRUE(send_signal(program, SIGKILL));
  ASSERT_TRUE(wait_until([&] { return !is_alive(program); }, seconds(10)));
  const auto lost = writes.lose();
  ASSERT_TRUE(lost);
  EXPECT_GE(lost->lost_bytes, 5U);
  EXPECT_LE(std::filesystem::file_size(file), synced);
  EXPECT_GT(std::filesystem::file_size(file), 0U);
}

}  // namespace
}  // namespace ordeal::agent
