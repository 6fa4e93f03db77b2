#include "controller/campaign/child_run.h"

#include "controller/campaign/child_channel.h"
#include "controller/campaign/copy_runs.h"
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

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <exception>
#include <utility>

namespace ordeal::campaign {
namespace {

constexpr int kReplayEveryMs = 20;

/// The children that get the parent's signals. 0: the slot is free.
std::array<std::atomic<pid_t>, kCopiesMax> current_runs;

void replace_current_run(pid_t from, pid_t to) {
  auto* const slot = std::ranges::find_if(current_runs, [&](const auto& each) { return each == from; });
  ORDEAL_CHECK(slot != current_runs.end());
  *slot = to;
}

void pass_on(int signal) {
  set_interrupted();
  for (const pid_t child : current_runs) {
    if (child > 0) ::kill(child, signal);
  }
}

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
  if (child > 0) replace_current_run(0, child);
  // It may have come after the caller last looked.
  if (child > 0 && take_unheard_signal()) ::kill(child, SIGTERM);
  ::sigprocmask(SIG_SETMASK, &before, nullptr);
  return child;
}

Error lost_run(int status) {
  const std::string how = WIFSIGNALED(status) ? fmt::format("signal {}", WTERMSIG(status))
                                              : fmt::format("exit code {}", WEXITSTATUS(status));
  return {ErrorCode::kInternal, fmt::format("the run ended with {} before it had a verdict", how)};
}

}  // namespace

ParentSignals::ParentSignals() {
  fill_closed_streams();
  for (const int signal : os::end_signals()) handle(signal, pass_on);
  handle(SIGPIPE, SIG_IGN);  // An observer that prints to a closed pipe must not kill the run.
  handle(SIGCHLD, SIG_DFL);  // If it is ignored, no child can be waited for.
}

ParentSignals::~ParentSignals() {
  for (const auto& [signal, action] : before_) ::sigaction(signal, &action, nullptr);
}

void ParentSignals::reset_in_child() const {
  for (const int signal : os::end_signals()) std::signal(signal, SIG_DFL);
  ::sigaction(SIGPIPE, &before_.at(SIGPIPE), nullptr);
  // The child may become the parent of a control, and must not pass its signals on to its siblings.
  for (std::atomic<pid_t>& sibling : current_runs) sibling = 0;
}

void ParentSignals::handle(int signal, void (*handler)(int)) {
  struct sigaction action = {};
  action.sa_handler = handler;
  action.sa_flags = SA_RESTART;
  ::sigaction(signal, &action, &before_[signal]);
}

Error cannot_start_process() {
  return {ErrorCode::kInternal, fmt::format("cannot start a process: {}", std::strerror(errno))};
}

ChildRun::~ChildRun() {
  if (child_ < 0) return;
  stop();
  os::wait_for_child(child_);
  replace_current_run(child_, 0);
}

Status ChildRun::start(const CampaignOptions& options, const ParentSignals& signals,
                       const MetricSampler* sampler) {
  child_ = channel_.open() ? start_child(options, channel_, signals, sampler) : -1;
  return child_ < 0 ? cannot_start_process() : Status();
}

bool ChildRun::follow() {
  if (child_ > 0 && ::waitpid(child_, &status_, WNOHANG) != 0)
    replace_current_run(std::exchange(child_, -1), 0);
  channel_.replay(guard_);
  return child_ > 0;
}

void ChildRun::stop() const {
  if (child_ > 0) ::kill(child_, SIGTERM);
}

Result<RunResult> ChildRun::outcome() const {
  return channel_.outcome().value_or(lost_run(status_));
}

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
  std::optional<ParentSignals> signals(std::in_place);
  const auto sampler = MetricSampler::make(options.plan.expect_limits, observer);
  if (!sampler.ok()) return sampler.error();
  ChildRun child(observer, *options.system);
  if (Status started = child.start(options, *signals, sampler->get()); !started.ok()) return started.error();
  while (child.follow()) {
    if (*sampler != nullptr) {
      (*sampler)->run_due(os::monotonic_now() + milliseconds(kReplayEveryMs));
    } else {
      ::poll(nullptr, 0, kReplayEveryMs);
    }
  }
  signals.reset();  // Reading a long history back takes time, and a second Ctrl-C may end that.
  Result<RunResult> outcome = child.outcome();
  return outcome.ok() ? complete_from_store(*std::move(outcome), child.events()) : outcome;
}

}  // namespace ordeal::campaign
