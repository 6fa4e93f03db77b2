// Private namespaces come, and go without a trace, however the run ends.

#include "controller/env/namespaces.h"

#include "os/clocks.h"
#include "os/fd.h"
#include "os/process.h"
#include "tests/integration/leftovers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <functional>
#include <set>
#include <sstream>
#include <string>

namespace ordeal::env {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

constexpr const char* kKinds[] = {"net", "pid", "mnt"};

/// "net:[4026531840]" and the like, of one process.
std::string namespace_of(const std::string& pid, const std::string& kind) {
  std::error_code error;
  return fs::read_symlink("/proc/" + pid + "/ns/" + kind, error).string();
}

struct Pipe {
  Pipe() {
    std::array<int, 2> fds{};
    EXPECT_EQ(::pipe2(fds.data(), O_CLOEXEC), 0);
    read = os::Fd(fds[0]);
    write = os::Fd(fds[1]);
  }
  os::Fd read;
  os::Fd write;
};

/// One line; empty at the end.
std::string read_line(const os::Fd& fd) {
  std::string line;
  for (char c = 0; ::read(fd.get(), &c, 1) == 1 && c != '\n';) line += c;
  return line;
}

void say(const os::Fd& fd, const std::string& line) {
  const std::string text = line + "\n";
  EXPECT_EQ(::write(fd.get(), text.data(), text.size()), static_cast<ssize_t>(text.size()));
}

/// A run in a child of the test: `inside` reports by lines.
class ChildRun {
 public:
  explicit ChildRun(const std::function<int(const os::Fd&)>& inside) {
    pid_ = ::fork();
    if (pid_ != 0) {
      pipe_.write.close();
      return;
    }
    pipe_.read.close();
    const auto result = run_in_private_namespaces([&] { return inside(pipe_.write); });
    if (!result.ok()) say(pipe_.write, "error " + result.error().message);
    ::_exit(result.ok() ? *result : 99);
  }
  ~ChildRun() {
    if (!waited_) {
      ::kill(pid_, SIGKILL);
      os::wait_for_child(pid_);
    }
  }
  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] std::string line() const { return read_line(pipe_.read); }
  int wait() {
    waited_ = true;
    return os::wait_for_child(pid_);
  }

 private:
  Pipe pipe_;
  pid_t pid_ = -1;
  bool waited_ = false;
};

/// Inside: says where it is, leaves an orphan that would live for ever, and stays.
int settle(const os::Fd& report) {
  if (::fork() == 0) {
    if (::fork() == 0) {
      for (;;) ::pause();
    }
    ::_exit(0);
  }
  std::string where;
  for (const char* kind : kKinds) where += namespace_of("self", kind) + " ";
  say(report, where);
  while (interrupts() < 100) ::poll(nullptr, 0, 1000);
  return 0;
}

std::set<std::string> words(const std::string& line) {
  std::istringstream stream(line);
  std::set<std::string> result;
  for (std::string word; stream >> word;) result.insert(word);
  return result;
}

/// A descendant of `pid` as seen from here: init is outer's child, inside is init's.
pid_t first_child(pid_t pid) {
  std::ifstream file("/proc/" + std::to_string(pid) + "/task/" + std::to_string(pid) + "/children");
  pid_t child = 0;
  file >> child;
  return child;
}

class Namespaces : public testing::Test {
 protected:
  void SetUp() override {
    const Status status = try_private_namespaces();
    if (!status.ok()) GTEST_SKIP() << "NOT TESTED, namespaces are forbidden here: " << status.error().message;
  }

  /// For a run that stays.
  void expect_in_own_namespaces(const ChildRun& run) const {
    const std::set<std::string> names = words(run.line());
    ASSERT_EQ(names.size(), 3u);
    for (const char* kind : kKinds) EXPECT_FALSE(names.contains(namespace_of("self", kind))) << kind;
    EXPECT_THAT(leftovers_.list(), testing::Contains(HasSubstr(*names.begin())));
  }
  /// Not by the namespaces' names, which the kernel gives to the next ones that anybody makes. It takes a
  /// moment to tear a namespace down; what is left for good is left after ten seconds too.
  void expect_no_trace() const {
    EXPECT_TRUE(test::eventually(10, [&] { return leftovers_.list().empty(); }))
        << testing::PrintToString(leftovers_.list());
  }

 private:
  test::Leftovers leftovers_;
};

TEST_F(Namespaces, GiveTheExitCodeOfTheInside) {
  ChildRun run([](const os::Fd&) { return 7; });
  const int status = run.wait();
  ASSERT_TRUE(WIFEXITED(status));
  EXPECT_EQ(WEXITSTATUS(status), 7);
}

TEST_F(Namespaces, ShowTheInsideOnlyItself) {
  ChildRun run([](const os::Fd& report) {
    say(report, fs::exists("/proc/1/ns/pid") && fs::exists("/proc/2") ? "own" : "foreign");
    say(report,
        std::to_string(::getpid()) + " " + std::to_string(::getppid()) + " " + std::to_string(::geteuid()));
    return 0;
  });
  EXPECT_EQ(run.line(), "own");
  EXPECT_EQ(run.line(), "2 1 0");
  run.wait();
}

TEST_F(Namespaces, AreGoneWhenTheInsideReturns) {
  ChildRun run([](const os::Fd& report) {
    std::string line;
    for (const char* kind : kKinds) line += namespace_of("self", kind) + " ";
    if (::fork() == 0) {
      for (;;) ::pause();
    }
    say(report, line);
    return 0;
  });
  const auto names = words(run.line());
  run.wait();
  EXPECT_EQ(names.size(), 3u);
  expect_no_trace();
}

TEST_F(Namespaces, AreGoneWhenTheOuterProcessIsKilled) {
  ChildRun run(settle);
  expect_in_own_namespaces(run);
  ::kill(run.pid(), SIGKILL);
  run.wait();
  expect_no_trace();
}

TEST_F(Namespaces, AreGoneWhenTheFirstProcessInThemIsKilled) {
  ChildRun run(settle);
  expect_in_own_namespaces(run);
  ::kill(first_child(run.pid()), SIGKILL);
  EXPECT_THAT(run.line(), HasSubstr("killed by signal 9"));
  EXPECT_EQ(WEXITSTATUS(run.wait()), 99);
  expect_no_trace();
}

TEST_F(Namespaces, AreGoneWhenTheInsideIsKilled) {
  ChildRun run(settle);
  expect_in_own_namespaces(run);
  ::kill(first_child(first_child(run.pid())), SIGKILL);
  EXPECT_EQ(WEXITSTATUS(run.wait()), 128 + SIGKILL);
  expect_no_trace();
}

TEST_F(Namespaces, HandTwoInterruptsOnAndKillAtTheThird) {
  ChildRun run([](const os::Fd& report) {
    unsigned told = 0;
    say(report, "ready");
    for (;;) {
      ::poll(nullptr, 0, 5);
      for (; told < interrupts(); ++told) say(report, "interrupt");
    }
    return 0;
  });
  EXPECT_EQ(run.line(), "ready");
  ::kill(run.pid(), SIGINT);
  EXPECT_EQ(run.line(), "interrupt");
  ::kill(run.pid(), SIGTERM);
  EXPECT_EQ(run.line(), "interrupt");
  ::kill(run.pid(), SIGINT);
  EXPECT_THAT(run.line(), HasSubstr("killed by signal 9"));
  run.wait();
}

TEST_F(Namespaces, ReapOrphans) {
  ChildRun run([](const os::Fd& report) {
    const pid_t middle = ::fork();
    if (middle == 0) {
      if (::fork() == 0) ::_exit(0);
      ::_exit(0);
    }
    os::wait_for_child(middle);
    // Only init and this process are left in the end.
    const MonotonicTime limit = os::monotonic_now() + seconds(10);
    for (bool alone = false; !alone && os::monotonic_now() < limit;) {
      alone = true;
      for (pid_t pid = 3; pid < 50; ++pid) alone = alone && !fs::exists("/proc/" + std::to_string(pid));
      if (alone) say(report, "alone");
      ::poll(nullptr, 0, 5);
    }
    return 0;
  });
  EXPECT_EQ(run.line(), "alone");
  run.wait();
}

TEST_F(Namespaces, NeedNoRoot) {
  if (::geteuid() != 0) GTEST_SKIP() << "the other tests show it: they do not run as root";
  Pipe report;
  const pid_t child = ::fork();
  if (child == 0) {
    if (::setgid(65534) != 0 || ::setuid(65534) != 0) ::_exit(2);
    ::prctl(PR_SET_DUMPABLE,
            1);  // as it is after exec; setuid has cleared it, and /proc/self would be root's
    const auto result = run_in_private_namespaces([] {
      const auto output = os::run_command({"ip", "link", "add", "ordeal0", "type", "bridge"});
      return output.ok() && output->exit_code == 0 && ::geteuid() == 0 ? 0 : 3;
    });
    say(report.write, result.ok() ? std::to_string(*result) : result.error().message);
    ::_exit(0);
  }
  report.write.close();
  const std::string line = read_line(report.read);
  os::wait_for_child(child);
  if (line.find("user namespace") != std::string::npos)
    GTEST_SKIP() << "NOT TESTED, forbidden here: " << line;
  EXPECT_EQ(line, "0");
}

TEST_F(Namespaces, SayWhichSettingForbidsThem) {
  Pipe report;
  const pid_t child = ::fork();
  if (child == 0) {
    // A user namespace of its own, in which this setting is its own as well.
    const bool ready = ::unshare(CLONE_NEWUSER) == 0;
    std::ofstream("/proc/self/setgroups") << "deny";
    std::ofstream("/proc/self/uid_map") << "0 0 1";
    std::ofstream("/proc/self/gid_map") << "0 0 1";
    std::ofstream("/proc/sys/user/max_pid_namespaces") << "0";
    const auto result = run_in_private_namespaces([] { return 0; });
    say(report.write, !ready ? "skip" : result.ok() ? "allowed" : result.error().message);
    ::_exit(0);
  }
  report.write.close();
  const std::string line = read_line(report.read);
  os::wait_for_child(child);
  if (line == "skip") GTEST_SKIP() << "NOT TESTED, user namespaces are forbidden here";
  EXPECT_THAT(line, HasSubstr("user.max_pid_namespaces is 0"));
  EXPECT_THAT(line, HasSubstr("sysctl user.max_pid_namespaces="));
}

/// As some shells and supervisors start programs. The alarm ends what would wait for ever.
TEST_F(Namespaces, EndWhenStartedWithSigchldIgnored) {
  if (!try_private_namespaces().ok()) GTEST_SKIP() << "NOT TESTED, namespaces are forbidden here";
  for (const bool try_only : {true, false}) {
    const pid_t child = ::fork();
    if (child == 0) {
      ::alarm(60);
      ::signal(SIGCHLD, SIG_IGN);
      if (try_only) ::_exit(try_private_namespaces().ok() ? 7 : 1);
      const auto code = run_in_private_namespaces([] { return 7; });
      ::_exit(code.ok() ? *code : 1);
    }
    const int status = os::wait_for_child(child);
    EXPECT_TRUE(WIFEXITED(status)) << "it did not end, signal " << WTERMSIG(status);
    EXPECT_EQ(WEXITSTATUS(status), 7);
  }
}

}  // namespace
}  // namespace ordeal::env
