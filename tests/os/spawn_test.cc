#include "os/spawn.h"

#include "os/capture.h"
#include "os/close_from.h"
#include "os/files.h"
#include "os/pipe.h"
#include "os/process.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

#include <unistd.h>
#include <string>

namespace ordeal::os {
namespace {

using testing::HasSubstr;

SpawnOptions shell(const std::string& script) {
  return {.name = "the shell", .program = "/bin/sh", .command = {"sh", "-c", script}};
}

std::string output_of(const SpawnOptions& options) {
  const auto captured = capture(options, {});
  return captured.ok() ? captured->output : captured.error().message;
}

/// Whether a set of signals in the child's /proc/self/status has this one.
bool child_has(const std::string& set, int signal, Signals signals) {
  const std::string status = output_of(
      {.name = "cat", .program = "/bin/cat", .command = {"cat", "/proc/self/status"}, .signals = signals});
  return (std::stoull(status.substr(status.find(set) + set.size()), nullptr, 16) >> (signal - 1) & 1U) != 0;
}

TEST(Spawn, UnblocksSignalsUnlessTheyAreInherited) {
  sigset_t blocked;
  sigset_t before;
  ::sigemptyset(&blocked);
  ::sigaddset(&blocked, SIGUSR1);
  ::pthread_sigmask(SIG_SETMASK, &blocked, &before);
  EXPECT_TRUE(child_has("SigBlk:", SIGUSR1, Signals::kInherit));
  EXPECT_FALSE(child_has("SigBlk:", SIGTERM, Signals::kInherit));
  for (const Signals signals : {Signals::kUnblock, Signals::kResetUsual, Signals::kResetAll})
    EXPECT_FALSE(child_has("SigBlk:", SIGUSR1, signals));
  ::pthread_sigmask(SIG_SETMASK, &before, &blocked);
  EXPECT_EQ(::sigismember(&blocked, SIGTERM), 0) << "the caller has its own mask again";
}

TEST(Spawn, ResetsIgnoredSignalsAsAsked) {
  const auto usual = ::signal(SIGPIPE, SIG_IGN);
  const auto other = ::signal(SIGUSR2, SIG_IGN);
  EXPECT_TRUE(child_has("SigIgn:", SIGPIPE, Signals::kInherit));
  EXPECT_TRUE(child_has("SigIgn:", SIGPIPE, Signals::kUnblock));
  EXPECT_FALSE(child_has("SigIgn:", SIGPIPE, Signals::kResetUsual));
  EXPECT_TRUE(child_has("SigIgn:", SIGUSR2, Signals::kResetUsual));
  EXPECT_FALSE(child_has("SigIgn:", SIGUSR2, Signals::kResetAll));
  ::signal(SIGPIPE, usual);
  ::signal(SIGUSR2, other);
}

TEST(Spawn, ReportsAProgramThatCannotBeExecuted) {
  for (const bool close_others : {false, true}) {
    const auto pid = spawn({.name = "it",
                            .program = "/no/such/program",
                            .command = {"it"},
                            .channel = STDERR_FILENO,
                            .close_others = close_others});
    ASSERT_FALSE(pid.ok());
    EXPECT_EQ(pid.error().message, "cannot start it: No such file or directory");
  }
}

TEST(Spawn, LeavesAFailureToTheExitCodeWhenItDoesNotWait) {
  SpawnOptions options{
      .name = "it", .program = "/no/such/program", .command = {"it"}, .wait_for_exec = false};
  const int not_executed = wait_for_child(*spawn(options));
  EXPECT_EQ(WEXITSTATUS(not_executed), kCannotExec);
  options.folder = "/no/such/folder";
  const int not_entered = wait_for_child(*spawn(options));
  EXPECT_EQ(WEXITSTATUS(not_entered), kCannotEnter);
}

TEST(Spawn, HandsOverTheChannel) {
  auto pipe = make_pipe();
  SpawnOptions options = shell("echo hello >&3");
  options.channel = pipe->write.get();
  options.close_others = true;
  EXPECT_EQ(wait_for_child(*spawn(options)), 0);
  pipe->write.close();
  EXPECT_EQ(read_to_end(pipe->read.get()), "hello\n");
}

TEST(Spawn, HandsOverAChannelThatHasItsNumberAlready) {
  const auto in_a_child = [] {
    ::dup3(STDERR_FILENO, kChannel, O_CLOEXEC);
    SpawnOptions options = shell("echo hello >&3");
    options.channel = kChannel;
    ::_exit(wait_for_child(*spawn(options)) == 0 ? 0 : 1);
  };
  EXPECT_EXIT(in_a_child(), testing::ExitedWithCode(0), "hello");
}

TEST(Spawn, ClosesOtherDescriptorsOnlyWhenAsked) {
  const Fd inheritable(::fcntl(STDERR_FILENO, F_DUPFD, 100));
  SpawnOptions options = shell("test -e /proc/self/fd/" + std::to_string(inheritable.get()) + "; echo $?");
  EXPECT_EQ(output_of(options), "0\n");
  options.close_others = true;
  EXPECT_EQ(output_of(options), "1\n");
}

TEST(Spawn, ReplacesTheWholeEnvironment) {
  SpawnOptions options{.name = "env", .program = "/usr/bin/env", .command = {"env"}};
  EXPECT_THAT(output_of(options), HasSubstr("PATH="));
  options.environment = std::vector<std::string>{"A=1"};
  EXPECT_EQ(output_of(options), "A=1\n");
}

TEST(Spawn, GivesATiedChildASessionOfItsOwn) {
  SpawnOptions options = shell("set -- $(cat /proc/$$/stat); test $6 = $$; echo $?");
  EXPECT_EQ(output_of(options), "1\n");
  options.tied = true;
  EXPECT_EQ(output_of(options), "0\n");
}

TEST(SearchPath, FindsExecutableFilesInTheFurtherFolders) {
  const test::TemporaryDirectory folder;
  const std::string tool = folder.write("ordeal-test-tool", "");
  EXPECT_EQ(search_path("ordeal-test-tool", folder.path()), std::nullopt);
  std::filesystem::permissions(tool, std::filesystem::perms::owner_all);
  EXPECT_EQ(search_path("ordeal-test-tool", "/no/such/folder:" + folder.path()), tool);
}

TEST(Capture, KeepsErrorsApartOnlyWhenAsked) {
  const SpawnOptions program = shell("echo out; echo err >&2; exit 3");
  EXPECT_EQ(output_of(program), "out\nerr\n");
  const auto apart = capture(program, {.errors_apart = true});
  EXPECT_EQ(apart->output, "out\n");
  EXPECT_EQ(apart->errors, "err\n");
  EXPECT_EQ(WEXITSTATUS(apart->status), 3);
}

TEST(Capture, PassesMoreThanAPipeHoldsInBothDirections) {
  const std::string input(1'000'000, 'x');
  EXPECT_TRUE(capture(shell("cat"), {.input = input})->output == input);
}

TEST(Capture, SurvivesAProgramThatDoesNotReadItsInput) {
  const std::string input(1'000'000, 'x');
  EXPECT_EQ(capture(shell("exec <&-; echo done"), {.input = input})->output, "done\n");
}

TEST(Capture, DropsOutputBeyondTheLimit) {
  const auto captured = capture(shell("head -c 1000000 /dev/zero"), {.bytes_max = 10});
  EXPECT_EQ(captured->status, 0);
  EXPECT_GE(captured->output.size(), 10U);
  EXPECT_LT(captured->output.size(), 100'000U);
}

TEST(Capture, KillsAProgramAtItsTimeLimit) {
  const auto captured = capture(shell("exec tail -f /dev/null"), {.limit = milliseconds(5)});
  EXPECT_TRUE(captured->timed_out);
  EXPECT_EQ(WTERMSIG(captured->status), SIGKILL);
}

TEST(RunCommand, GivesTheExitCodeOrTheSignal) {
  EXPECT_EQ(run_command({"sh", "-c", "exit 3"})->exit_code, 3);
  EXPECT_EQ(run_command({"sh", "-c", "kill $$"})->exit_code, 128 + SIGTERM);
  EXPECT_EQ(run_command({"/no/such/program"})->exit_code, kCannotExec);
  EXPECT_EQ(run_command({"ordeal-no-such-program"}).error().code, ErrorCode::kNotFound);
}

TEST(CloseFrom, ClosesOnlyTheHigherDescriptorsWithEitherKernel) {
  constexpr int kFirst = 200;
  constexpr int kLast = 400;  // More than one read of the list returns.
  for (const auto close_all : {close_from, close_listed_from}) {
    for (int descriptor = kFirst - 1; descriptor <= kLast; ++descriptor)
      ASSERT_EQ(::dup2(STDERR_FILENO, descriptor), descriptor);
    close_all(kFirst);
    for (int descriptor = kFirst; descriptor <= kLast; ++descriptor)
      EXPECT_EQ(::fcntl(descriptor, F_GETFD), -1);
    EXPECT_EQ(::close(kFirst - 1), 0);
  }
}

}  // namespace
}  // namespace ordeal::os
