#include "nemesis/agent/trace/tracer_process.h"

#include "nemesis/shim/linkage.h"
#include "os/fd.h"
#include "os/pipe.h"

#include <fmt/format.h>
#include <poll.h>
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
  if (helper_.runs() && program_ == program) return {};
  stop();
  auto answer = os::make_pipe();
  if (!answer) return answer.error();
  const char* const argument = reach_ == TracerReach::kFamily ? kFamilyTracerArgument : kTracerArgument;
  if (Status started = helper_.start("the tracer", {argument, fmt::format("{}", program.pid), record},
                                     answer->write.get());
      !started)
    return started;
  answer->write.close();
  program_ = program;
  answers_ = std::move(answer->read);
  const std::string problem = read_answer(answers_);
  if (problem.empty()) return {};
  stop();
  return Error{ErrorCode::kUnsupported, problem};
}

/// If the tracer has to be killed, the program goes on by itself, and its clock comes right by the end of the
/// lease.
void TracerProcess::stop() {
  answers_.close();
  helper_.stop(kTracerEndLimit);
}

}  // namespace ordeal::agent
