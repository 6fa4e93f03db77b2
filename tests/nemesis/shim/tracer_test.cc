// The tracer on a static program, which no preloaded library reaches: the same clocks and the same disk, and
// nothing left when it is killed.

#include "nemesis/agent/trace/tracer.h"
#include "nemesis/agent/family.h"
#include "nemesis/agent/shim_record.h"
#include "nemesis/agent/trace/target_tracer.h"
#include "nemesis/agent/trace/tracer_process.h"
#include "nemesis/agent/trace/vdso.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"
#include "tests/nemesis/shim/subject.h"
#include "tests/support/program.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <boost/json/value.hpp>

#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>

namespace ordeal::agent {
namespace {

class TracerTest : public ::testing::Test {
 protected:
  void SetUp() override {
    auto opened = ShimRecord::open(path_);
    ASSERT_TRUE(opened.ok());
    record_ = *std::move(opened);
    subject_.next();  // Before its first line it may still be this program.
    ASSERT_TRUE(bypasses_c_library(subject_.pid()));
  }

  [[nodiscard]] ProcessRef program() const {
    const auto stat = read_stat(subject_.pid());
    return stat ? ProcessRef{stat->pid, stat->start_ticks} : ProcessRef();
  }
  /// Why not, if not.
  std::string trace() {
    const Status started = tracer_.start(program(), path_);
    return started ? "" : started.error().message;
  }
  void jump(Duration by, Duration length) {
    WantedClocks wanted;
    wanted.wall_jump = by;
    wanted.until = os::monotonic_now() + length;
    record_->set_clocks(wanted, os::monotonic_now());
  }
  void strike_disk(shim::Disk disk) {
    disk.until = (os::monotonic_now() + seconds(60)).ns();
    record_->set_disk(disk, folder_.path());
  }

  ordeal::test::TemporaryDirectory folder_;
  std::string path_ = folder_.path() + "/record";
  Subject subject_{"", "shim_subject_static", folder_.path() + "/file"};
  std::optional<ShimRecord> record_;
  TracerProcess tracer_;
};

/// Those that this process has started, but for the subject.
std::vector<pid_t> tracers() {
  std::vector<pid_t> found;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    std::ifstream comm(entry.path() / "comm");
    std::string name;
    if (!std::getline(comm, name) || name != "ordeal-tracer") continue;
    const pid_t pid = std::stoi(entry.path().filename());
    if (const auto stat = read_stat(pid); stat && stat->parent == getpid()) found.push_back(pid);
  }
  return found;
}

TEST_F(TracerTest, WallClockJumpsByWhatWasAskedAndBack) {
  for (const Duration by : {seconds(30), Duration(-seconds(7).ns())}) {
    jump(by, seconds(60));
    ASSERT_EQ(trace(), "");
    const auto is_off = [&](const Line& line) {
      const Duration error = Duration(line.ahead()) - by;
      return error < milliseconds(500) && milliseconds(-500) < error;
    };
    EXPECT_TRUE(subject_.comes(is_off));
    EXPECT_TRUE(subject_.comes([&](const Line&) { return record_->look().evidence.wall_error == by.ns(); }));
    record_->set_clocks({}, os::monotonic_now());
    tracer_.stop();
    EXPECT_TRUE(subject_.comes([](const Line& line) { return std::abs(line.ahead()) < kSecond / 2; }));
  }
}

TEST_F(TracerTest, WaitsForATimeOfTheWallClockGoByTheFalseOne) {
  Subject waiter{"WALL=1", "shim_subject_static", folder_.path() + "/other"};
  waiter.next();
  jump(seconds(20), seconds(600));
  ASSERT_TRUE(tracer_.start({waiter.pid(), read_stat(waiter.pid())->start_ticks}, path_).ok());
  ASSERT_TRUE(waiter.comes([](const Line& line) { return line.ahead() > 19 * kSecond; }));
  // By the true clock, each wait would be longer by the whole jump.
  for (int i = 0; i < 10; ++i) ASSERT_LT(waiter.next().waited, 20 * kSecond);
  kill(waiter.pid(), SIGKILL);
  record_->set_clocks({}, os::monotonic_now());
}

TEST_F(TracerTest, EveryDeadlineGoesByTheClockThatItNames) {
  // Back first: a wait by the true clock then ends early, and does not take an hour.
  for (const Duration by : {seconds(-3600), seconds(3600)}) {
    const std::string said = try_deadlines("", "deadline_subject_static", [&](pid_t pid) {
      jump(by, seconds(600));
      EXPECT_TRUE(tracer_.start({pid, read_stat(pid)->start_ticks}, path_).ok());
    });
    record_->set_clocks({}, os::monotonic_now());
    tracer_.stop();
    ASSERT_EQ(said, "done\n") << to_text(by);
  }
}

TEST_F(TracerTest, ThreadSurvivesThatASignalTookOutOfTheClock) {
  Subject busy{"SIGNALS=1", "shim_subject_static", folder_.path() + "/other"};
  busy.next();
  const ProcessRef process{busy.pid(), read_stat(busy.pid())->start_ticks};
  for (int i = 0; i < 20 && !HasFailure(); ++i) {
    jump(seconds(30), seconds(60));
    EXPECT_TRUE(tracer_.start(process, path_).ok());
    EXPECT_TRUE(busy.comes([](const Line& line) { return HasFailure() || line.ahead() > 29 * kSecond; }));
    record_->set_clocks({}, os::monotonic_now());
    tracer_.stop();
    EXPECT_TRUE(busy.comes([](const Line& line) { return line.ahead() < kSecond; }));
  }
}

TEST_F(TracerTest, ClockComesRightByItselfWhenTheTracerIsKilled) {
  jump(seconds(30), seconds(600));
  ASSERT_EQ(trace(), "");
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.ahead() > 29 * kSecond; }));
  const auto killed = tracers();
  ASSERT_EQ(killed.size(), 1U);
  kill(killed[0], SIGKILL);
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.ahead() < kSecond; }));
  // What it left is taken for what it is.
  jump(seconds(20), seconds(60));
  ASSERT_EQ(trace(), "");
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.ahead() > 19 * kSecond; }));
  record_->set_clocks({}, os::monotonic_now());
}

TEST_F(TracerTest, DiskIsSlowFullOrFailsBelowItsFolderAlone) {
  shim::Disk disk;
  disk.sync_delay = milliseconds(200).ns();
  strike_disk(disk);
  ASSERT_EQ(trace(), "");
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.synced > kSecond / 20; }));
  disk.sync_delay = 0;
  disk.full = 1;
  strike_disk(disk);
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.write_error == ENOSPC; }));
  disk.full = 0;
  disk.sync_fails = 1;
  strike_disk(disk);
  EXPECT_TRUE(
      subject_.comes([](const Line& line) { return line.sync_error == EIO && line.write_error == 0; }));
  record_->set_disk(disk, folder_.path() + "/elsewhere");
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.sync_error == 0; }));
  record_->set_disk({}, folder_.path());
  tracer_.stop();
  EXPECT_TRUE(tracers().empty());
  EXPECT_EQ(subject_.next().sync_error, 0);
}

TEST_F(TracerTest, DiskIsRightAtOnceWhenTheTracerIsKilled) {
  shim::Disk disk;
  disk.full = 1;
  strike_disk(disk);
  ASSERT_EQ(trace(), "");
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.write_error == ENOSPC; }));
  const auto killed = tracers();
  ASSERT_EQ(killed.size(), 1U);
  kill(killed[0], SIGKILL);
  EXPECT_TRUE(subject_.comes([](const Line& line) { return line.write_error == 0; }));
  record_->set_disk({}, folder_.path());
}

TEST_F(TracerTest, SaysThatThereIsNoSuchProgram) {
  jump(seconds(1), seconds(5));
  const Status started = tracer_.start({0x3fffffff, 1}, path_);
  ASSERT_FALSE(started);
  EXPECT_NE(started.error().message.find("is gone"), std::string::npos) << started.error().message;
}

/// A shell that forks and executes `date` for ever, beside a loop that uses all the CPU that it gets.
class TracedFamily : public ::testing::Test {
 protected:
  void SetUp() override {
    stream_ = popen(
        "echo $$; (while :; do :; done) & trap \"kill $!; exit\" PIPE TERM; while date +%s; do :; done; kill "
        "$!",
        "re");
    ASSERT_TRUE(stream_ != nullptr);
    const auto shell = static_cast<pid_t>(next_number());
    root_ = {shell, read_stat(shell).value_or(ProcessStat()).start_ticks};
    next_number();
    target_.emplace(root_, folder_.path() + "/record");
  }
  void TearDown() override {
    EXPECT_TRUE(target_->set({}, /*is_suspended=*/false).ok());
    pclose(stream_);
  }

  long long next_number() {
    std::array<char, 32> line{};
    EXPECT_NE(std::fgets(line.data(), line.size(), stream_), nullptr);
    return std::strtoll(line.data(), nullptr, 10);
  }
  /// Lines from before a change may still be in the pipe, which holds fewer than this many.
  bool comes_ahead_by_hours(long long hours) {
    for (int i = 0; i < 10'000; ++i) {
      if (std::abs(next_number() - os::now().wall.ns() / kSecond - hours * 3600) < 1800) return true;
    }
    return false;
  }
  static WantedFault fault(const std::string& kind, boost::json::object members) {
    return {kind, {kind, std::move(members)}, os::monotonic_now() + seconds(600)};
  }
  /// The processes that are traced, or that have Ordeal's code in their clocks.
  [[nodiscard]] std::ptrdiff_t touched() const {
    return std::ranges::count_if(family_of(root_), [](const ProcessRef& process) {
      const auto clock = VdsoClock::find(process.pid);
      return (clock && clock->is_replaced()) ||
             number_in_file(fmt::format("/proc/{}/status", process.pid), "TracerPid:") != 0;
    });
  }

  const WantedFault hour_ahead_ = fault("clock", {{"wall_jump_us", seconds(3600).us()}});
  ordeal::test::TemporaryDirectory folder_;
  FILE* stream_ = nullptr;
  ProcessRef root_;
  std::optional<TargetTracer> target_;
};

TEST_F(TracedFamily, EveryNewProgramHasTheFalseClockUntilTheHeal) {
  ASSERT_TRUE(target_->set({hour_ahead_}, false).ok());
  ASSERT_TRUE(comes_ahead_by_hours(1));
  for (int i = 0; i < 30; ++i) EXPECT_GT(next_number(), os::now().wall.ns() / kSecond + 1800);
  EXPECT_TRUE(target_->look(hour_ahead_).in_force.ok());
  EXPECT_GE(touched(), 2);
  ASSERT_TRUE(target_->set({}, false).ok());
  EXPECT_EQ(touched(), 0);
  EXPECT_TRUE(comes_ahead_by_hours(0));
}

TEST_F(TracedFamily, RunsOnWithTheTrueTimeWhenTheTracerIsKilled) {
  ASSERT_TRUE(target_->set({hour_ahead_, fault("cpu", {{"share_ppm", 300'000}})}, false).ok());
  ASSERT_TRUE(comes_ahead_by_hours(1));
  const auto killed = tracers();
  ASSERT_EQ(killed.size(), 1U);
  kill(killed[0], SIGKILL);
  EXPECT_TRUE(comes_ahead_by_hours(0));
  EXPECT_GE(touched(), 2);
  EXPECT_TRUE(TargetTracer(root_, folder_.path() + "/record-of-the-next-agent").restore_clocks().ok());
  EXPECT_EQ(touched(), 0);
}

TEST_F(TracedFamily, SharesOneQuotaAndIsFreeWhileSuspended) {
  const WantedFault slow = fault("cpu", {{"share_ppm", 10'000}});
  ASSERT_TRUE(target_->set({slow}, false).ok());
  const auto was_held = [&] { return target_->look(slow).counters.at("held").to_number<int>() >= 3; };
  EXPECT_TRUE(wait_until(was_held, seconds(60)));
  EXPECT_TRUE(wait_until([&] { return family_stopped(root_); }, seconds(60)));
  ASSERT_TRUE(target_->set({slow}, /*is_suspended=*/true).ok());
  EXPECT_EQ(touched(), 0);
  EXPECT_TRUE(was_held());
}

TEST(CpuQuota, ChargesChildrenThatItNeverSaw) {
  const std::vector<ProcessRef> self = {{getpid(), read_stat(getpid()).value_or(ProcessStat()).start_ticks}};
  const MonotonicTime begin = os::monotonic_now();
  CpuQuota quota(500'000, begin);
  EXPECT_FALSE(quota.is_spent(self, begin));
  const pid_t child = fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    while (cpu_time_ns(getpid()).value_or(kSecond) < kSecond / 5) continue;
    _exit(0);
  }
  waitpid(child, nullptr, 0);
  EXPECT_TRUE(quota.is_spent(self, quota.period_end()));
}

TEST(BypassesCLibrary, IsNotSaidOfProgramsThatUseIt) {
  EXPECT_FALSE(bypasses_c_library(getpid()));
}

}  // namespace
}  // namespace ordeal::agent

int main(int argc, char** argv) {
  // The tracer is this program again, as it is ordeal-agent again elsewhere.
  if (const auto reach = argc == 4 ? ordeal::agent::tracer_reach_of(argv[1]) : std::nullopt)
    return ordeal::agent::run_tracer(*reach, argv[2], argv[3], 3);
  ::testing::InitGoogleTest(&argc, argv);
  return RUN_ALL_TESTS();
}
