#include "nemesis/agent/trace/tracer_process.h"

#include "nemesis/agent/wait.h"
#include "nemesis/shim/linkage.h"
#include "os/fd.h"
#include "os/pipe.h"
#include "os/process.h"
#include "os/spawn.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace ordeal::agent {
namespace {

constexpr int kTracerAnswerMs = 4'000;
constexpr Duration kTracerEndLimit = seconds(3);

/// Its one line, without the end of the line.
std::string read_answer(const os::Fd& pipe) {
  std::string text;
  std::array<char, 512> buffer{};
  for (;;) {
    pollfd polled{pipe.get(), POLLIN, 0};
    const int ready = poll(&polled, 1, kTracerAnswerMs);
    if (ready < 0 && errno == EINTR) continue;
    if (ready <= 0) return "the tracer does not answer";
    const ssize_t size = read(pipe.get(), buffer.data(), buffer.size());
    if (size <= 0) return "the tracer has ended";
    text.append(buffer.data(), static_cast<std::size_t>(size));
    if (text.back() != '\n') continue;
    text.pop_back();
    return text;
  }
}

}  // namespace

bool bypasses_c_library(pid_t process) {
  return shim::bypasses_c_library(fmt::format("/proc/{}/exe", process));
}

Status TracerProcess::start(const ProcessRef& program, const std::string& record) {
  if (runs() && program_ == program) return {};
  stop();
  auto answer = os::make_pipe();
  if (!answer) return answer.error();
  const auto pid = os::spawn(
      {.name = "the tracer",
       .program = "/proc/self/exe",
       .command = {"ordeal-agent", reach_ == TracerReach::kFamily ? kFamilyTracerArgument : kTracerArgument,
                   fmt::format("{}", program.pid), record},
       .channel = answer->write.get(),
       // The agent's connections must close when the agent closes them.
       .close_others = true});
  if (!pid) return pid.error();
  answer->write.close();
  pid_ = *pid;
  program_ = program;
  const std::string problem = read_answer(answer->read);
  if (problem.empty()) return {};
  stop();
  return Error{ErrorCode::kUnsupported, problem};
}

bool TracerProcess::runs() {
  if (pid_ != 0 && waitpid(pid_, nullptr, WNOHANG) != 0) pid_ = 0;
  return pid_ != 0;
}

void TracerProcess::stop() {
  if (!wait_until([this] { return !runs(); }, kTracerEndLimit)) {
    // The program goes on by itself, and its clock comes right when the lease is over.
    kill(pid_, SIGKILL);
    os::wait_for_child(pid_);
  }
  pid_ = 0;
}

}  // namespace ordeal::agent
