#include "node/supervisor/supervise.h"

#include "node/supervisor/children.h"
#include "node/supervisor/file_calls.h"
#include "node/supervisor/pid_note.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace ordeal::supervisor {
namespace {

// After SIGTERM the replica has so long to stop by itself.
constexpr time_t kStopSeconds = 10;

class Supervisor {
 public:
  explicit Supervisor(const Supervision& supervision) : supervision_(supervision) {
    note_.supervisor = getpid();
    note_.incarnation = read_incarnation(supervision.pid_file);
  }

  int run() {
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    sigemptyset(&signals_);
    for (const int signal : {SIGCHLD, SIGUSR1, SIGTERM, SIGINT}) sigaddset(&signals_, signal);
    if (supervision_.follow_files) sigaddset(&signals_, SIGIO);
    if (supervision_.platform_signal != 0) sigaddset(&signals_, supervision_.platform_signal);
    sigprocmask(SIG_BLOCK, &signals_, &signals_before_);
    unlink(stopping_file(supervision_.pid_file).c_str());  // Ignored: there is one only after a restart.
    start();
    while (!failed_) {
      const bool looks_again = supervision_.follow_files && supervision_.follow_files(false);
      const int signal = next_signal(looks_again);
      if (stale_) write_note();
      if (signal == SIGCHLD) reap();
      if (signal == SIGUSR1) {
        reap();  // SIGUSR1 is delivered before SIGCHLD when both wait
        start();
      }
      if (signal == SIGTERM || signal == SIGINT) return stop();
    }
    stop();
    return 255;
  }

 private:
  /// 0: it is time to write the note again, or to follow the files.
  int next_signal(bool looks_again) {
    const timespec again = looks_again ? timespec{0, 100'000'000} : timespec{1, 0};
    siginfo_t sender{};
    const int signal =
        std::max(0, sigtimedwait(&signals_, &sender, stale_ || looks_again ? &again : nullptr));
    // It may be SIGUSR1, which the agent sends too. Only the platform is outside of our process namespace.
    return signal != 0 && signal == supervision_.platform_signal && sender.si_pid == 0 ? SIGTERM : signal;
  }

  void start() {
    if (note_.replica != 0) return;
    const pid_t parent = getpid();
    const pid_t child = fork();
    if (child < 0) {
      supervision_.log(std::string("cannot start the replica: ") + std::strerror(errno));
      return;
    }
    if (child == 0) become_replica(parent);
    note_.replica = child;
    ++note_.incarnation;
    write_note();
    supervision_.log("replica " + std::to_string(child) + " started, incarnation " +
                     std::to_string(note_.incarnation));
  }

  [[noreturn]] void become_replica(pid_t parent) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    // The supervisor may have died before that line.
    if (getppid() != parent) _exit(1);
    sigprocmask(SIG_SETMASK, &signals_before_, nullptr);
    submit_file_calls(supervision_.pid_file);
    supervision_.become_replica();
    _exit(127);
  }

  void reap() {
    int status = 0;
    pid_t ended = 0;
    while ((ended = waitpid(-1, &status, WNOHANG)) > 0) {
      if (ended == note_.replica) note_end(status);  // else an orphan of one that was killed
    }
  }

  void note_end(int status) {
    // What it had started is now ours, and must be gone before anybody believes that the node is down.
    end_children();
    if (supervision_.follow_files) supervision_.follow_files(true);
    const ProgramEnd end{
        .signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0,
        .exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 0,
        .finished = status == 0 && !supervision_.exits_when_asked,
        .with_container = supervision_.platform_signal != 0 &&
                          (stops_ || access(stopping_file(supervision_.pid_file).c_str(), F_OK) == 0)};
    if (is_first_ && (end.exit_code != 0 || is_crash_signal(end.signal)) &&
        ask_for_io_uring(supervision_.pid_file)) {
      supervision_.log("the replica did not start without io_uring, and is started again with it");
      note_.replica = 0;
      --note_.incarnation;
      return start();
    }
    is_first_ = false;
    supervision_.log("replica " + std::to_string(note_.replica) + " ended with " + end.how() +
                     print_end_record(end));
    note_.replica = 0;
    if (end.signal == SIGKILL) {
      note_.killed = note_.incarnation;
    } else {
      note_.ended = note_.incarnation;
      note_.how = end.how();
    }
    write_note();
  }

  int stop() {
    stops_ = true;
    is_first_ = false;
    if (note_.replica != 0) {
      kill(static_cast<pid_t>(note_.replica), SIGTERM);
      // A paused replica takes no SIGTERM.
      kill(static_cast<pid_t>(note_.replica), SIGCONT);
      wait_for_end();
    }
    return 0;
  }

  void wait_for_end() {
    sigset_t child;
    sigemptyset(&child);
    sigaddset(&child, SIGCHLD);
    const timespec limit{kStopSeconds, 0};
    reap();
    while (note_.replica != 0) {
      if (sigtimedwait(&child, nullptr, supervision_.platform_signal != 0 ? nullptr : &limit) < 0 &&
          errno == EAGAIN) {
        supervision_.log("replica " + std::to_string(note_.replica) +
                         " did not stop in time and is being killed");
        kill(static_cast<pid_t>(note_.replica), SIGKILL);
      }
      reap();
    }
  }

  void write_note() {
    const std::string problem = write_pid_note(supervision_.pid_file, note_);
    if (problem.empty()) {
      noted_ = true;
      stale_ = false;
    } else if (!noted_) {
      supervision_.log(problem);
      failed_ = true;
    } else {
      // A full disk must not end what brings the replica back when there is space again.
      if (!stale_) supervision_.log(problem + "; trying again every second");
      stale_ = true;
    }
  }

  const Supervision& supervision_;
  PidNote note_;
  sigset_t signals_{};
  sigset_t signals_before_{};
  bool noted_ = false;  ///< the file could be written once
  bool stale_ = false;  ///< it does not hold the note
  bool failed_ = false;
  bool stops_ = false;
  bool is_first_ = true;  ///< no replica has ended or was asked to
};

}  // namespace

int supervise(const Supervision& supervision) {
  return Supervisor(supervision).run();
}

}  // namespace ordeal::supervisor
