#include "nemesis/agent/trace/tracee.h"

#include "nemesis/agent/proc.h"
#include "nemesis/agent/trace/vdso.h"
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
#include <string_view>
#include <vector>

namespace ordeal::agent {
namespace {

constexpr std::uintptr_t kTraceOptions = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE;
constexpr std::uintptr_t kChildOptions = PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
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

/// A call with the number -1 does nothing, and gives what stands in the register of the result.
void fail_call([[maybe_unused]] pid_t thread, [[maybe_unused]] int error) {
#if defined(__x86_64__)
  if (error == 0) return;
  call_ptrace(PTRACE_POKEUSER, thread, offsetof(user_regs_struct, orig_rax),
              static_cast<std::uintptr_t>(-1L));
  call_ptrace(PTRACE_POKEUSER, thread, offsetof(user_regs_struct, rax),
              static_cast<std::uintptr_t>(-long{error}));
#endif
}

/// Requires: the thread stands still.
std::optional<__ptrace_syscall_info> position_of(pid_t thread) {
  __ptrace_syscall_info info{};
  const long size =
      call_ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof info, reinterpret_cast<std::uintptr_t>(&info));
  return size > 0 ? std::optional(info) : std::nullopt;
}

void interrupt(pid_t thread) {
  call_ptrace(PTRACE_INTERRUPT, thread, 0, 0);
}

/// The first process of a container cannot die of such a signal while it is traced. It would fault for ever.
bool is_fatal_fault(pid_t thread, int signal) {
  if (signal != SIGSEGV && signal != SIGBUS && signal != SIGILL && signal != SIGFPE) return false;
  const auto status = read_small_file(fmt::format("/proc/{}/status", thread));
  const std::size_t caught = status ? status->find("SigCgt:") : std::string::npos;
  return caught != std::string::npos &&
         (std::stoull(status->substr(caught + 7), nullptr, 16) >> (signal - 1) & 1U) == 0;
}

pid_t pid_in_status(pid_t thread, std::string_view label) {
  return static_cast<pid_t>(number_in_file(fmt::format("/proc/{}/status", thread), label));
}

}  // namespace

/// A thread may start another while we look: those of threads that we hold are ours from their beginning.
Status Tracee::seize(pid_t process) {
  is_leaving_ = false;
  const std::uintptr_t options = kTraceOptions | (callbacks_.executed ? kChildOptions : 0);
  bool is_there = false;
  for (bool found = true; std::exchange(found, false);) {
    for (const pid_t id : threads_of(process)) {
      if (!threads_.contains(id) && call_ptrace(PTRACE_SEIZE, id, 0, options) != 0) {
        const int error = errno;
        const pid_t tracer = pid_in_status(id, "TracerPid:");
        if (const auto stat = read_thread_stat(id); !stat || !stat->alive()) continue;
        if (tracer != getpid())
          return Error{ErrorCode::kUnsupported,
                       fmt::format("not permitted to trace the node's program: {}. The agent needs "
                                   "CAP_SYS_PTRACE, and no debugger may be attached",
                                   std::strerror(error))};
      }
      is_there = true;
      if (!threads_.try_emplace(id, process).second) continue;
      interrupt(id);
      found = true;
    }
  }
  if (is_there) return {};
  return Error{ErrorCode::kNotFound, fmt::format("process {} is gone", process)};
}

/// A parent inside vfork() stops only after its child has gone on, so no thread waits for another.
void Tracee::let_go() {
  is_leaving_ = true;
  is_frozen_ = false;
  for (auto& [id, thread] : threads_) {
    if (thread.held) thread.held->due = MonotonicTime();
    if (!thread.is_still()) interrupt(id);
  }
  // One that does not stop in time is detached by a later `run`, or by the end of this process.
  for (const MonotonicTime end = os::monotonic_now() + kHoldLimit; step(end);) continue;
}

void Tracee::run(MonotonicTime end) {
  for (auto& [id, thread] : threads_) {
    if (thread.is_watched || thread.is_still() || !callbacks_.watches(thread.process)) continue;
    thread.is_watched = true;
    interrupt(id);
  }
  while (step(end)) continue;
}

void Tracee::set_frozen(bool is_frozen) {
  if (std::exchange(is_frozen_, is_frozen) || !is_frozen) return;
  for (const auto& [id, thread] : threads_) {
    if (!thread.is_still()) interrupt(id);
  }
}

bool Tracee::step(MonotonicTime end) {
  if (os::monotonic_now() >= end) return false;
  const MonotonicTime next = resume_due(end);
  int status = 0;
  const pid_t id = waitpid(-1, &status, __WALL | WNOHANG);
  if (id < 0 && errno == ECHILD) {
    threads_.clear();
    still_.clear();
    return false;
  }
  if (id > 0) {
    notice(id, status);
  } else {
    wait_for_tracee(next);
  }
  return true;
}

void Tracee::notice(pid_t id, int status) {
  const auto forget = [this](pid_t gone) {
    threads_.erase(gone);
    still_.erase(gone);
  };
  if (has_ended(status)) return forget(id);
  const bool has_executed = status >> 16 == PTRACE_EVENT_EXEC;
  if (has_executed) {
    // Whichever thread executes a program takes the id of the first, and neither reports an end.
    unsigned long former = 0;
    call_ptrace(PTRACE_GETEVENTMSG, id, 0, reinterpret_cast<std::uintptr_t>(&former));
    forget(static_cast<pid_t>(former));
    forget(id);
  }
  const auto [entry, is_new] = threads_.try_emplace(id);
  if (is_new) entry->second.process = pid_in_status(id, "Tgid:");
  entry->second.parked = status;
  still_.insert(id);
  if (has_executed && !is_leaving_) callbacks_.executed(id);
}

MonotonicTime Tracee::resume_due(MonotonicTime end) {
  if (is_frozen_) return end;
  const MonotonicTime now = os::monotonic_now();
  for (auto it = still_.begin(); it != still_.end();) {
    const pid_t id = *it;
    Thread& thread = threads_.at(id);
    if (thread.is_kept) {
      ++it;
      continue;
    }
    const auto status = std::exchange(thread.parked, std::nullopt);
    thread.is_leaving = is_leaving_ || (status && is_fatal_fault(id, signal_of(*status)));
    if (status) handle(id, thread, *status);
    if (thread.held && thread.held->due > now) {
      end = std::min(end, thread.held->due);
      ++it;
      continue;
    }
    if (const auto held = std::exchange(thread.held, std::nullopt)) {
      fail_call(id, held->error);
      resume(id, thread, 0);
    }
    it = still_.erase(it);
    if (thread.is_leaving) threads_.erase(id);
  }
  return end;
}

void Tracee::handle(pid_t id, Thread& thread, int status) {
  if (const auto moved = std::exchange(thread.moved, std::nullopt))
    set_argument(id, moved->argument, moved->address);
  const int signal = WSTOPSIG(status);
  if (thread.is_leaving) return resume(id, thread, signal_of(status));
  if (signal == kCallStop) return called(id, thread);
  if (status >> 16 != PTRACE_EVENT_STOP || signal == SIGTRAP) return resume(id, thread, signal_of(status));
  // Somebody has stopped the program, and it stays so until SIGCONT.
  call_ptrace(PTRACE_LISTEN, id, 0, 0);
}

void Tracee::resume(pid_t id, Thread& thread, int signal) {
  thread.is_watched = thread.moved || callbacks_.watches(thread.process);
  const __ptrace_request request = thread.is_watched ? PTRACE_SYSCALL : PTRACE_CONT;
  call_ptrace(thread.is_leaving ? PTRACE_DETACH : request, id, 0, static_cast<std::uintptr_t>(signal));
}

void Tracee::called(pid_t id, Thread& thread) {
  const auto info = position_of(id);
  if (!info || info->op != PTRACE_SYSCALL_INFO_ENTRY) return resume(id, thread, 0);
  SystemCall call{thread.process, info->entry.nr, {}, info->instruction_pointer};
  std::ranges::copy(info->entry.args, call.arguments.begin());
  const CallVerdict verdict = callbacks_.judge(call);
  if (const auto& deadline = verdict.deadline)
    move_deadline(id, thread, *deadline, call.arguments.at(deadline->argument), info->stack_pointer);
  if (verdict.clock_error != Duration())
    set_argument(id, VdsoClock::kErrorArgument, static_cast<std::uint64_t>(verdict.clock_error.ns()));
  thread.held = {verdict.delay > Duration() ? os::monotonic_now() + verdict.delay : MonotonicTime(),
                 verdict.error};
}

/// The kernel gets a copy, because other threads may read or change the program's own during the wait.
void Tracee::move_deadline(pid_t id, Thread& thread, const CallDeadline& deadline, std::uint64_t address,
                           std::uint64_t stack) {
  constexpr std::uint64_t kRedZone = 128;
  const std::uint64_t offset = deadline.sets_timer ? offsetof(itimerspec, it_value) : 0;
  const std::uint64_t copy = stack - kRedZone - sizeof(itimerspec);
  const auto time = read_time(id, address + offset);
  if (!time || time->tv_sec < deadline.second_min) return;
  if (deadline.sets_timer) {
    const auto interval = read_time(id, address);
    if (!interval || !write_time(id, copy, *interval)) return;
  }
  if (!write_time(id, copy + offset, shim::true_wall_time(*time, deadline.earlier_by.ns()))) return;
  thread.moved = {deadline.argument, address};
  set_argument(id, deadline.argument, copy);
}

bool Tracee::stop(pid_t process) {
  for (const MonotonicTime end = os::monotonic_now() + kHoldLimit;;) {
    bool is_still = true;
    for (auto& [id, thread] : threads_) {
      if (thread.process != process) continue;
      if (!std::exchange(thread.is_kept, true) && !thread.is_still()) interrupt(id);
      is_still = is_still && thread.is_still();
    }
    if (is_still) return true;
    if (!step(end)) return false;
  }
}

/// Only the threads that are in the way go on between two attempts. Else a program with many busy threads
/// might never be free of them all at once.
Status Tracee::while_still(pid_t process, const std::function<bool(std::uint64_t address)>& forbidden,
                           const std::function<Status()>& change) {
  const auto is_there = [&](pid_t id) {
    const auto info = position_of(id);
    return info && (forbidden(info->instruction_pointer) ||
                    std::ranges::any_of(interrupted_addresses(id, info->stack_pointer), forbidden));
  };
  is_frozen_ = false;
  Status done = Error{ErrorCode::kUnavailable,
                      "at every attempt to patch the program's clock functions, a thread was inside them, or "
                      "had a signal frame on its stack that leads there"};
  for (int attempt = 0; attempt < kStillAttemptsMax; ++attempt) {
    if (!stop(process)) {
      done = Error{ErrorCode::kUnavailable, fmt::format("the threads of process {} did not stop within {}",
                                                        process, to_text(kHoldLimit))};
      break;
    }
    bool is_free = true;
    for (auto& [id, thread] : threads_) {
      if (thread.process == process && is_there(id)) is_free = thread.is_kept = false;
    }
    if (is_free) {
      done = change();
      break;
    }
    run(os::monotonic_now() + milliseconds(1));
  }
  for (auto& [id, thread] : threads_) thread.is_kept = false;
  return done;
}

}  // namespace ordeal::agent
