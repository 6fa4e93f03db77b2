// What a killed controller leaves, which a child of this test stands for.

#include "controller/store/dead_runs.h"

#include "controller/store/store.h"
#include "tests/controller/report/sample.h"
#include "tests/controller/report/temporary_directory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <fstream>

namespace ordeal::report {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

namespace fs = std::filesystem;

constexpr WallTime kBegan(1'795'587'775'000'000'000);  // 2026-11-25T06:22:55Z
constexpr const char* kId = "default/20261125T062255Z";

class DeadRuns : public ::testing::Test {
 protected:
  /// A run with databases, written by a process that is killed or still lives.
  void begin_run() {
    const Result<RunDirectory> run = store_.create("default", kBegan);
    ASSERT_TRUE(run.ok());
    ASSERT_TRUE(run->write_run_info({}).ok());
    for (const char* node : {"n1", "n12"}) {
      fs::create_directories(run->path() / "data" / node / "store");
      std::ofstream(run->path() / "data" / node / "store" / "000004.log") << std::string(100'000, 'x');
    }
    std::ofstream(run->path() / "data" / "token") << "t";
    std::ofstream(run->path() / "history.jsonl") << "{}\n";
    lives_.push_back(*run);
  }
  void begin_run_and_die() {
    const pid_t child = ::fork();
    if (child == 0) {
      begin_run();
      ::raise(SIGKILL);
    }
    ::waitpid(child, nullptr, 0);
  }
  [[nodiscard]] fs::path run() const { return temporary_.path() / kId; }

  const TemporaryDirectory temporary_;
  const Store store_{temporary_.path()};
  std::vector<RunDirectory> lives_;
};

TEST_F(DeadRuns, LoseTheirDatabasesAndNothingElse) {
  begin_run_and_die();
  const std::vector<SweptRun> swept = sweep_dead_runs(temporary_.path(), kBegan);
  ASSERT_THAT(swept, SizeIs(1));
  EXPECT_EQ(swept[0].id, kId);
  EXPECT_GE(swept[0].bytes, 200'000U);
  EXPECT_THAT(to_text(swept), HasSubstr("left by a killed run: default/2026"));
  EXPECT_FALSE(fs::exists(run() / "data"));
  EXPECT_TRUE(fs::exists(run() / "history.jsonl"));
  EXPECT_THAT(sweep_dead_runs(temporary_.path(), kBegan), IsEmpty());
}

TEST_F(DeadRuns, ThoseThatLiveKeepTheirs) {
  begin_run();
  EXPECT_THAT(sweep_dead_runs(temporary_.path(), kBegan + seconds(100'000'000)), IsEmpty());
  EXPECT_TRUE(fs::exists(run() / "data" / "n1"));
}

TEST_F(DeadRuns, WhatEndedWithAVerdictKeepsWhatItHas) {
  begin_run();
  ASSERT_TRUE(lives_[0].write_verdict({}).ok());
  lives_.clear();
  EXPECT_THAT(sweep_dead_runs(temporary_.path(), kBegan + seconds(100'000'000)), IsEmpty());
  EXPECT_TRUE(fs::exists(run() / "data" / "n1"));
}

// Runs of earlier releases have no lock.
TEST_F(DeadRuns, WithoutALockAreDeadWhenNothingChangesAnyMore) {
  begin_run();
  lives_.clear();
  EXPECT_THAT(sweep_dead_runs(temporary_.path(), kBegan), IsEmpty());
  EXPECT_THAT(sweep_dead_runs(temporary_.path(), kBegan + seconds(100'000'000)), SizeIs(1));
}

// --store may name a folder of somebody who keeps other things there.
TEST_F(DeadRuns, OnlyDatabasesOfRunsAreTaken) {
  fs::create_directories(temporary_.path() / "project" / "one" / "data" / "n1");
  begin_run_and_die();
  std::ofstream(run() / "data" / "notes") << "mine";
  fs::create_directories(run() / "data" / "nobody");
  fs::create_directory_symlink(temporary_.path() / "project", run() / "data" / "n3");
  EXPECT_THAT(sweep_dead_runs(temporary_.path(), kBegan + seconds(100'000'000)), SizeIs(1));
  EXPECT_TRUE(fs::exists(temporary_.path() / "project" / "one" / "data" / "n1"));
  EXPECT_TRUE(fs::exists(run() / "data" / "notes"));
  EXPECT_TRUE(fs::exists(run() / "data" / "nobody"));
  EXPECT_FALSE(fs::exists(run() / "data" / "n1"));
}

}  // namespace
}  // namespace ordeal::report
