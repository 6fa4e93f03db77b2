#include "controller/env/namespaces.h"

#include "os/end_signals.h"
#include "os/fd.h"
#include "os/files.h"
#include "os/pipe.h"
#include "os/process.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <optional>
#include <string>

namespace ordeal::env {
namespace {

constexpr int kInternalError = 255;  ///< exit code, docs/ARCHITECTURE.md, section 7
constexpr unsigned kInterruptsForwarded = 2;

bool mounts_are_private = false;  ///< set in init, and inherited by `inside`

std::atomic<unsigned> interrupt_count{0};
static_assert(std::atomic<unsigned>::is_always_lock_free, "counted in a signal handler");

void count_interrupt(int) {
  interrupt_count.fetch_add(1, std::memory_order_relaxed);
}

/// Some shells and supervisors start programs with SIGCHLD ignored. Then the kernel reaps the children, and
/// who waits for one waits for ever.
void expect_children() {
  ::signal(SIGCHLD, SIG_DFL);
}

sigset_t forwarded_signals() {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int signal : os::end_signals()) ::sigaddset(&set, signal);
  return set;
}

std::string read_setting(const std::string& path) {
  std::ifstream file(path);
  std::string text;
  std::getline(file, text);
  return text;
}

/// Which setting of this machine forbids user namespaces, and what to do.
std::string why_forbidden() {
  if (read_setting("/proc/sys/kernel/unprivileged_userns_clone") == "0")
    return "kernel.unprivileged_userns_clone is 0. Run as root, or run `sysctl "
           "kernel.unprivileged_userns_clone=1`";
  for (const char* kind : {"user", "pid", "net", "mnt"}) {
    const std::string name = fmt::format("max_{}_namespaces", kind);
    if (read_setting("/proc/sys/user/" + name) == "0")
      return fmt::format("user.{0} is 0. Run `sysctl user.{0}=10000`", name);
  }
  if (read_setting("/proc/sys/kernel/apparmor_restrict_unprivileged_userns") == "1")
    return "kernel.apparmor_restrict_unprivileged_userns is 1. Run as root (Docker: --user root), or run "
           "`sysctl "
           "kernel.apparmor_restrict_unprivileged_userns=0`";
  return "a container, a chroot or a security policy forbids namespaces here. Run as root with CAP_SYS_ADMIN "
         "and CAP_NET_ADMIN (Docker: --cap-add SYS_ADMIN --cap-add NET_ADMIN --security-opt "
         "seccomp=unconfined), or use another environment";
}

Error forbidden(std::string_view what, int error) {
  return {ErrorCode::kUnsupported, fmt::format("{}: {}; {}", what, std::strerror(error), why_forbidden())};
}

Status write_text(const char* path, const std::string& text) {
  const os::Fd file(::open(path, O_WRONLY | O_CLOEXEC));
  if (file.open() && ::write(file.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size()))
    return {};
  return forbidden(fmt::format("cannot write {}", path), errno);
}

/// The namespaces that must exist before init is forked. Root needs no user namespace: there everything that
/// the run creates has the owner that it would have outside.
Status enter_outer_namespaces() {
  const uid_t uid = ::geteuid();
  const gid_t gid = ::getegid();
  const bool root = uid == 0;
  if (::unshare(CLONE_NEWPID | (root ? 0 : CLONE_NEWUSER)) != 0)
    return forbidden(root ? "cannot create a PID namespace" : "cannot create a user namespace", errno);
  if (root) return {};
  // user_namespaces(7): a process without CAP_SETGID must give setgroups up before it may map its group.
  if (Status status = write_text("/proc/self/setgroups", "deny"); !status.ok()) return status;
  if (Status status = write_text("/proc/self/uid_map", fmt::format("0 {} 1", uid)); !status.ok())
    return status;
  return write_text("/proc/self/gid_map", fmt::format("0 {} 1", gid));
}

/// In init: the rest, and a /proc that shows only this PID namespace.
Status enter_inner_namespaces() {
  if (::unshare(CLONE_NEWNET | CLONE_NEWNS) != 0)
    return forbidden("cannot create the network and mount namespaces", errno);
  // In a chroot "/" need not be a mount; then it is enough that the one which is covered next is private.
  const bool whole = ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0;
  if (!whole && (errno != EINVAL || ::mount("none", "/proc", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0))
    return forbidden("cannot make the mounts private", errno);
  if (::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0)
    return forbidden("cannot mount /proc of the new PID namespace", errno);
  // Shared only with the namespaces that are made in here: a node with a private /tmp must see its disk being
  // mounted again after a power loss.
  if (whole && ::mount("none", "/", nullptr, MS_REC | MS_SHARED, nullptr) != 0)
    return forbidden("cannot share the mounts with the nodes", errno);
  mounts_are_private = whole;
  return {};
}

void install_interrupt_handlers() {
  struct sigaction action {};
  action.sa_handler = count_interrupt;  // no SA_RESTART: waits return EINTR and look at interrupts()
  for (const int signal : os::end_signals()) ::sigaction(signal, &action, nullptr);
}

[[noreturn]] void run_inside(const std::function<int()>& inside, const sigset_t& mask) {
  // When init is killed the kernel kills this too; no PDEATHSIG is needed.
  install_interrupt_handlers();
  ::sigprocmask(SIG_SETMASK, &mask, nullptr);
  const int code = inside();
  std::fflush(nullptr);
  ::_exit(code);
}

int exit_code_of(int status) {
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/// Reaps whatever has ended. The exit code of `inside` when it was among them.
std::optional<int> reap(pid_t inside) {
  std::optional<int> code;
  int status = 0;
  for (pid_t pid = 0; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
    if (pid == inside) code = exit_code_of(status);
  }
  return code;
}

/// init's life: reap, hand signals on, and end with outer. What is left inside ends with it.
[[noreturn]] void be_init(pid_t inside, int lifeline) {
  sigset_t child;
  ::sigemptyset(&child);
  ::sigaddset(&child, SIGCHLD);
  ::sigprocmask(SIG_BLOCK, &child, nullptr);
  const int signals = ::signalfd(-1, &child, SFD_CLOEXEC | SFD_NONBLOCK);
  if (signals < 0) ::_exit(kInternalError);
  for (;;) {
    if (const auto code = reap(inside)) ::_exit(*code);
    std::array<pollfd, 2> fds{pollfd{signals, POLLIN, 0}, pollfd{lifeline, POLLIN, 0}};
    if (::poll(fds.data(), fds.size(), -1) < 0 && errno != EINTR) ::_exit(kInternalError);
    if ((fds[0].revents & POLLIN) != 0) {
      signalfd_siginfo info{};
      while (::read(signals, &info, sizeof info) == sizeof info) {
      }
    }
    if (fds[1].revents != 0) {
      char signal = 0;
      if (::read(lifeline, &signal, 1) != 1) ::_exit(kInternalError);  // outer is gone
      ::kill(inside, signal);
    }
  }
}

[[noreturn]] void run_init(const std::function<int()>& inside, os::Pipe lifeline, os::Pipe report,
                           const sigset_t& mask) {
  lifeline.write.close();
  report.read.close();
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  // Outer may have died before that call: then the lifeline is at its end, and be_init sees it.
  ::setsid();  // Ctrl-C goes to outer alone, not to the nodes
  const Status status = enter_inner_namespaces();
  if (!status.ok()) {
    const std::string& message = status.error().message;
    // Ignored: outer also sees the exit code.
    [[maybe_unused]] const ssize_t n = ::write(report.write.get(), message.data(), message.size());
    ::_exit(kInternalError);
  }
  const pid_t child = ::fork();
  if (child < 0) ::_exit(kInternalError);
  report.write.close();
  if (child == 0) {
    lifeline.read.close();
    run_inside(inside, mask);
  }
  be_init(child, lifeline.read.get());
}

/// Outer's life: waits for init; hands the first two signals on, and kills at the third.
int wait_and_forward(pid_t init, int lifeline) {
  sigset_t set = forwarded_signals();
  ::sigaddset(&set, SIGCHLD);
  unsigned forwarded = 0;
  for (;;) {
    int status = 0;
    if (::waitpid(init, &status, WNOHANG) == init) return status;
    siginfo_t info{};
    const int signal = ::sigwaitinfo(&set, &info);
    if (signal <= 0 || signal == SIGCHLD) continue;
    if (forwarded++ < kInterruptsForwarded) {
      const char byte = static_cast<char>(signal);
      // Ignored: a broken pipe means that init is gone, which the wait above sees.
      [[maybe_unused]] const ssize_t n = ::write(lifeline, &byte, 1);
    } else {
      ::kill(init, SIGKILL);
    }
  }
}

}  // namespace

bool has_private_mounts() {
  return mounts_are_private;
}

unsigned interrupts() {
  return interrupt_count.load(std::memory_order_relaxed);
}

void catch_interrupts() {
  expect_children();
  install_interrupt_handlers();
}

Result<int> run_in_these_namespaces(const std::function<int()>& inside) {
  catch_interrupts();
  return inside();
}

Result<int> run_in_private_namespaces(const std::function<int()>& inside) {
  expect_children();
  auto lifeline = os::make_pipe();
  if (!lifeline.ok()) return lifeline.error();
  auto report = os::make_pipe();
  if (!report.ok()) return report.error();
  if (Status status = enter_outer_namespaces(); !status.ok()) return status.error();

  sigset_t set = forwarded_signals();
  ::sigaddset(&set, SIGCHLD);
  sigset_t before;
  ::sigprocmask(SIG_BLOCK, &set, &before);  // before the fork: no signal is lost between it and the wait
  std::fflush(nullptr);                     // or the child would print what is buffered once more
  const pid_t init = ::fork();
  if (init < 0) {
    const int error = errno;
    ::sigprocmask(SIG_SETMASK, &before, nullptr);
    return forbidden("cannot start the first process of the new PID namespace", error);
  }
  if (init == 0) run_init(inside, std::move(*lifeline), std::move(*report), before);

  lifeline->read.close();
  report->write.close();
  ::signal(SIGPIPE, SIG_IGN);
  const std::string problem = os::read_to_end(report->read.get());
  const int status = wait_and_forward(init, lifeline->write.get());
  ::sigprocmask(SIG_SETMASK, &before, nullptr);
  if (!problem.empty()) return Error{ErrorCode::kUnsupported, problem};
  if (WIFSIGNALED(status))
    return Error{
        ErrorCode::kInternal,
        fmt::format("the run was killed by signal {}. All of its processes have ended", WTERMSIG(status))};
  return WEXITSTATUS(status);
}

Status try_private_namespaces() {
  expect_children();
  auto report = os::make_pipe();
  if (!report.ok()) return report.error();
  const pid_t child = ::fork();
  if (child < 0) return Error{ErrorCode::kResourceExhausted, "cannot fork. Raise `ulimit -u`"};
  if (child == 0) {
    const auto result = run_in_private_namespaces([] { return 0; });
    if (!result.ok()) {
      const std::string& message = result.error().message;
      // Ignored: an empty report is an error as well.
      [[maybe_unused]] const ssize_t n = ::write(report->write.get(), message.data(), message.size());
    }
    ::_exit(result.ok() ? 0 : 1);
  }
  report->write.close();
  const std::string problem = os::read_to_end(report->read.get());
  const int status = os::wait_for_child(child);
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return {};
  return Error{ErrorCode::kUnsupported, problem.empty() ? why_forbidden() : problem};
}

}  // namespace ordeal::env
