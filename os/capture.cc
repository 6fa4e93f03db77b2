#include "os/capture.h"

#include "os/clocks.h"
#include "os/pipe.h"
#include "os/process.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>

namespace ordeal::os {
namespace {

void feed(Fd& to, std::string_view& input) {
  const ssize_t written = ::write(to.get(), input.data(), input.size());
  if (written > 0) input.remove_prefix(static_cast<std::size_t>(written));
  if (input.empty() || (written < 0 && errno != EINTR && errno != EAGAIN)) to.close();
}

void drain(Fd& from, std::string& to, std::size_t bytes_max) {
  std::array<char, 16384> buffer{};
  const ssize_t got = ::read(from.get(), buffer.data(), buffer.size());
  if (got > 0 && to.size() < bytes_max) to.append(buffer.data(), static_cast<std::size_t>(got));
  if (got == 0 || (got < 0 && errno != EINTR && errno != EAGAIN)) from.close();
}

/// Feeds and drains until both outputs have ended or the limit has passed.
Captured converse(Fd& in, Fd& out, Fd& err, const CaptureOptions& options) {
  Captured captured;
  const MonotonicTime begin = monotonic_now();
  std::string_view input = options.input;
  if (input.empty()) in.close();
  while (out.open() || err.open()) {
    int wait_ms = -1;
    if (options.limit) {
      const Duration left = begin + *options.limit - monotonic_now();
      wait_ms = static_cast<int>(std::clamp<std::int64_t>(left.ms(), 0, INT_MAX));
    }
    if (wait_ms == 0) {
      captured.timed_out = true;
      break;
    }
    std::array<pollfd, 3> polled{{{in.get(), POLLOUT, 0}, {out.get(), POLLIN, 0}, {err.get(), POLLIN, 0}}};
    if (::poll(polled.data(), polled.size(), wait_ms) <= 0) continue;
    if (polled[0].revents != 0) feed(in, input);
    if (polled[1].revents != 0) drain(out, captured.output, options.bytes_max);
    if (polled[2].revents != 0) drain(err, captured.errors, options.bytes_max);
  }
  return captured;
}

}  // namespace

Result<Captured> capture(SpawnOptions program, const CaptureOptions& options) {
  auto in = make_pipe();
  if (!in.ok()) return in.error();
  auto out = make_pipe();
  if (!out.ok()) return out.error();
  auto err = options.errors_apart ? make_pipe() : Result<Pipe>(Pipe());
  if (!err.ok()) return err.error();
  program.input = in->read.get();
  program.output = out->write.get();
  program.errors = options.errors_apart ? err->write.get() : out->write.get();
  const auto pid = spawn(program);
  if (!pid.ok()) return pid.error();
  // in->read stays open here, so a program that does not read its input causes no SIGPIPE.
  out->write.close();
  err->write.close();
  ::fcntl(in->write.get(), F_SETFL, O_NONBLOCK);  // a full pipe must not block the time limit

  Captured captured = converse(in->write, out->read, err->read, options);
  if (captured.timed_out) ::kill(*pid, SIGKILL);
  in->write.close();
  captured.status = wait_for_child(*pid);
  return captured;
}

}  // namespace ordeal::os
