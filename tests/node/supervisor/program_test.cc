// ordeal-supervisor as an agent and an operator meet it: what it starts, notes, ends and starts again.

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <regex>
#include <string>
#include <thread>

namespace ordeal::test {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;

bool eventually(const std::function<bool()>& holds) {
  const auto end = std::chrono::steady_clock::now() + seconds(30);
  while (!holds()) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return true;
}

class SupervisedSystem : public ::testing::Test {
 protected:
  [[nodiscard]] std::string path(const std::string& name) const { return directory_.path() + '/' + name; }
  [[nodiscard]] std::string text(const std::string& name) const { return read_file(path(name)); }

  /// The members of a task that each test writes, with DIR for the test's own folder.
  Program& start(std::string task) {
    task = std::regex_replace(task, std::regex("DIR"), directory_.path());
    const std::string file = directory_.write("task.json", task);
    return program_.emplace(
        std::vector<std::string>{"ordeal-supervisor", "--task", file, "--pid-file", path("pid")});
  }

  [[nodiscard]] pid_t replica() const {
    std::smatch found;
    const std::string note = text("pid");
    return std::regex_search(note, found, std::regex(R"("replica": (\d+))")) ? std::stoi(found[1]) : 0;
  }
  /// The note may come after the replica's first work. A pid of 0 would signal our own process group.
  void signal_replica(int signal) const {
    pid_t process = 0;
    ASSERT_TRUE(eventually([&] { return (process = replica()) != 0; }));
    kill(process, signal);
  }
  /// A pid that a process wrote into a file.
  [[nodiscard]] pid_t pid_in(const std::string& name) const {
    const std::string found = text(name);
    return found.empty() ? 0 : std::stoi(found);
  }

  TemporaryDirectory directory_;
  std::optional<Program> program_;
};

bool alive(pid_t process) {
  return kill(process, 0) == 0;
}

TEST_F(SupervisedSystem, StepsComeOnceAndAreRepeatedUntilTheySucceed) {
  start(R"({"folder": "DIR/data", "files": [["DIR/data/conf", "port 7\n"]], "started_note": "DIR/started",
    "before_first_start": [["sh", "-c", "test -e tried || { touch tried; exit 1; }; echo step >> DIR/steps"]],
    "processes": [{"name": "one", "command": ["sh", "-c", "cat conf; echo $$ > DIR/one; exec sleep 1000"], "log": "DIR/one.log"}],
    "after_first_start": [["sh", "-c", "test -s DIR/one && echo after >> DIR/steps"]], "steps_log": "DIR/steps.log"})");
  ASSERT_TRUE(eventually([&] { return text("steps") == "step\nafter\n" && !text("started").empty(); }));
  EXPECT_EQ(text("one.log"), "port 7\n");

  const pid_t first = pid_in("one");
  signal_replica(SIGKILL);
  ASSERT_TRUE(eventually([&] { return replica() == 0; }));
  EXPECT_FALSE(alive(first)) << "it was noted as down while its process ran";
  program_->send(SIGUSR1);
  ASSERT_TRUE(eventually([&] { return pid_in("one") != first && pid_in("one") != 0; }));
  EXPECT_EQ(text("steps"), "step\nafter\n");
}

TEST_F(SupervisedSystem, WhatAKilledProcessLeftBehindIsGoneToo) {
  start(R"({"folder": "DIR", "processes": [{"name": "one", "command":
    ["sh", "-c", "setsid sh -c 'echo $$ > DIR/child; exec sleep 1000' & wait"]}]})");
  ASSERT_TRUE(eventually([&] { return pid_in("child") != 0; }));
  const pid_t child = pid_in("child");
  signal_replica(SIGKILL);
  ASSERT_TRUE(eventually([&] { return replica() == 0; }));
  EXPECT_FALSE(alive(child));
}

TEST_F(SupervisedSystem, TheNoteSaysHowAProcessEndedByItself) {
  start(R"({"folder": "DIR", "processes": [
    {"name": "one", "command": ["sh", "-c", "echo $$ > DIR/one; exec sleep 1000"]},
    {"name": "two", "command": ["sh", "-c", "until test -s DIR/one; do :; done; kill -SEGV $$"]}]})");
  ASSERT_TRUE(eventually([&] { return text("pid").find("signal 11") != std::string::npos; }));
  EXPECT_FALSE(alive(pid_in("one")));
  EXPECT_TRUE(program_->wait_for_text("two exited unexpectedly with signal 11", seconds(10)));
}

TEST_F(SupervisedSystem, StopsWithTheSignalThatTheSystemWants) {
  start(R"({"folder": "DIR", "stop": "INT", "processes": [{"name": "one", "command":
    ["sh", "-c", "trap 'echo clean > DIR/end; exit 0' INT; echo up > DIR/up; while :; do sleep 0.05; done"]}]})");
  ASSERT_TRUE(eventually([&] { return !text("up").empty(); }));
  program_->send(SIGTERM);
  EXPECT_EQ(program_->wait(seconds(30)).exit_code, 0);
  EXPECT_EQ(text("end"), "clean\n");
}

TEST_F(SupervisedSystem, AnExitWithZeroIsToldFromAStopThatWasAskedFor) {
  start(R"({"folder": "DIR", "processes": [{"name": "one", "command":
    ["sh", "-c", "test -e again || exec touch again; echo up > up; exec sleep 1000"]}]})");
  ASSERT_TRUE(eventually([&] { return !text("pid").empty() && replica() == 0; }));
  EXPECT_THAT(text("pid"), HasSubstr("exit code 0 without being asked to stop"));
  program_->send(SIGUSR1);
  ASSERT_TRUE(eventually([&] { return !text("up").empty() && replica() != 0; }));
  signal_replica(SIGTERM);
  ASSERT_TRUE(eventually([&] { return replica() == 0; }));
  EXPECT_THAT(text("pid"), HasSubstr("signal 15"));
}

TEST_F(SupervisedSystem, RestartsAreCountedWhateverTheExitCode) {
  Program& program = start(R"({"folder": "DIR", "processes": [{"name": "one", "restart": [0, 3], "command":
    ["sh", "-c",
     "test -e a || exec touch a; test -e b || { touch b; exit 3; }; echo up; exec sleep 1000"]}]})");
  ASSERT_TRUE(program.wait_for_text("up\n", seconds(30)));
  EXPECT_TRUE(program.wait_for_text(R"("exit_code":3,"finished":false,"restarted":true)", seconds(30)));
  EXPECT_EQ(text("pid.restarts").size(), 2U);
}

TEST_F(SupervisedSystem, AServerBehindALauncherIsAskedToStopAndItsCrashIsNoted) {
  const std::string server =
      directory_.write("server", "trap 'kill -ABRT $$' TERM; echo up > up; while :; do sleep 0.05; done");
  start(R"({"folder": "DIR", "processes": [{"name": "one", "command": ["sh", "-c", "sh )" + server +
        R"( & wait"]}]})");
  ASSERT_TRUE(eventually([&] { return !text("up").empty() && replica() != 0; }));
  signal_replica(SIGTERM);
  ASSERT_TRUE(eventually([&] { return replica() == 0; }));
  EXPECT_THAT(text("pid"), HasSubstr("signal 6"));
}

TEST_F(SupervisedSystem, AStopIsACrashOnlyWithATraceAfterTheSignalAndItsExitCode) {
  const std::string go = directory_.write("go", "panic: closed\n\ngoroutine 18 [running]:\nmain.main()\n");
  const std::string rust = directory_.write("rust", "thread 'main' panicked at a.rs:1:2:\nclosed\n");
  const auto python = [&](const std::string& frame, const std::string& error) {
    return directory_.write(frame.substr(1, 3) + error,
                            "Traceback (most recent call last):\n  File \"a.py\", line 9, in " + frame +
                                "\n    close()\n" + error + "\n");
  };
  const std::string java = directory_.write("java", "Exception in thread \"main\" java.lang.Error\n");
  const std::string node =
      directory_.write("node", "TypeError: closed\n    at a.js:1:2\n\nNode.js v20.1.0\n");
  for (const auto& [answer, how] :
       {std::pair("cat " + go + "; exit 2", "exit code 2"),
        {"cat " + python("<module>", "KeyError") + "; exit 1", "exit code 1"},
        {"cat " + python("<module>", "KeyboardInterrupt") + "; exit 1", "signal 15"},
        {"cat " + python("stop", "KeyError") + "; exit 1", "signal 15"},
        {"cat " + java + "; exit 1", "exit code 1"},
        {"cat " + node + "; exit 1", "exit code 1"},
        {"cat " + node + "; exit 3", "signal 15"},
        {"cat " + rust + "; exit 101", "exit code 101"},
        {"cat " + go + "; exit 1", "signal 15"},
        {"echo fatal error: canceled; exit 2", "signal 15"},
        {"exit 2", "signal 15"}}) {
    std::filesystem::remove(path("up"));
    start(R"({"folder": "DIR", "processes": [{"name": "one", "log": "DIR/one.log", "command": ["sh", "-c",
      "cat go; trap ')" +
          answer + R"(' TERM; echo up > up; while :; do sleep 0.05; done"]}]})");
    ASSERT_TRUE(eventually([&] { return !text("up").empty() && replica() != 0; }));
    signal_replica(SIGTERM);
    ASSERT_TRUE(eventually([&] { return replica() == 0; }));
    EXPECT_THAT(text("pid"), HasSubstr(how)) << answer;
  }
}

TEST_F(SupervisedSystem, AContainerMayAbortWhileItStopsButNotFault) {
  for (const auto& [signal, is_crash] : {std::pair("ABRT", false), {"SEGV", true}}) {
    const std::string up = path(signal);
    program_.emplace(std::vector<std::string>{"ordeal-supervisor", "--container", path("pid"), "--", "sh",
                                              "-c",
                                              std::string("trap 'kill -") + signal + " $$' TERM; echo up > " +
                                                  up + "; while :; do sleep 0.05; done"});
    ASSERT_TRUE(eventually([&] { return !read_file(up).empty() && replica() != 0; }));
    signal_replica(SIGTERM);
    ASSERT_TRUE(eventually([&] { return replica() == 0; }));
    EXPECT_THAT(text("pid"), HasSubstr(is_crash ? "signal 11" : "signal 15"));
  }
}

TEST_F(SupervisedSystem, APreStopCommandMayEndTheProgram) {
  program_.emplace(
      std::vector<std::string>{"ordeal-supervisor", "--container", path("pid"), "--", "sh", "-c",
                               "echo up; until [ -e " + path("quit") + " ]; do sleep 0.05; done"});
  ASSERT_TRUE(program_->wait_for_text("up", seconds(30)));
  const test::Program hook({"ordeal-supervisor", "--pre-stop", path("pid"), "touch", path("quit")});
  EXPECT_TRUE(program_->wait_for_text(R"("with_container":true)", seconds(30)));
}

TEST_F(SupervisedSystem, ASignalToAProgramsGroupReachesNoOtherProgram) {
  start(R"({"folder": "DIR", "processes": [{"name": "one", "command": ["sh", "-c", "kill -HUP 0"]}]})");
  EXPECT_TRUE(program_->wait_for_text("one exited unexpectedly with signal 1", seconds(30)));
  program_.emplace(std::vector<std::string>{"ordeal-supervisor", "--container", path("pid"), "--", "sh", "-c",
                                            "kill -HUP 0"});
  EXPECT_TRUE(program_->wait_for_text("sh exited unexpectedly with signal 1", seconds(30)));
}

TEST_F(SupervisedSystem, AProgramCanStartASessionWithoutAFork) {
  start(R"({"folder": "DIR", "processes": [{"name": "one", "command": ["setsid", "sh", "-c", "exit 7"]}]})");
  EXPECT_TRUE(program_->wait_for_text("one exited unexpectedly with exit code 7", seconds(30)));
}

TEST_F(SupervisedSystem, AUserMayBeANumber) {
  if (chown(directory_.write("owned", "").c_str(), 4321, 77) != 0) GTEST_SKIP() << "it needs root";
  for (const auto& [user, said] : {std::pair("4321", "is 4321:0."),
                                   {"4321:77", "is 4321:77."},
                                   {"4321x", "does not exist"},
                                   {"4294967296", "does not exist"}}) {
    start(std::string(R"({"user": ")") + user + R"(", "processes": [{"name": "one", "command":
      ["sh", "-c", "echo is $(id -u):$(id -g)."]}]})");
    EXPECT_TRUE(program_->wait_for_text(said, seconds(30))) << user;
  }
}

TEST(SupervisorProgram, SaysWhatIsWrongWithItsArguments) {
  EXPECT_EQ(run_program({"ordeal-supervisor"}).exit_code, 254);
  EXPECT_THAT(run_program({"ordeal-supervisor", "--task"}).err,
              HasSubstr("a value is missing after '--task'"));
}

}  // namespace
}  // namespace ordeal::test
