#include "nemesis/agent/guardian.h"

#include "nemesis/agent/helper_process.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"
#include "os/close_from.h"
#include "os/fd.h"
#include "os/spawn.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <thread>

namespace ordeal::agent {
namespace {

constexpr int kAttemptsMax = 10;
constexpr std::size_t kListSizeMax = 64 * 1024;

void say(const std::string& text) {
  fmt::print(stderr, "ordeal-guardian: {}\n", text);
}

void sleep(Duration duration) {
  std::this_thread::sleep_for(to_chrono(duration));
}

/// The earliest moment at which something must be undone although the agent still lives.
std::optional<MonotonicTime> next_due(const UndoList& list) {
  std::optional<MonotonicTime> due;
  for (const auto& [mechanism, note] : list) {
    const MonotonicTime at = note.deadline + kGuardianGrace;
    due = std::min(due.value_or(at), at);
  }
  return due;
}

/// The agent is dead: everything is undone, with patience for a busy machine.
void undo_all(const Mechanisms& mechanisms, UndoList list) {
  UndoList late;
  for (const auto& mechanism : mechanisms) {
    const auto note = list.find(std::string(mechanism->name()));
    if (note != list.end() && mechanism->may_strike_late(note->second.what)) late.insert(*note);
  }
  for (int attempt = 0; attempt < kAttemptsMax && !list.empty(); ++attempt) {
    if (attempt > 0) sleep(seconds(1));
    undo(mechanisms, list, std::nullopt, say);
  }
  // What the agent had under way is short, so twice later is enough.
  for (const Duration pause : {milliseconds(500), milliseconds(1500)}) {
    if (late.empty()) return;
    sleep(pause);
    UndoList again = late;
    undo(mechanisms, again, std::nullopt, say);
  }
}

/// Follows the agent until it has ended.
void guard(const Mechanisms& mechanisms, int socket) {
  UndoList list;
  std::string received(kListSizeMax, '\0');
  while (true) {
    int wait_ms = -1;
    if (const auto due = next_due(list))
      wait_ms = static_cast<int>(std::max<std::int64_t>(0, (*due - os::monotonic_now()).ms() + 1));
    pollfd polled{socket, POLLIN, 0};
    if (poll(&polled, 1, wait_ms) < 0 && errno != EINTR) break;
    if (polled.revents != 0) {
      const ssize_t size = recv(socket, received.data(), received.size(), 0);
      if (size == 0 || (size < 0 && errno != EINTR)) break;
      if (size > 0) list = decode_undo({received.data(), static_cast<std::size_t>(size)});
    }
    if (const auto due = next_due(list); due && *due <= os::monotonic_now()) {
      say("the agent missed a deadline. Undoing the fault");
      const UndoList before = list;
      undo(mechanisms, list, os::monotonic_now(), say);
      if (list == before) sleep(seconds(1));
    }
  }
  if (list.empty()) return;
  // The container's runtime is about to kill all that is left, and a command of ours would become an orphan.
  if (has_foreign_init()) sleep(seconds(1));
  say("the agent has exited. Undoing its faults");
  undo_all(mechanisms, list);
}

[[noreturn]] void run_guardian(const Mechanisms& mechanisms, os::Fd socket) {
  setsid();
  prctl(PR_SET_NAME, "ordeal-guardian");
  // Whoever ends the agent may mean everybody; this process ends by itself when its work is done.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) ::signal(signal, SIG_IGN);
  const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  dup2(null, STDIN_FILENO);
  dup2(null, STDOUT_FILENO);
  constexpr int kSocket = 3;
  if (socket.get() != kSocket) dup3(socket.get(), kSocket, O_CLOEXEC);
  os::close_from(kSocket + 1);
  guard(mechanisms, kSocket);
  std::_Exit(0);
}

}  // namespace

void undo(const Mechanisms& mechanisms, UndoList& list, std::optional<MonotonicTime> now,
          const std::function<void(const std::string&)>& say) {
  for (const auto& mechanism : mechanisms) {
    const auto note = list.find(std::string(mechanism->name()));
    if (note == list.end() || (now && note->second.deadline + kGuardianGrace > *now)) continue;
    if (Status undone = mechanism->undo(note->second.what); undone) {
      list.erase(note);
    } else {
      say(undone.error().message);
    }
  }
}

std::string encode_undo(const UndoList& list) {
  std::string text = "\n";  // an empty packet would look like the end of the agent
  for (const auto& [mechanism, note] : list)
    text += fmt::format("{} {} {}\n", mechanism, note.deadline.ns(), note.what);
  return text;
}

UndoList decode_undo(std::string_view text) {
  UndoList list;
  for (std::size_t end = 0; (end = text.find('\n')) != std::string_view::npos; text.remove_prefix(end + 1)) {
    const std::string_view line = text.substr(0, end);
    const std::size_t name = line.find(' ');
    if (name == std::string_view::npos) continue;
    const std::size_t deadline = line.find(' ', name + 1);
    ORDEAL_CHECK(deadline != std::string_view::npos);
    std::int64_t ns = 0;
    std::from_chars(line.data() + name + 1, line.data() + deadline, ns);
    list[std::string(line.substr(0, name))] = {std::string(line.substr(deadline + 1)), MonotonicTime(ns)};
  }
  return list;
}

Result<Guardian> Guardian::start(const Mechanisms& mechanisms) {
  std::array<int, 2> ends{};
  // Packets, not bytes: a list arrives whole or not at all.
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot create a socket pair: {}", std::strerror(errno))};
  os::Fd ours(ends[0]);
  os::Fd theirs(ends[1]);
  const pid_t pid = os::fork_process(has_foreign_init());
  if (pid < 0)
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot fork the watchdog: {}", std::strerror(errno))};
  if (pid == 0) {
    ours.close();
    run_guardian(mechanisms, std::move(theirs));
  }
  return Guardian(pid, std::move(ours));
}

Status Guardian::arm(const UndoList& list) {
  const std::string text = encode_undo(list);
  ORDEAL_CHECK(text.size() <= kListSizeMax);
  gone_ = send(socket_.get(), text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT) !=
          static_cast<ssize_t>(text.size());
  if (!gone_) return {};
  return Error{ErrorCode::kInternal,
               fmt::format("the watchdog process {} does not respond ({}). Restart the agent", pid_,
                           std::strerror(errno))};
}

}  // namespace ordeal::agent
