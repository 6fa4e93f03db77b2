#include "nemesis/agent/trace/holder.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/wait.h"
#include "os/fd.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <set>

namespace ordeal::agent {
namespace {

constexpr Duration kStandStillLimit = seconds(3);
constexpr timeval kHolderAnswerLimit = {6, 0};

/// The answer to it is an errno; 0: done.
struct HoldOrder {
  ProcessRef program;
  bool fatal = false;
};

/// Gives an errno. The stops are never waited for, so a signal that a thread was about to get is not lost.
int interrupt_new_threads(const ProcessRef& program, std::set<pid_t>& held) {
  for (const ProcessRef& process : family_of(program)) {
    for (const pid_t thread : threads_of(process.pid)) {
      if (held.contains(thread)) continue;
      if (ptrace(PTRACE_SEIZE, thread, nullptr, nullptr) == 0) {
        ptrace(PTRACE_INTERRUPT, thread, nullptr, nullptr);
        held.insert(thread);
        continue;
      }
      const int error = errno;
      if (const auto stat = read_thread_stat(thread); stat && stat->alive()) return error;
    }
  }
  return held.empty() ? ESRCH : 0;
}

/// A thread that ended while it was traced stays a zombie until its tracer ends.
bool stands_still(pid_t thread) {
  const auto stat = read_thread_stat(thread);
  return !stat || !stat->alive() || stat->state == 't';
}

int obey(const HoldOrder& order, std::set<pid_t>& held) {
  int error = 0;
  // A thread that still runs may start another: only a look after all have stopped finds the last one.
  const auto complete = [&] {
    const bool still = std::all_of(held.begin(), held.end(), stands_still);
    const std::size_t before = held.size();
    error = interrupt_new_threads(order.program, held);
    return error != 0 || (still && held.size() == before);
  };
  if (!wait_until(complete, kStandStillLimit)) return ETIMEDOUT;
  if (error != 0 || !order.fatal) return error;
  // Ignored: it fails for threads that have ended, and the agent checks that the program is gone.
  for (const pid_t thread : held) ptrace(PTRACE_SETOPTIONS, thread, nullptr, long{PTRACE_O_EXITKILL});
  return 0;
}

}  // namespace

int run_holder(int socket) {
  prctl(PR_SET_NAME, "ordeal-holder");
  std::set<pid_t> held;
  for (HoldOrder order; recv(socket, &order, sizeof order, 0) == sizeof order;) {
    const int error = obey(order, held);
    if (send(socket, &error, sizeof error, MSG_NOSIGNAL) < 0) return 1;
  }
  return 0;
}

Result<ProcessRef> Holder::start() {
  if (helper_.process().pid != 0) return helper_.process();
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return Error{ErrorCode::kInternal,
                 fmt::format("cannot start the pause helper: {}", std::strerror(errno))};
  socket_ = os::Fd(ends[0]);
  const os::Fd theirs(ends[1]);
  setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &kHolderAnswerLimit, sizeof kHolderAnswerLimit);
  if (Status started = helper_.start("the pause helper", {kHolderArgument}, theirs.get()); !started)
    return started.error();
  return helper_.process();
}

Status Holder::hold(const ProcessRef& program, bool fatal) {
  const HoldOrder order{program, fatal};
  int error = 0;
  if (send(socket_.get(), &order, sizeof order, MSG_NOSIGNAL) < 0 ||
      TEMP_FAILURE_RETRY(recv(socket_.get(), &error, sizeof error, 0)) != sizeof error)
    return Error{ErrorCode::kInternal, "the pause helper does not answer"};
  switch (error) {
    case 0:
      return {};
    case ESRCH:
      return Error{ErrorCode::kUnavailable, fmt::format("process {} is gone", program.pid)};
    case ETIMEDOUT:
      return Error{ErrorCode::kInternal, fmt::format("the threads of process {} did not stop within {}",
                                                     program.pid, to_text(kStandStillLimit))};
    default:
      return Error{ErrorCode::kUnsupported,
                   fmt::format("not permitted to trace process {}: {}. The agent needs CAP_SYS_PTRACE, and "
                               "no debugger may be attached",
                               program.pid, std::strerror(error))};
  }
}

void Holder::release() {
  socket_.close();
  helper_.stop(Duration());
}

}  // namespace ordeal::agent
