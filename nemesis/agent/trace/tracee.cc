#include "nemesis/agent/trace/tracee.h"

#include "nemesis/agent/proc.h"
#include "nemesis/shim/deadlines.h"
#include "os/clocks.h"
#include "os/fd.h"
#include "os/linux_abi.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/ucontext.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::agent {
namespace {

constexpr std::uintptr_t kTraceOptions = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE;
constexpr int kCallStop = SIGTRAP | 0x80;
constexpr Duration kHoldLimit = seconds(2);
constexpr int kStillAttemptsMax = 200;

long call_ptrace(__ptrace_request request, pid_t thread, std::uintptr_t address, std::uintptr_t data) {
  return ptrace(request, thread, address, data);
}

/// Until a child has something to tell, or `end`.
void wait_for_tracee(MonotonicTime end) {
  sigset_t child;
  sigemptyset(&child);
  sigaddset(&child, SIGCHLD);
  const std::int64_t left = std::max<std::int64_t>((end - os::monotonic_now()).ns(), 0);
  const timespec limit{left / 1'000'000'000, left % 1'000'000'000};
  sigtimedwait(&child, nullptr, &limit);
}

bool has_ended(int status) {
  return WIFEXITED(status) || WIFSIGNALED(status);
}

/// Of a stop that is the delivery of a signal: which. Else 0.
int signal_of(int status) {
  return status >> 16 == 0 && WSTOPSIG(status) != kCallStop ? WSTOPSIG(status) : 0;
}

/// Requires, as `write_time` does: the thread stands still.
std::optional<timespec> read_time(pid_t thread, std::uint64_t address) {
  errno = 0;
  const timespec time{call_ptrace(PTRACE_PEEKDATA, thread, address, 0),
                      call_ptrace(PTRACE_PEEKDATA, thread, address + offsetof(timespec, tv_nsec), 0)};
  return errno == 0 ? std::optional(time) : std::nullopt;
}

bool write_time(pid_t thread, std::uint64_t address, const timespec& time) {
  return call_ptrace(PTRACE_POKEDATA, thread, address, time.tv_sec) == 0 &&
         call_ptrace(PTRACE_POKEDATA, thread, address + offsetof(timespec, tv_nsec), time.tv_nsec) == 0;
}

void set_argument([[maybe_unused]] pid_t thread, [[maybe_unused]] std::size_t argument,
                  [[maybe_unused]] std::uint64_t value) {
#if defined(__x86_64__)
  constexpr std::array kRegisters = {offsetof(user_regs_struct, rdi), offsetof(user_regs_struct, rsi),
                                     offsetof(user_regs_struct, rdx), offsetof(user_regs_struct, r10),
                                     offsetof(user_regs_struct, r8),  offsetof(user_regs_struct, r9)};
  call_ptrace(PTRACE_POKEUSER, thread, kRegisters.at(argument), value);
#endif
}

/// The addresses at which a stopped thread continues after its signal handlers. The kernel has saved them on
/// the stack. A handler blocks more signals than its frame saved, which tells that frame from a stale one.
/// One with SA_NODEFER may block none, so every frame counts in a thread without a signal stack. A stale one
/// then only prevents the patch.
std::vector<std::uint64_t> interrupted_addresses([[maybe_unused]] pid_t thread,
                                                 [[maybe_unused]] std::uint64_t stack) {
  std::vector<std::uint64_t> addresses;
#if defined(__x86_64__)
  constexpr std::size_t kWord = sizeof(std::uint64_t);
  constexpr std::size_t kHandlerStackMax = std::size_t{64} << 10;
  constexpr std::size_t kSignalStack = offsetof(ucontext_t, uc_stack.ss_sp) / kWord;
  constexpr std::size_t kRegisters = offsetof(ucontext_t, uc_mcontext.gregs) / kWord;
  constexpr std::size_t kMask = offsetof(ucontext_t, uc_sigmask) / kWord;
  constexpr std::uint16_t kUserCodeSegment = 0x33;
  std::uint64_t blocked = 0;
  call_ptrace(PTRACE_GETSIGMASK, thread, sizeof blocked, reinterpret_cast<std::uintptr_t>(&blocked));
  const os::Fd memory(open(fmt::format("/proc/{}/mem", thread).c_str(), O_RDONLY | O_CLOEXEC));
  std::vector<std::uint64_t> words(kHandlerStackMax / kWord);
  const ssize_t size =
      pread(memory.get(), words.data(), kHandlerStackMax, static_cast<off_t>(stack - stack % kWord));
  words.resize(size > 0 ? static_cast<std::size_t>(size) / kWord : 0);
  for (std::size_t frame = 0; frame + kMask < words.size(); ++frame) {
    // Go keeps the signal stacks of other threads right above a thread's own stack.
    const std::uint64_t signal_stack = words[frame + kSignalStack];
    if (stack < signal_stack && signal_stack <= stack + frame * kWord) continue;
    if (static_cast<std::uint16_t>(words[frame + kRegisters + REG_CSGSFS]) == kUserCodeSegment &&
        ((blocked & ~words[frame + kMask]) != 0 || signal_stack == 0))
      addresses.push_back(words[frame + kRegisters + REG_RIP]);
  }
#endif
  return addresses;
}

}  // namespace

Status Tracee::seize() {
  for (bool found = true; found;) {
    found = false;
    if (Status seized = seize_new_threads(found); !seized) return seized;
  }
  if (!threads_.empty()) return {};
  return Error{ErrorCode::kNotFound, fmt::format("process {} is gone", process_)};
}

/// A thread may start another while we look: those of threads that we hold are ours from their beginning.
Status Tracee::seize_new_threads(bool& found) {
  for (const pid_t thread : threads_of(process_)) {
    if (threads_.contains(thread)) continue;
    if (call_ptrace(PTRACE_SEIZE, thread, 0, kTraceOptions) != 0) {
      if (errno == ESRCH || !threads_.empty()) continue;
      return Error{ErrorCode::kUnsupported,
                   fmt::format("not permitted to trace the node's program: {}. The agent needs "
                               "CAP_SYS_PTRACE, and no debugger may be attached",
                               std::strerror(errno))};
    }
    // It stops once, and goes on with its calls looked at.
    call_ptrace(PTRACE_INTERRUPT, thread, 0, 0);
    threads_.insert(thread);
    found = true;
  }
  return {};
}

bool Tracee::stop_all(std::map<pid_t, int>& stopped) {
  for (const pid_t thread : threads_) {
    if (!held_.contains(thread)) call_ptrace(PTRACE_INTERRUPT, thread, 0, 0);
  }
  const MonotonicTime end = os::monotonic_now() + kHoldLimit;
  while (stopped.size() + held_.size() < threads_.size()) {
    int status = 0;
    const pid_t thread = waitpid(-1, &status, __WALL | WNOHANG);
    if (thread < 0 && errno != EINTR) {
      threads_.clear();
      held_.clear();
      return false;
    }
    if (thread <= 0) {
      if (os::monotonic_now() >= end) return false;
      wait_for_tracee(end);
      continue;
    }
    if (has_ended(status)) {
      threads_.erase(thread);
      held_.erase(thread);
      stopped.erase(thread);
      continue;
    }
    threads_.insert(thread);
    stopped[thread] = status;
  }
  return true;
}

void Tracee::let_go() {
  std::map<pid_t, int> stopped;
  // Ignored: the kernel lets go of the others when this process ends.
  stop_all(stopped);
  for (const auto& [thread, held] : held_) {
    end_call(thread, held.error);
    stopped.emplace(thread, 0);
  }
  held_.clear();
  for (const auto& [thread, status] : stopped) restore_deadline(thread);
  for (const auto& [thread, status] : stopped)
    call_ptrace(PTRACE_DETACH, thread, 0, static_cast<std::uintptr_t>(status == 0 ? 0 : signal_of(status)));
  threads_.clear();
  moved_.clear();
}

void Tracee::run(MonotonicTime end, const Judge& judge) {
  for (MonotonicTime now = os::monotonic_now(); now < end && !threads_.empty(); now = os::monotonic_now()) {
    release_due(now);
    int status = 0;
    const pid_t thread = waitpid(-1, &status, __WALL | WNOHANG);
    if (thread > 0) {
      handle(thread, status, judge);
    } else if (thread < 0 && errno == ECHILD) {
      threads_.clear();
      held_.clear();
    } else {
      MonotonicTime soonest = end;
      for (const auto& [held, call] : held_) soonest = std::min(soonest, call.due);
      wait_for_tracee(soonest);
    }
  }
}

void Tracee::handle(pid_t thread, int status, const Judge& judge) {
  if (has_ended(status)) {
    threads_.erase(thread);
    held_.erase(thread);
    moved_.erase(thread);
    return;
  }
  threads_.insert(thread);
  restore_deadline(thread);
  const int signal = WSTOPSIG(status);
  if (signal == kCallStop) {
    called(thread, judge);
  } else if (status >> 16 == PTRACE_EVENT_STOP && signal != SIGTRAP) {
    call_ptrace(PTRACE_LISTEN, thread, 0, 0);  // somebody has stopped the program: it stays so until SIGCONT
  } else {
    call_ptrace(PTRACE_SYSCALL, thread, 0, static_cast<std::uintptr_t>(signal_of(status)));
  }
}

void Tracee::called(pid_t thread, const Judge& judge) {
  __ptrace_syscall_info info{};
  const long size =
      call_ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof info, reinterpret_cast<std::uintptr_t>(&info));
  CallVerdict verdict;
  if (size > 0 && info.op == PTRACE_SYSCALL_INFO_ENTRY) {
    SystemCall call{info.entry.nr, {}, info.instruction_pointer};
    std::copy(std::begin(info.entry.args), std::end(info.entry.args), call.arguments.begin());
    verdict = judge(call);
    if (const auto& deadline = verdict.deadline)
      move_deadline(thread, *deadline, call.arguments.at(deadline->argument), info.stack_pointer);
  }
  if (verdict.delay > Duration()) {
    held_[thread] = {os::monotonic_now() + verdict.delay, verdict.error};
    return;
  }
  end_call(thread, verdict.error);
  call_ptrace(PTRACE_SYSCALL, thread, 0, 0);
}

/// The kernel gets a copy, because other threads may read or change the program's own during the wait.
void Tracee::move_deadline(pid_t thread, const CallDeadline& deadline, std::uint64_t address,
                           std::uint64_t stack) {
  constexpr std::uint64_t kRedZone = 128;
  const std::uint64_t offset = deadline.sets_timer ? offsetof(itimerspec, it_value) : 0;
  const std::uint64_t copy = stack - kRedZone - sizeof(itimerspec);
  const auto time = read_time(thread, address + offset);
  if (!time || time->tv_sec < deadline.second_min) return;
  if (deadline.sets_timer) {
    const auto interval = read_time(thread, address);
    if (!interval || !write_time(thread, copy, *interval)) return;
  }
  if (!write_time(thread, copy + offset, shim::true_wall_time(*time, deadline.earlier_by.ns()))) return;
  moved_[thread] = {deadline.argument, address};
  set_argument(thread, deadline.argument, copy);
}

void Tracee::restore_deadline(pid_t thread) {
  if (const auto moved = moved_.extract(thread))
    set_argument(thread, moved.mapped().argument, moved.mapped().address);
}

void Tracee::release_due(MonotonicTime now) {
  for (auto it = held_.begin(); it != held_.end();) {
    if (it->second.due > now) {
      ++it;
      continue;
    }
    end_call(it->first, it->second.error);
    call_ptrace(PTRACE_SYSCALL, it->first, 0, 0);
    it = held_.erase(it);
  }
}

/// A call with the number -1 does nothing, and gives what stands in the register of the result.
void Tracee::end_call(pid_t thread, int error) {
#if defined(__x86_64__)
  if (error == 0) return;
  call_ptrace(PTRACE_POKEUSER, thread, offsetof(user_regs_struct, orig_rax),
              static_cast<std::uintptr_t>(-1L));
  call_ptrace(PTRACE_POKEUSER, thread, offsetof(user_regs_struct, rax),
              static_cast<std::uintptr_t>(-long{error}));
#else
  static_cast<void>(thread);
  static_cast<void>(error);
#endif
}

Status Tracee::while_still(const std::function<bool(std::uint64_t address)>& forbidden,
                           const std::function<Status()>& change) {
  const auto is_there = [&](pid_t thread) {
    __ptrace_syscall_info info{};
    const long size =
        call_ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof info, reinterpret_cast<std::uintptr_t>(&info));
    return size > 0 && (forbidden(info.instruction_pointer) ||
                        std::ranges::any_of(interrupted_addresses(thread, info.stack_pointer), forbidden));
  };
  const Judge let_through = [](const SystemCall&) { return CallVerdict(); };
  Status done =
      Error{ErrorCode::kUnavailable, "the program was reading its clock at every attempt to patch it"};
  for (int attempt = 0; attempt < kStillAttemptsMax && !threads_.empty(); ++attempt) {
    std::map<pid_t, int> stopped;
    const bool still = stop_all(stopped);
    const bool free =
        still && std::none_of(threads_.begin(), threads_.end(), [&](pid_t one) { return is_there(one); });
    if (free) done = change();
    for (const auto& [thread, status] : stopped) handle(thread, status, let_through);
    if (free) return done;
    run(os::monotonic_now() + milliseconds(1), let_through);
  }
  return done;
}

}  // namespace ordeal::agent
