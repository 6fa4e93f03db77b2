#pragma once
// The real driver of the run loop: one thread that gives it the machine's time, sends what it wants sent, and
// tells it what happened, each event at once and in the order in which the sockets gave it.

#include "controller/env/cluster.h"
#include "controller/env/driver/contact.h"
#include "controller/env/driver/fault_injector.h"
#include "controller/env/wire/file_call_wire.h"
#include "controller/run/run_loop.h"

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace ordeal::env {

struct DriverHooks {
  /// Before anything else of the same step is done: append and flush. Called only with at least one.
  std::function<void(std::span<const Op>)> on_history;
  std::function<void(const RunProgress&)> on_progress;  ///< a few times a second
  std::function<void(const std::string&)> on_note;
  std::function<void(const NodeObservation&)> on_observation;  ///< what a node says of itself has changed
  /// How often the operator asked to end; see namespaces.h. At the first the loop ends the load, at the
  /// second it does not wait for the final reads, at a third driving ends at once.
  std::function<unsigned()> interrupted;
  ContactFactory make_contact;
  FaultInjectorFactory make_injector;
  /// Optional. Called once at the end, if there was a load and the system has counters.
  std::function<void(NodeCounts)> on_counts = {};
  /// Optional. Called before the first request of the load is sent, and may block. An error makes the run
  /// vacuous.
  std::function<Status()> before_load = {};
  bool may_listen = false;     ///< the nodes' file calls pass through their agents
  bool watches_calls = false;  ///< the agents count and hold file calls
  bool lists_sends = false;    ///< and count sends too
  Async<Checkup> (*check_up)(Cluster&, Transport&, CheckupRequest) = nullptr;  ///< needed for applications
  PathMask mask_path = {};
  std::function<void(const std::string&)> on_step = {};  ///< RunOutput::steps. Null: on_note gets them
};

/// How late something was done, over all that was done.
struct Lateness {
  std::uint64_t count = 0;
  Duration p50;
  Duration p99;
  Duration max;
};

struct RunReport {
  bool finished = false;  ///< false: broken off by the operator
  Duration length;
  std::uint64_t steps = 0;
  std::uint64_t calls = 0;
  Lateness wake;    ///< of steps, against the time that the loop had asked for
  Lateness invoke;  ///< open loop only: of invocations, against their planned start
};

/// Requires: every hook that is not optional is set; `loop` was not stepped before.
RunReport drive(RunLoop& loop, Cluster& cluster, const DriverHooks& hooks);
/// Asks for the loop once the client programs run.
RunReport drive(const std::function<RunLoop&()>& loop, Cluster& cluster, const DriverHooks& hooks);

/// Counts values by their three leading digits, so its memory does not grow with the length of a run.
class LatenessHistogram {
 public:
  void add(Duration value);
  /// Quantiles are at most 1 % too low, and the maximum is exact. All zero when there are no values.
  [[nodiscard]] Lateness summary() const;

 private:
  std::map<Duration, std::uint64_t> counts_;
  Lateness total_;  ///< without the quantiles
};

}  // namespace ordeal::env
