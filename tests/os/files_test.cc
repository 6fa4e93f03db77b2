// What a loss of power may take: the order of syncs and renames, seen by taking the place of fsync in this
// program.

#include "os/files.h"

#include "controller/store/store.h"
#include "tests/controller/report/temporary_directory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sys/syscall.h>
#include <unistd.h>

#include <fstream>
#include <string>
#include <vector>

namespace ordeal::os {
namespace {

namespace fs = std::filesystem;
using ::testing::IsEmpty;

struct Synced {
  fs::path path;
  std::string verdict;  ///< what a reader finds under the final name at that moment
};
std::vector<Synced> synced;
fs::path watched;

std::string content(const fs::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace

void note_sync(int descriptor) {
  std::error_code error;
  synced.push_back(
      {fs::read_symlink("/proc/self/fd/" + std::to_string(descriptor), error), content(watched)});
}

}  // namespace ordeal::os

extern "C" int fsync(int descriptor) {
  ordeal::os::note_sync(descriptor);
  return static_cast<int>(::syscall(SYS_fsync, descriptor));
}

namespace ordeal::os {
namespace {

class Files : public ::testing::Test {
 protected:
  void SetUp() override {
    watched = folder() / "verdict.json";
    ASSERT_TRUE(replace_file(watched, "old").ok());
    synced.clear();
  }
  [[nodiscard]] fs::path folder() const { return fs::canonical(temporary_.path()); }

  const report::TemporaryDirectory temporary_;
};

// 1. The disk gets the new name. 2. The power is lost. 3. The content was never written: the file is empty.
TEST_F(Files, ContentIsOnTheDiskBeforeTheNameAndTheNameBeforeTheEnd) {
  ASSERT_TRUE(replace_file(watched, "new").ok());
  ASSERT_EQ(synced.size(), 2U);
  EXPECT_EQ(synced[0].path.parent_path(), folder());
  EXPECT_NE(synced[0].path, watched);
  EXPECT_EQ(synced[0].verdict, "old");
  EXPECT_EQ(synced[1].path, folder());
  EXPECT_EQ(synced[1].verdict, "new");
}

TEST_F(Files, WhatIsWrittenEverySecondWaitsForNoDisk) {
  ASSERT_TRUE(replace_file(watched, "new", Durable::kNo).ok());
  EXPECT_THAT(synced, IsEmpty());
  EXPECT_EQ(content(watched), "new");
}

TEST_F(Files, LinkIsDurableWithItsNeighbours) {
  ASSERT_TRUE(replace_link(folder() / "latest", "x").ok());
  ASSERT_EQ(synced.size(), 1U);
  EXPECT_EQ(synced[0].path, folder());
}

TEST_F(Files, HistoryIsOnTheDiskBeforeItsVerdict) {
  const report::RunDirectory run(folder(), "a/b");
  std::ofstream(folder() / "history.jsonl") << "{}\n";
  ASSERT_TRUE(run.write_verdict({}).ok());
  ASSERT_EQ(synced.size(), 3U);
  EXPECT_EQ(synced[0].path, folder() / "history.jsonl");
  EXPECT_EQ(synced[0].verdict, "old");
}

TEST_F(Files, BareNameIsWrittenWhereTheProgramStands) {
  const fs::path before = fs::current_path();
  fs::current_path(folder());
  EXPECT_TRUE(replace_file("bare", "x").ok());
  fs::current_path(before);
  EXPECT_EQ(content(folder() / "bare"), "x");
}

}  // namespace
}  // namespace ordeal::os
