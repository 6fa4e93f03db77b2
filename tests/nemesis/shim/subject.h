#pragma once
// shim_subject as a child, and what it says of its clocks and its disk.

#include "common/time.h"
#include "os/clocks.h"
#include "tests/paths.h"

#include <gtest/gtest.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <string>

namespace ordeal::agent {

inline constexpr std::int64_t kSecond = 1'000'000'000;

/// One line of shim_subject.
struct Line {
  std::int64_t steady = 0;
  std::int64_t wall = 0;
  std::int64_t waited = 0;
  int write_error = 0;
  std::int64_t synced = 0;
  int sync_error = 0;
  int room = 0;
  MonotonicTime read;  ///< when this test read it
  std::int64_t true_wall = 0;

  [[nodiscard]] std::int64_t ahead() const { return wall - true_wall; }
};

class Subject {
 public:
  /// `environment`: words for env(1). `program`: of those in the build's folder.
  Subject(const std::string& environment, const std::string& program, const std::string& file) {
    const std::string command =
        "echo $$; exec env " + environment + " " + ORDEAL_BINARY_DIR + "/" + program + " " + file;
    stream_ = popen(command.c_str(), "re");
    EXPECT_TRUE(stream_ != nullptr && std::fscanf(stream_, "%d", &pid_) == 1) << command;
  }
  Subject(const Subject&) = delete;
  Subject& operator=(const Subject&) = delete;
  /// A reader that is gone ends the subject at its next line.
  ~Subject() {
    if (stream_ != nullptr) pclose(stream_);
  }

  [[nodiscard]] int pid() const { return pid_; }

  Line next() {
    Line line;
    long long steady = 0;
    long long wall = 0;
    long long waited = 0;
    long long synced = 0;
    EXPECT_EQ(std::fscanf(stream_, "%lld %lld %lld %d %lld %d %d", &steady, &wall, &waited, &line.write_error,
                          &synced, &line.sync_error, &line.room),
              7);
    line.steady = steady, line.wall = wall, line.waited = waited, line.synced = synced;
    const Now now = os::now();
    line.read = now.monotonic;
    line.true_wall = now.wall.ns();
    return line;
  }
  /// The first line that fits; the one that was under way when something changed need not.
  bool comes(const std::function<bool(const Line&)>& fits) {
    for (int i = 0; i < 200; ++i) {
      if (fits(next())) return true;
    }
    return false;
  }

 private:
  FILE* stream_ = nullptr;
  int pid_ = 0;
};

/// Runs a deadline_subject, which begins after `jump` has changed its clock. Returns what it then prints.
inline std::string try_deadlines(const std::string& environment, const std::string& program,
                                 const std::function<void(pid_t)>& jump) {
  const std::string command = "exec env " + environment + " " + ORDEAL_BINARY_DIR + "/" + program;
  FILE* const stream = popen(command.c_str(), "re");
  if (stream == nullptr) return "cannot run " + command;
  std::string said;
  if (int pid = 0; std::fscanf(stream, "%d", &pid) == 1 && std::fgetc(stream) == '\n') {
    jump(pid);
    kill(pid, SIGUSR1);
    for (int letter = std::fgetc(stream); letter != EOF; letter = std::fgetc(stream))
      said += static_cast<char>(letter);
  }
  pclose(stream);
  return said;
}

}  // namespace ordeal::agent
