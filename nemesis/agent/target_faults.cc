#include "nemesis/agent/target_faults.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/wait.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <sstream>

namespace ordeal::agent {
namespace {

constexpr Duration kTargetDeathLimit = seconds(3);

}  // namespace

Result<ProcessRef> find_target(pid_t pid) {
  const auto stat = read_stat(pid);
  if (!stat || !stat->alive()) return invalid_argument(fmt::format("--target-pid {}: no such process", pid));
  const ProcessRef target{pid, stat->start_ticks};
  for (const ProcessRef& process : family_of(target)) {
    if (process.pid == getpid())
      return invalid_argument(
          fmt::format("--target-pid {} is the agent or one of its ancestors. Run the agent in the process "
                      "namespace of the target's container",
                      pid));
  }
  return target;
}

std::vector<FaultKind> TargetFaults::kinds() const {
  Status possible;
  if (target_.pid == 0)
    possible = Error{ErrorCode::kUnsupported, "the agent was started without --pid-file and --target-pid"};
  std::vector<FaultKind> all = {{"kill", {}, possible}, {"pause", {}, possible}};
  all.append_range(TargetTracer::kinds(possible));
  return all;
}

boost::json::object TargetFaults::read(std::string_view kind, JsonObject& body) const {
  return TargetTracer::has_kind(kind) ? TargetTracer::read(kind, body) : boost::json::object();
}

Status TargetFaults::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  wanted_ = faults;
  const ReplicaTarget wanted = replica_target(faults);
  std::vector<WantedFault> traced = faults;
  std::erase_if(traced, [](const WantedFault& fault) { return !TargetTracer::has_kind(fault.body.kind); });
  if (wanted != ReplicaTarget::kRunning) {
    const Status suspended = tracer_.set(traced, /*is_suspended=*/true);
    return suspended ? hold(wanted, guard) : suspended;
  }
  holder_.release();
  in_force_ = wanted;
  // The tracer's faults expire by themselves, so the note names no holder.
  if (Status guarded = guard(traced.empty() ? UndoNote() : UndoNote{"0 0", last_deadline(traced)}); !guarded)
    return guarded;
  return tracer_.set(traced, /*is_suspended=*/false);
}

Status TargetFaults::hold(ReplicaTarget wanted, const Guard& guard) {
  if (in_force_ == ReplicaTarget::kDead) return {};
  const auto holder = holder_.start();
  if (!holder) return holder.error();
  const UndoNote note{fmt::format("{} {}", holder->pid, holder->start_ticks), last_deadline(wanted_)};
  if (Status guarded = guard(note); !guarded) return guarded;
  if (in_force_ == wanted) return {};
  if (Status held = holder_.hold(target_, wanted == ReplicaTarget::kDead); !held) return held;
  in_force_ = wanted;
  if (wanted == ReplicaTarget::kStopped) return {};
  holder_.release();
  if (wait_until([this] { return !is_alive(target_); }, kTargetDeathLimit)) return guard({});
  return Error{ErrorCode::kInternal, fmt::format("process {} is still alive after SIGKILL", target_.pid)};
}

Result<std::map<std::string, FaultSeen>> TargetFaults::observe() {
  std::map<std::string, FaultSeen> seen;
  if (wanted_.empty()) return seen;
  const bool alive = is_alive(target_);
  Status in_force;
  if (in_force_ == ReplicaTarget::kDead ? alive : !family_stopped(target_))
    in_force = Error{ErrorCode::kInternal, alive ? "the target is running" : "the target is gone"};
  for (const WantedFault& fault : wanted_)
    seen[fault.id] = TargetTracer::has_kind(fault.body.kind) ? tracer_.look(fault) : FaultSeen{in_force, {}};
  return seen;
}

Status TargetFaults::undo(std::string_view what) const {
  ProcessRef holder;
  std::istringstream(std::string(what)) >> holder.pid >> holder.start_ticks;
  if (Status killed = signal_if_there(holder, SIGKILL); !killed) return killed;
  // Ignored: what is left tells the true time, and a tracer that still lives removes it by itself.
  static_cast<void>(TargetTracer(target_, record_).restore_clocks().ok());
  return {};
}

}  // namespace ordeal::agent
