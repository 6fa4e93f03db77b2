#pragma once
// How much of the time a system answered. Of every kind of operation: how many were ok, failed, or ended with
// nobody knowing. How long nothing was ok, at all, on one node and for one process. How long it took after
// the last fault was over. The figures are in `details`, times in ns; limits are a matter of what was
// promised.
//
//   by-f                   {f: {ok, fail, info, ok-fraction}}
//   ok-fraction            of all operations
//   gap                    {ns, from}: the longest time without an ok, from the first invocation to the last
//   event gap-node, gap-process  the same of the node, or process, that had the longest; with its name
//   recovery               ns from the last heal, or stop of a fault, to the next ok; absent when there was
//   none
//   faults, outages, crashes  outages.h: what each fault did, when nobody was served, which nodes crashed
//
// `recovery_seconds` is judged wherever no fault may be in force, after each heal as from the beginning on:
// a time in which nobody was served (service.h) may be no longer. What is shorter than the limit decides
// nothing, nor does a time in which a node said that its disk is full, or that a node was killed from
// outside: the machine is then to blame. With this limit a node that ends by itself is invalid, too.
//
// Nor does a time in which most requests failed in the client programs: `hung-clients` then lists their
// processes. The nemesis's recovery probes count as requests. One that waited longer than the limit for a
// kind of operation or for a node is invalid. The counts and `faults` leave out the examiner's operations.
// `silent-nodes` names the nodes that served nobody after the last fault.
//
// The counts and the gaps leave out the times in which Kubernetes delayed a restart (downtimes.h).
// `restart-wait` then has {ns, operations}.
// A gap leaves out each pause of more than a second in which no request was open.
// A process has its time from its first event to its last. Those whose last operation is info are over then.

#include "checkers/checker.h"
#include "common/result.h"

#include <memory>
#include <optional>

namespace ordeal {

struct AvailabilityLimits {
  std::optional<double> ok_fraction;       ///< of all operations, at least
  std::optional<double> gap_seconds;       ///< without an ok, at most
  std::optional<double> recovery_seconds;  ///< without a fault, until somebody is served, at most
  /// A run says itself whether it had load and faults: where there is nothing to judge, all is well.
  bool nothing_is_valid = false;
  /// `recovery_seconds` also holds for each kind of operation that was served before.
  bool each_kind = false;
  /// False: the load's clients may go unserved while the system serves, as when none of them asks the leader.
  /// Only a recovery probe then proves an outage.
  bool load_proves_outages = true;
  /// If the history has an examiner, it sent a probe for each outage.
  bool examiner_decides = false;

  /// From {"ok-fraction": 0.99, "gap-seconds": 5, "recovery-seconds": 10}, each of which may be missing, or
  /// from a number, which is the fraction. The error says what is wrong.
  [[nodiscard]] static Result<AvailabilityLimits> parse(const Value& value);
};

/// Named "availability". O(n log n). Valid when no limit was given.
[[nodiscard]] std::unique_ptr<Checker> make_availability_checker(const AvailabilityLimits& limits);

}  // namespace ordeal
