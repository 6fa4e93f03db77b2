#include "nemesis/agent/replica_faults.h"

#include "nemesis/agent/family.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <signal.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <utility>

namespace ordeal::agent {
namespace {

constexpr std::string_view kKill = "kill";
constexpr std::string_view kPower = "power";
constexpr std::string_view kPause = "pause";
constexpr std::string_view kCpu = "cpu";
constexpr const char* kShare = "share_ppm";
constexpr const char* kClean = "clean";
constexpr const char* kDropsFailedSyncs = "drops_failed_syncs";
constexpr const char* kShape = "shape";
constexpr const char* kSeed = "seed";
constexpr const char* kGrace = "grace_ms";
constexpr std::int64_t kGraceMsUsual = 4000;
constexpr std::int64_t kGraceMsMax = 3'600'000;

bool is_kill(const WantedFault& fault) {
  return fault.body.kind == kKill || fault.body.kind == kPower;
}

bool is_pause(const WantedFault& fault) {
  return fault.body.kind == kPause;
}

bool is_power(const WantedFault& fault) {
  return fault.body.kind == kPower;
}

/// Of the first power loss among them. Requires: there is one.
PowerShape power_shape(const std::vector<WantedFault>& faults) {
  const boost::json::value* shape = std::ranges::find_if(faults, is_power)->body.members.if_contains(kShape);
  return shape == nullptr ? PowerShape::kPlain
                          : find_power_shape(shape->get_string()).value_or(PowerShape::kPlain);
}

boost::json::object read_power(JsonObject& body) {
  if (!body.has(kShape)) return {};
  const std::string shape = body.text(kShape);
  if (!find_power_shape(shape)) body.refuse("shape must be torn or strict");
  return {{kShape, shape}, {kSeed, body.integer_or(kSeed, 0, INT64_MAX, 0)}};
}

/// How long the replica may take to end. Zero: a fault wants it to die at once, or none wants it dead.
Duration least_grace(const std::vector<WantedFault>& faults) {
  std::optional<std::int64_t> least;
  for (const WantedFault& fault : faults) {
    if (!is_kill(fault)) continue;
    const std::int64_t grace = fault.number_or(kGrace, 0);
    least = std::min(least.value_or(grace), grace);
  }
  return milliseconds(least.value_or(0));
}

ProcessRef read_process(JsonObject& object, const std::string& name) {
  return {static_cast<pid_t>(object.integer(name + "_pid", 0, INT32_MAX)),
          static_cast<std::uint64_t>(object.integer(name + "_start_ticks", 0, INT64_MAX))};
}

Error not_seen(std::string why) {
  return {ErrorCode::kInternal, std::move(why)};
}

Status check_seen(bool kill, const ReplicaObservation& replica, ReplicaTarget in_force) {
  if (kill) {
    if (!replica.alive) return {};
    return not_seen(fmt::format("the replica is running again, as process {}", replica.replica));
  }
  if (replica.threads_stopped || in_force == ReplicaTarget::kDead) return {};
  return not_seen(replica.alive ? "the replica is not stopped" : "the replica is gone");
}

}  // namespace

ReplicaTarget replica_target(const std::vector<WantedFault>& faults) {
  if (std::any_of(faults.begin(), faults.end(), is_kill)) return ReplicaTarget::kDead;
  return std::any_of(faults.begin(), faults.end(), is_pause) ? ReplicaTarget::kStopped
                                                             : ReplicaTarget::kRunning;
}

std::uint32_t least_share(const std::vector<WantedFault>& faults) {
  std::int64_t least = 0;
  for (const WantedFault& fault : faults) {
    if (fault.body.kind != kCpu) continue;
    const std::int64_t share = fault.number_or(kShare, 0);
    least = least == 0 ? share : std::min(least, share);
  }
  return static_cast<std::uint32_t>(least);
}

boost::json::object read_cpu(JsonObject& body) {
  return {{kShare, body.integer(kShare, 1000, 1'000'000)}};
}

FaultSeen throttling_seen(const Throttling& limited) {
  return {limited.periods > 0 ? Status() : Status(not_seen("the replica has not been throttled yet")),
          {{"periods", limited.periods},
           {"held", limited.held},
           {"used_percent", limited.used_permille / 10},
           {"used_permille", limited.used_permille}}};
}

std::vector<ReplicaAction> plan_actions(ReplicaTarget in_force, ReplicaTarget wanted) {
  std::vector<ReplicaAction> actions;
  if (in_force == wanted) return actions;
  if (in_force == ReplicaTarget::kDead) actions.push_back(ReplicaAction::kStart);
  if (wanted == ReplicaTarget::kRunning && in_force == ReplicaTarget::kStopped)
    actions.push_back(ReplicaAction::kContinue);
  if (wanted == ReplicaTarget::kStopped) actions.push_back(ReplicaAction::kStop);
  if (wanted == ReplicaTarget::kDead) actions.push_back(ReplicaAction::kKill);
  return actions;
}

std::string undo_text(const ReplicaUndo& undo) {
  return fmt::format(
      R"({{"paused_pid": {}, "paused_start_ticks": {}, "supervisor_pid": {}, "supervisor_start_ticks": {}{}}})",
      undo.paused.pid, undo.paused.start_ticks, undo.supervisor.pid, undo.supervisor.start_ticks,
      undo.silenced ? R"(, "silenced": true)" : "");
}

Result<ReplicaUndo> parse_undo(std::string_view text) {
  JsonObject object = JsonObject::parse(text);
  return object.finish(ReplicaUndo{read_process(object, "paused"), read_process(object, "supervisor"),
                                   object.flag("silenced")});
}

boost::json::object ReplicaFaults::read(std::string_view kind, JsonObject& body) const {
  if (kind == kKill) {
    const bool clean = body.flag(kClean);
    const std::int64_t grace = body.integer_or(kGrace, 1, kGraceMsMax, kGraceMsUsual);
    if (!clean) return {};
    boost::json::object members{{kClean, true}, {kGrace, grace}};
    if (body.flag(kDropsFailedSyncs)) members[kDropsFailedSyncs] = true;
    return members;
  }
  if (kind == kPower) return read_power(body);
  return kind == kCpu ? read_cpu(body) : boost::json::object();
}

Status ReplicaFaults::check(const WantedFault& fault, const std::vector<WantedFault>& others) const {
  if (is_kill(fault)) return {};
  const auto killer = std::find_if(others.begin(), others.end(), is_kill);
  if (killer == others.end()) return {};
  return Error{ErrorCode::kUnavailable,
               fmt::format("the replica was killed by fault {}. Remove that fault first", killer->id)};
}

Status ReplicaFaults::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  // The controller's first word comes after the system was set up. What an installer left unsynced is not the
  // system's fault.
  power_.begin();
  wanted_ = faults;
  if (!faults.empty()) deadline_ = last_deadline(faults);
  if (Status killed = finish_kill(); !killed) return killed;
  const ReplicaTarget target = replica_target(faults);
  const std::uint32_t share = target == ReplicaTarget::kRunning ? least_share(faults) : 0;
  if (share != share_) {
    limiter_.stop();
    if (share_ != 0) undo_.paused = {};
    share_ = 0;
  }
  const bool power_off = std::ranges::any_of(faults, is_power);
  if (undo_.silenced && !power_off) {
    silent_until_.reset();
    if (Status lifted = silence_.lift(); !lifted) return lifted;
    undo_.silenced = false;
  }
  for (const ReplicaAction action : plan_actions(in_force_, target)) {
    if (Status done = carry_out(action, guard); !done) return done;
  }
  // Also when another fault had killed the replica already.
  if (power_off) {
    if (Status off = keep_power_off(guard); !off) return off;
  }
  return share != 0 ? limit(share, guard) : tell(guard);
}

Status ReplicaFaults::hold_silence(const Guard& guard) {
  if (!silence_.possible() || silent_until_ == deadline_) return {};
  undo_.silenced = true;
  if (Status told = tell(guard); !told) return told;
  if (Status held = silence_.hold(deadline_); !held) return held;
  silent_until_ = deadline_;
  return {};
}

Status ReplicaFaults::keep_power_off(const Guard& guard) {
  if (Status held = hold_silence(guard); !held) return held;
  if (loss_) return {};
  silence_.forget_connections();
  const std::int64_t seed = std::ranges::find_if(wanted_, is_power)->number_or(kSeed, 0);
  auto loss = power_.strike(power_shape(wanted_), Rng(static_cast<std::uint64_t>(seed)));
  if (!loss) return loss.error();
  loss_ = *std::move(loss);
  (*loss_)["silent"] = undo_.silenced ? 1 : 0;
  return {};
}

/// The limiter stops the replica again and again: whoever is left when the agent dies lets it go on.
Status ReplicaFaults::limit(std::uint32_t share, const Guard& guard) {
  const auto replica = replica_.find_replica();
  // A replica that dies under the fault must not make every renewal fail.
  if (!replica) return share == share_ ? tell(guard) : replica.error();
  undo_.paused = *replica;
  if (Status told = tell(guard); !told) return told;
  if (share == share_) return {};
  limiter_.start(share);
  share_ = share;
  return {};
}

Status ReplicaFaults::carry_out(ReplicaAction action, const Guard& guard) {
  switch (action) {
    case ReplicaAction::kStop:
      return stop(guard);
    case ReplicaAction::kKill:
      return kill(guard);
    case ReplicaAction::kContinue:
      if (Status done = replica_.resume(undo_.paused); !done) return done;
      undo_.paused = {};
      break;
    case ReplicaAction::kStart:
      // A kill that failed may have left it stopped.
      if (Status done = replica_.resume(undo_.paused); !done) return done;
      undo_.paused = {};
      if (Status done = power_.restore(); !done) return done;
      loss_.reset();
      if (Status done = replica_.start(); !done) return done;
      undo_.supervisor = {};
      break;
  }
  in_force_ = ReplicaTarget::kRunning;
  return {};
}

Status ReplicaFaults::stop(const Guard& guard) {
  const auto replica = replica_.find_replica();
  if (!replica) return replica.error();
  undo_.paused = *replica;
  if (Status told = tell(guard); !told) {
    undo_.paused = {};
    return told;
  }
  // Even if not every thread stops in time, the signal was sent: it must be undone.
  in_force_ = ReplicaTarget::kStopped;
  return replica_.stop(*replica);
}

Status ReplicaFaults::kill(const Guard& guard) {
  const auto replica = replica_.find_replica();
  const auto supervisor = replica_.find_supervisor();
  const bool power_off = std::ranges::any_of(wanted_, is_power);
  // One that has exited by itself is as a kill leaves it, and the heal starts it.
  if (!replica && supervisor && replica_.has_broken() && !power_off && least_grace(wanted_) == Duration()) {
    undo_.supervisor = *supervisor;
    in_force_ = ReplicaTarget::kDead;
    return {};
  }
  if (!replica) return replica.error();
  if (!supervisor) return supervisor.error();
  if (power_off) {
    if (Status prepared = power_.prepare(power_shape(wanted_), replica_); !prepared) return prepared;
  }
  const ReplicaUndo before = std::exchange(undo_, {*replica, *supervisor, undo_.silenced});
  if (Status told = tell(guard); !told) {
    undo_ = before;
    return told;
  }
  // As above. Until it is dead, it may be stopped.
  in_force_ = ReplicaTarget::kDead;
  // Ignored when it fails: what does not stop is killed all the same.
  if (power_off) static_cast<void>(replica_.stop(*replica));
  power_.note_end();
  if (power_off) {
    if (Status held = hold_silence(guard); !held) return held;
  }
  ending_ = {*replica, os::monotonic_now()};
  if (const Duration grace = least_grace(wanted_); grace > Duration()) replica_.ask_to_end(*replica, grace);
  return finish_kill();
}

/// The agent must go on renewing its leases, so the rest of a long grace period passes between two calls.
Status ReplicaFaults::finish_kill() {
  if (!ending_) return {};
  const auto [replica, asked] = *ending_;
  obeyed_ = !is_alive(replica);
  if (!obeyed_ && os::monotonic_now() < asked + least_grace(wanted_)) return {};
  if (Status killed = replica_.kill(replica); !killed) return killed;
  if (std::ranges::any_of(wanted_, [](const WantedFault& fault) { return fault.has(kDropsFailedSyncs); })) {
    const Result<std::uint64_t> dropped = power_.drop_failed_syncs();
    if (!dropped) return dropped.error();
    dropped_bytes_ = *dropped;
  }
  ending_.reset();
  undo_.paused = {};
  return {};
}

Status ReplicaFaults::tell(const Guard& guard) const {
  return guard(undo_.empty() ? UndoNote() : UndoNote{undo_text(undo_), deadline_, true});
}

Result<std::map<std::string, FaultSeen>> ReplicaFaults::observe() {
  if (Status killed = finish_kill(); !killed) return killed.error();
  const auto replica = replica_.observe();
  std::map<std::string, FaultSeen> seen;
  for (const WantedFault& fault : wanted_) {
    if (fault.body.kind == kCpu) {
      seen[fault.id] = throttling_seen(limiter_.seen());
      continue;
    }
    seen[fault.id] = {replica ? check_seen(is_kill(fault), *replica, in_force_) : replica.error(), {}};
    if (ending_ && is_kill(fault)) seen[fault.id].in_force = Status();
    if (is_power(fault) && loss_) seen[fault.id].counters = *loss_;
    if (fault.body.members.contains(kClean)) seen[fault.id].counters = {{"obeyed", obeyed_ ? 1 : 0}};
    if (fault.has(kDropsFailedSyncs)) seen[fault.id].counters["dropped_bytes"] = dropped_bytes_;
  }
  return seen;
}

Status ReplicaFaults::undo(std::string_view what) const {
  if (what.empty()) return {};
  const auto left = parse_undo(what);
  if (!left) return left.error();
  const Status lifted = left->silenced ? silence_.lift() : Status();
  const Status resumed = resume_family(left->paused);
  // A node that started on a folder without its disk would seem to have lost everything.
  if (left->supervisor.pid != 0) {
    if (Status restored = power_.restore(); !restored) return restored;
  }
  const Status told = signal_if_there(left->supervisor, SIGUSR1);
  if (!lifted) return lifted;
  return resumed ? told : resumed;
}

bool ReplicaFaults::may_strike_late(std::string_view what) const {
  const auto left = parse_undo(what);
  return left && left->supervisor.pid != 0;
}

}  // namespace ordeal::agent
