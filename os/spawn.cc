#include "os/spawn.h"

#include "os/close_from.h"
#include "os/pipe.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <sys/mount.h>
#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

namespace ordeal::os {
namespace {

/// Where the child keeps the pipe on which it reports a failure, when it closes all others.
constexpr int kReport = kChannel + 1;

/// argv or envp: pointers into `texts`, null at the end.
std::vector<char*> pointers(const std::vector<std::string>& texts) {
  std::vector<char*> result;
  result.reserve(texts.size() + 1);
  for (const std::string& text : texts) result.push_back(const_cast<char*>(text.c_str()));
  result.push_back(nullptr);
  return result;
}

bool stays_ignored(int signal, Signals signals) {
  if (signals != Signals::kResetUsual) return signals != Signals::kResetAll;
  return signal != SIGINT && signal != SIGTERM && signal != SIGHUP && signal != SIGPIPE && signal != SIGCHLD;
}

/// Our handlers go before any signal is unblocked: they would swallow an early SIGTERM.
void set_signals(Signals signals, sigset_t mask) {
  for (int signal = 1; signal < NSIG; ++signal) {
    struct sigaction action {};
    if (::sigaction(signal, nullptr, &action) != 0 || action.sa_handler == SIG_DFL) continue;
    if (action.sa_handler != SIG_IGN || !stays_ignored(signal, signals)) ::signal(signal, SIG_DFL);
  }
  if (signals != Signals::kInherit) ::sigemptyset(&mask);
  ::sigprocmask(SIG_SETMASK, &mask, nullptr);
}

bool hand_over(int descriptor, int as) {
  if (descriptor < 0) return true;
  // dup2 onto itself does nothing, and would leave O_CLOEXEC set.
  return (descriptor == as ? ::fcntl(as, F_SETFD, 0) : ::dup2(descriptor, as)) >= 0;
}

bool bind_privately(const std::vector<BindMount>& mounts) {
  if (mounts.empty()) return true;
  if (::unshare(CLONE_NEWNS) != 0 || ::mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return false;
  return std::ranges::all_of(mounts, [](const BindMount& each) {
    return ::mount(each.from.c_str(), each.to.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
  });
}

/// setns alone would leave a chroot. The descriptors close with the exec.
bool join_mounts(const std::string& process) {
  if (process.empty()) return true;
  const int folder = ::open(process.c_str(), O_PATH | O_CLOEXEC);
  if (folder < 0) return false;
  const int root = ::openat(folder, "root", O_PATH | O_CLOEXEC);
  const int cwd = ::openat(folder, "cwd", O_PATH | O_CLOEXEC);
  if (root < 0 || cwd < 0) return false;
  return ::setns(::openat(folder, "ns/mnt", O_RDONLY | O_CLOEXEC), CLONE_NEWNS) == 0 && ::fchdir(root) == 0 &&
         ::chroot(".") == 0 && ::chdir("/") == 0 && ::fchdir(cwd) == 0;
}

/// False, with errno set, when a step failed.
bool enter(const SpawnOptions& options) {
  if (options.network_namespace >= 0 && ::setns(options.network_namespace, CLONE_NEWNET) != 0) return false;
  if (!bind_privately(options.mounts) || !join_mounts(options.mounts_of)) return false;
  if (!hand_over(options.input, STDIN_FILENO) || !hand_over(options.output, STDOUT_FILENO) ||
      !hand_over(options.errors, STDERR_FILENO) || !hand_over(options.channel, kChannel))
    return false;
  if (!options.folder.empty() && ::chdir(options.folder.c_str()) != 0) return false;
  if (const auto& identity = options.identity; identity && identity->user != ::geteuid()) {
    if (::setgroups(identity->groups.size(), identity->groups.data()) != 0 ||
        ::setgid(identity->group) != 0 || ::setuid(identity->user) != 0)
      return false;
    if (options.tied) ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // prctl(2): forgotten with the old identity
  }
  return true;
}

[[noreturn]] void give_up(int report, int exit_code) {
  const int error = errno;
  // Ignored: without wait_for_exec there is no pipe, and the exit code tells.
  [[maybe_unused]] const ssize_t sent = ::write(report, &error, sizeof error);
  ::_exit(exit_code);
}

/// Between fork and exec: async-signal-safe calls only.
[[noreturn]] void become(const SpawnOptions& options, char* const* argv, char* const* envp,
                         const sigset_t& mask, int report) {
  if (options.tied) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::setsid();
  }
  set_signals(options.signals, mask);
  // Out of the way of the descriptors that are handed over.
  if (report >= 0 && report < kReport) report = ::fcntl(report, F_DUPFD_CLOEXEC, kReport);
  if (!enter(options)) give_up(report, kCannotEnter);
  if (options.close_others) {
    if (report > kReport) report = ::dup3(report, kReport, O_CLOEXEC);
    close_from(report == kReport ? kReport + 1 : kReport);
  }
  ::execve(options.program.c_str(), argv, envp);
  give_up(report, kCannotExec);
}

/// The errno that the child reported; 0 when exec closed the pipe instead.
int reported_error(Pipe report) {
  report.write.close();
  int error = 0;
  while (::read(report.read.get(), &error, sizeof error) < 0 && errno == EINTR) {
  }
  return error;
}

}  // namespace

pid_t fork_process(bool is_sibling) {
  return is_sibling ? static_cast<pid_t>(::syscall(SYS_clone, CLONE_PARENT | SIGCHLD, 0, 0, 0, 0)) : ::fork();
}

Result<pid_t> spawn(const SpawnOptions& options) {
  const std::vector<char*> argv = pointers(options.command);
  const std::vector<char*> envp = options.environment ? pointers(*options.environment) : std::vector<char*>();
  Result<Pipe> report = options.wait_for_exec ? make_pipe() : Result<Pipe>(Pipe());
  if (!report.ok()) return report.error();

  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, &before);  // until the child has dropped our handlers
  const pid_t pid = fork_process(options.is_sibling);
  if (pid == 0)
    become(options, argv.data(), options.environment ? envp.data() : environ, before, report->write.get());
  const int not_forked = errno;
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (pid < 0)
    return Error{ErrorCode::kResourceExhausted, fmt::format("cannot start {}: {}. Raise `ulimit -u`",
                                                            options.name, std::strerror(not_forked))};

  const int error = options.wait_for_exec ? reported_error(std::move(*report)) : 0;
  if (error == 0) return pid;
  while (::waitpid(pid, nullptr, 0) < 0 && errno == EINTR) {
  }
  return Error{ErrorCode::kInternal, fmt::format("cannot start {}: {}", options.name, std::strerror(error))};
}

std::optional<std::string> search_path(std::string_view name, std::string_view more_folders) {
  const char* path = std::getenv("PATH");
  const std::string folders = fmt::format("{}:{}", path != nullptr ? path : "", more_folders);
  for (std::size_t begin = 0; begin < folders.size();) {
    const std::size_t end = std::min(folders.find(':', begin), folders.size());
    std::string candidate = fmt::format("{}/{}", folders.substr(begin, end - begin), name);
    if (end > begin && ::access(candidate.c_str(), X_OK) == 0) return candidate;
    begin = end + 1;
  }
  return std::nullopt;
}

}  // namespace ordeal::os
