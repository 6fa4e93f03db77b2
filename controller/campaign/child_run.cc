#include "controller/campaign/child_run.h"

#include "controller/campaign/child_channel.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/metric_sampler.h"
#include "controller/campaign/private_run.h"
#include "controller/campaign/real_run.h"
#include "controller/campaign/recorder.h"
#include "controller/campaign/stored_run.h"
#include "os/clocks.h"
#include "os/end_signals.h"
#include "os/process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <exception>
#include <map>

namespace ordeal::campaign {
namespace {

constexpr int kReplayEveryMs = 20;

volatile pid_t current_run = 0;

void pass_on(int signal) {
  set_interrupted();
  if (current_run > 0) ::kill(current_run, signal);
}

/// The signal handlers of a parent, for as long as this lives.
class ParentSignals {
 public:
  ParentSignals() {
    for (const int signal : os::end_signals()) handle(signal, pass_on);
    handle(SIGPIPE, SIG_IGN);  // An observer that prints to a closed pipe must not kill the run.
    handle(SIGCHLD, SIG_DFL);  // If it is ignored, no child can be waited for.
  }
  ParentSignals(const ParentSignals&) = delete;
  ParentSignals& operator=(const ParentSignals&) = delete;
  ~ParentSignals() {
    for (const auto& [signal, action] : before_) ::sigaction(signal, &action, nullptr);
  }

  void reset_in_child() const {
    for (const int signal : os::end_signals()) std::signal(signal, SIG_DFL);
    ::sigaction(SIGPIPE, &before_.at(SIGPIPE), nullptr);
  }

 private:
  void handle(int signal, void (*handler)(int)) {
    struct sigaction action = {};
    action.sa_handler = handler;
    action.sa_flags = SA_RESTART;
    ::sigaction(signal, &action, &before_[signal]);
  }

  std::map<int, struct sigaction> before_;
};

/// Otherwise the channel would get the number of a closed stream, and an observer would print into it.
void fill_closed_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) < 0) ::open("/dev/null", O_RDWR);  // It takes the lowest free number.
  }
}

/// An exception must not unwind into the child's copy of the caller's stack.
Result<RunResult> run_without_throwing(const CampaignOptions& options, Observer& observer,
                                       const MetricSampler* sampler) {
  try {
    return run_here(options, observer, sampler);
  } catch (const std::exception& error) {
    return Error{ErrorCode::kInternal, fmt::format("internal error: {}", error.what())};
  }
}

/// Negative: fork failed, and errno says why.
pid_t start_child(const CampaignOptions& options, ChildChannel& channel, const ParentSignals& signals,
                  const MetricSampler* sampler) {
  // Held back until there is somebody to pass them on to.
  sigset_t ends;
  sigset_t before;
  ::sigemptyset(&ends);
  for (const int signal : os::end_signals()) ::sigaddset(&ends, signal);
  ::sigprocmask(SIG_BLOCK, &ends, &before);
  std::fflush(nullptr);  // or the child would print what is buffered once more
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child == 0) {
    ::setpgid(0, 0);  // A terminal's signals come through the parent alone, once.
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(1);  // it had died before that line
    signals.reset_in_child();
    ::sigprocmask(SIG_SETMASK, &before, nullptr);
    be_child(options, channel, sampler);
  }
  current_run = child;
  // It may have come after the caller last looked.
  if (child > 0 && take_unheard_signal()) ::kill(child, SIGTERM);
  ::sigprocmask(SIG_SETMASK, &before, nullptr);
  return child;
}

/// Returns waitpid's status.
int follow_child(pid_t child, ChildChannel& channel, Observer& observer, MetricSampler* sampler) {
  int status = 0;
  try {
    while (::waitpid(child, &status, WNOHANG) == 0) {
      channel.replay(observer);
      if (sampler != nullptr) {
        sampler->run_due(os::monotonic_now() + milliseconds(kReplayEveryMs));
      } else {
        ::poll(nullptr, 0, kReplayEveryMs);
      }
    }
  } catch (...) {
    // The observer failed, as it does when its terminal has gone. The run still heals and gets its verdict.
    ::kill(child, SIGTERM);
    os::wait_for_child(child);
    current_run = 0;
    throw;
  }
  current_run = 0;
  channel.replay(observer);
  return status;
}

Error lost_run(int status) {
  const std::string how = WIFSIGNALED(status) ? fmt::format("signal {}", WTERMSIG(status))
                                              : fmt::format("exit code {}", WEXITSTATUS(status));
  return {ErrorCode::kInternal, fmt::format("the run ended with {} before it had a verdict", how)};
}

}  // namespace

void be_child(const CampaignOptions& options, ChildChannel& channel, const MetricSampler* sampler) {
  const Result<int> code = options.place->enter([&] {
    channel.finished(run_without_throwing(options, channel, sampler));
    return 0;
  });
  if (!code.ok()) channel.finished(code.error());
  std::fflush(nullptr);
  ::_exit(code.ok() ? *code : 0);
}

Result<RunResult> complete_from_store(RunResult result, std::uint64_t events) {
  Result<report::RunInfo> info = read_run_info(result.directory);
  if (!info.ok()) return info.error();
  Result<report::VerdictRecord> verdict = read_verdict(result.directory);
  if (!verdict.ok()) return verdict.error();
  Result<HistoryTable> history = read_recorded_history(result.directory, events);
  if (!history.ok()) return history.error();
  result.info = *std::move(info);
  result.verdict = *std::move(verdict);
  result.history = *std::move(history);
  return result;
}

Result<RunResult> run_in_child(const CampaignOptions& options, Observer& observer) {
  fill_closed_streams();
  const auto sampler = MetricSampler::make(options.plan.expect_limits, observer);
  if (!sampler.ok()) return sampler.error();
  std::optional<ParentSignals> signals(std::in_place);
  ChildChannel channel;
  const pid_t child = channel.open() ? start_child(options, channel, *signals, sampler->get()) : -1;
  if (child < 0)
    return Error{ErrorCode::kInternal, fmt::format("cannot start a process: {}", std::strerror(errno))};
  WorkFolderGuard guard(observer, *options.system);
  const int status = follow_child(child, channel, guard, sampler->get());
  signals.reset();  // Reading a long history back takes time, and a second Ctrl-C may end that.
  const std::optional<Result<RunResult>>& outcome = channel.outcome();
  if (!outcome) return lost_run(status);
  if (!outcome->ok()) return outcome->error();
  return complete_from_store(**outcome, channel.events());
}

}  // namespace ordeal::campaign
