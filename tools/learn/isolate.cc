#include "tools/learn/isolate.h"

#include "os/end_signals.h"
#include "os/files.h"
#include "os/pipe.h"
#include "os/process.h"
#include "tools/ticks/work_clock.h"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fstream>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;
using Job = std::function<std::string(const fs::path&)>;

/// Exit codes of the keeper, which is the process between the caller and the job.
constexpr int kJobDone = 0;
constexpr int kJobCrashed = 1;
constexpr int kJobLate = 2;
constexpr int kJobNotStarted = 3;

/// Empty if none can be made.
fs::path make_temporary_folder() {
  std::error_code error;
  std::string name = fs::temp_directory_path(error) / "ordeal-learn-XXXXXX";
  return error || ::mkdtemp(name.data()) == nullptr ? fs::path() : fs::absolute(name);
}

Error no_room_to_work() {
  return {ErrorCode::kResourceExhausted, "Could not create a process or a temporary folder. Check TMPDIR."};
}

/// False if this process has no child that it may kill.
bool kill_own_children() {
  bool any = false;
  for (const ticks::ProcessState& process : ticks::list_processes()) {
    if (process.parent == ::getpid() && ::kill(process.pid, SIGKILL) == 0) any = true;
  }
  return any;
}

/// The keeper is a subreaper, so the children of each process that it kills become its own.
void end_descendants() {
  for (;;) {
    const pid_t reaped = ::waitpid(-1, nullptr, WNOHANG);
    if (reaped > 0) continue;
    if (reaped < 0 || !kill_own_children()) return;
    ::waitpid(-1, nullptr, 0);
  }
}

[[noreturn]] void be_job(const Job& job, const fs::path& scratch, int out) {
  // When memory runs out, the kernel should end the student's work and not the grader. Ignored: a refusal.
  std::ofstream("/proc/self/oom_score_adj") << 1000;
  try {
    const std::string text = job(scratch);
    const bool sent = text.size() <= kIsolatedBytesMax &&
                      ::write(out, text.data(), text.size()) == static_cast<ssize_t>(text.size());
    ::_exit(sent ? kJobDone : kJobCrashed);
  } catch (...) {
    ::_exit(kJobCrashed);  // An exception must not unwind into the caller's code in this process.
  }
}

int await_job(pid_t job, const sigset_t& signals, Duration limit) {
  ticks::WorkClock clock(::getpid());
  for (;;) {
    if (int status = 0; ::waitpid(job, &status, WNOHANG) == job) return status == 0 ? kJobDone : kJobCrashed;
    if (clock.elapsed() >= limit) return kJobLate;
    const timespec wait{0, ticks::WorkClock::kPeriod.ns()};
    const int signal = ::sigtimedwait(&signals, nullptr, &wait);
    if (signal > 0 && signal != SIGCHLD) return kJobCrashed;
  }
}

/// Also cleans up when the caller is interrupted or killed.
int be_keeper(const Job& job, Duration limit, int out) {
  sigset_t signals;
  sigset_t before;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGCHLD);
  for (const int signal : os::end_signals()) ::sigaddset(&signals, signal);
  ::sigprocmask(SIG_BLOCK, &signals, &before);
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const fs::path scratch = make_temporary_folder();
  if (scratch.empty()) return kJobNotStarted;
  const pid_t pid = ::fork();
  if (pid == 0) {
    ::sigprocmask(SIG_SETMASK, &before, nullptr);
    be_job(job, scratch, out);
  }
  const int code = pid < 0 ? kJobNotStarted : await_job(pid, signals, limit);
  end_descendants();
  std::error_code error;
  fs::remove_all(scratch, error);  // Ignored: leftovers in the temporary folder do not change the result.
  return code;
}

struct Worker {
  std::size_t number = 0;
  pid_t pid = -1;
  os::Fd output;
};

Result<Worker> start_worker(const std::function<std::string(std::size_t)>& job, std::size_t number) {
  Result<os::Pipe> pipe = os::make_pipe();
  if (!pipe.ok()) return pipe.error();
  std::fflush(nullptr);
  const pid_t pid = ::fork();
  if (pid < 0) return no_room_to_work();
  if (pid > 0) return Worker{number, pid, std::move(pipe->read)};
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  try {
    ::_exit(os::write_all(pipe->write.get(), job(number)) == 0 ? kJobDone : kJobCrashed);
  } catch (...) {
    ::_exit(kJobCrashed);  // As in be_job.
  }
}

}  // namespace

Result<std::string> run_isolated(const Job& job, Duration limit) {
  Result<os::Pipe> pipe = os::make_pipe();
  if (!pipe.ok()) return pipe.error();
  std::fflush(nullptr);  // Otherwise a child could print the caller's buffered output again.
  const pid_t keeper = ::fork();
  if (keeper == 0) ::_exit(be_keeper(job, limit, pipe->write.get()));
  pipe->write.close();
  const int status = keeper < 0 ? 0 : os::wait_for_child(keeper);
  const int code = keeper < 0 ? kJobNotStarted : WIFEXITED(status) ? WEXITSTATUS(status) : kJobCrashed;
  if (code == kJobDone) return os::read_to_end(pipe->read.get());
  if (code == kJobLate) return Error{ErrorCode::kUnavailable, "The time limit passed."};
  if (code == kJobCrashed) return Error{ErrorCode::kIndeterminate, "The process crashed or was killed."};
  return no_room_to_work();
}

Status run_side_by_side(std::size_t count, std::size_t jobs,
                        const std::function<std::string(std::size_t)>& job,
                        const std::function<void(std::size_t, const std::string&)>& done) {
  std::vector<Worker> workers;
  Status status;
  for (std::size_t next = 0; (next < count && status.ok()) || !workers.empty();) {
    if (next < count && status.ok() && workers.size() < jobs) {
      Result<Worker> worker = start_worker(job, next++);
      if (!worker.ok()) status = worker.error();
      if (worker.ok()) workers.push_back(*std::move(worker));
      continue;
    }
    std::vector<pollfd> pipes;
    pipes.reserve(workers.size());
    for (const Worker& worker : workers) pipes.push_back({worker.output.get(), POLLIN, 0});
    if (::poll(pipes.data(), pipes.size(), -1) <= 0) continue;
    const auto ready = workers.begin() + (std::ranges::find_if(pipes, &pollfd::revents) - pipes.begin());
    const std::string text = os::read_to_end(ready->output.get());
    if (os::wait_for_child(ready->pid) == 0) {
      done(ready->number, text);
    } else {
      status = Error{ErrorCode::kInternal, "A process of Ordeal crashed or was killed. Try fewer --jobs."};
    }
    workers.erase(ready);
  }
  return status;
}

ScratchFolders::~ScratchFolders() {
  lifeline_.close();
  if (cleanup_ > 0) (void)os::wait_for_child(cleanup_);
}

Result<fs::path> ScratchFolders::make() {
  std::error_code error;
  if (cleanup_ < 0) {
    Result<os::Pipe> pipe = os::make_pipe();
    if (!pipe.ok()) return pipe.error();
    root_ = make_temporary_folder();
    if (root_.empty()) return no_room_to_work();
    cleanup_ = ::fork();
    if (cleanup_ == 0) {
      ::setsid();  // Ctrl-C must not reach it.
      pipe->write.close();
      (void)os::read_to_end(pipe->read.get());
    }
    if (cleanup_ <= 0) fs::remove_all(root_, error);  // Ignored: leftovers do not change a grade.
    if (cleanup_ == 0) ::_exit(0);
    if (cleanup_ < 0) return no_room_to_work();
    lifeline_ = std::move(pipe->write);
  }
  fs::path folder = root_ / std::to_string(++made_);
  if (!fs::create_directory(folder, error)) return no_room_to_work();
  return folder;
}

}  // namespace ordeal::learn
