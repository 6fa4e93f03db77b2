#include "nemesis/agent/replica.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>

namespace ordeal::agent {
namespace {

constexpr Duration kDeathLimit = seconds(3);
constexpr Duration kTermLimit = seconds(4);
constexpr Duration kStopLimit = seconds(2);
constexpr Duration kStartLimit = seconds(8);
constexpr Duration kStartAgain = milliseconds(250);

Error not_now(std::string why) {
  return {ErrorCode::kUnavailable, std::move(why)};
}

}  // namespace

Result<PidFile> Replica::read_pid_file() const {
  const auto text = read_small_file(pid_file_);
  if (!text) return not_now(fmt::format("no supervised node was found: {}", text.error().message));
  const auto file = parse_pid_file(*text);
  if (!file) return not_now(fmt::format("the pid file {} is invalid: {}", pid_file_, file.error().message));
  return *file;
}

Result<ProcessRef> Replica::find_supervisor() const {
  const auto file = read_pid_file();
  if (!file) return file.error();
  const auto stat = read_stat(file->supervisor);
  if (!stat || !stat->alive())
    return not_now(fmt::format("the supervisor, process {}, is gone", file->supervisor));
  return ProcessRef{stat->pid, stat->start_ticks};
}

Result<ProcessRef> Replica::find_replica() const {
  if (is_alive(target_)) return target_;
  const auto file = read_pid_file();
  if (!file) return file.error();
  if (file->replica == 0) return not_now("the replica is not running");
  const auto stat = read_stat(file->replica);
  if (!stat || !stat->alive()) return not_now(fmt::format("the replica, process {}, is gone", file->replica));
  if (stat->parent != file->supervisor)
    return not_now(
        fmt::format("process {} is not the supervisor's child: the pid file is stale", file->replica));
  return ProcessRef{stat->pid, stat->start_ticks};
}

Status Replica::kill(const ProcessRef& replica) const {
  if (Status killed = kill_family(replica); !killed) return killed;
  // The supervisor notes the death only when the kernel knows of no other child.
  const auto noticed = [&] {
    const auto file = read_pid_file();
    return file.ok() && file->replica != replica.pid;
  };
  if (!wait_until(noticed, kDeathLimit))
    return Error{ErrorCode::kInternal, "the supervisor did not notice the death of the replica"};
  return {};
}

void Replica::ask_to_end(const ProcessRef& replica, Duration grace) const {
  // Ignored: one that cannot be asked is killed next, and then it is said why not.
  if (send_signal(replica, SIGTERM))
    static_cast<void>(wait_until([&] { return !is_alive(replica); }, std::min(grace, kTermLimit)));
}

Status Replica::stop(const ProcessRef& replica) const {
  return stop_family(replica, kStopLimit);
}

Status Replica::resume(const ProcessRef& replica) const {
  if (Status sent = resume_family(replica); !sent) return sent;
  const auto runs = [&] {
    return std::ranges::none_of(family_of(replica), [](const ProcessRef& process) {
      return std::ranges::count(thread_states(process.pid), 'T') > 0;
    });
  };
  if (wait_until(runs, kStopLimit)) return {};
  return Error{ErrorCode::kInternal, fmt::format("process {} is still stopped after SIGCONT", replica.pid)};
}

Status Replica::start() const {
  const MonotonicTime end = os::monotonic_now() + kStartLimit;
  const auto before = read_pid_file();
  // One that ended at once was started too. Starting it again and again would hide why it ended.
  const auto started = [&] {
    const auto file = read_pid_file();
    return find_replica().ok() || (before && file && file->incarnation > before->incarnation);
  };
  while (os::monotonic_now() < end) {
    if (started()) return {};
    const auto supervisor = find_supervisor();
    if (!supervisor) return supervisor.error();
    // Sent again because a supervisor that has not yet noticed the death takes it for "runs already".
    if (Status sent = send_signal(*supervisor, SIGUSR1); !sent) return sent;
    if (wait_until(started, kStartAgain)) return {};
  }
  return Error{ErrorCode::kInternal, fmt::format("the supervisor did not start the replica within {}: {}",
                                                 to_text(kStartLimit), find_replica().error().message)};
}

bool Replica::has_broken() const {
  const auto file = read_pid_file();
  return file && file->has_exited();
}

Result<ReplicaObservation> Replica::observe() const {
  const auto file = read_pid_file();
  if (!file && target_.pid == 0) return file.error();
  ReplicaObservation observed;
  observed.incarnation = file ? file->incarnation : target_.start_ticks;
  observed.exited = file && file->has_exited();
  const auto replica = find_replica();
  if (!replica) return observed;
  const auto stat = read_stat(replica->pid);
  if (!stat || !stat->alive() || stat->start_ticks != replica->start_ticks) return observed;
  observed.replica = stat->pid;
  observed.alive = true;
  observed.state = stat->state;
  observed.threads_stopped = family_stopped(*replica);
  observed.cpu_ns = cpu_time_ns(stat->pid).value_or(0);
  observed.start_ticks = stat->start_ticks;
  return observed;
}

}  // namespace ordeal::agent
