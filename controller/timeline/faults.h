#pragma once
// The faults of a run, put together from the nemesis's lines in the history: what was asked, when the probe
// saw it in force and gone, and what it measured.

#include "checkers/history_table.h"
#include "checkers/simple/downtimes.h"
#include "common/environment.h"
#include "controller/store/run_info.h"
#include "controller/timeline/records.h"
#include "nemesis/faults/traits.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::report {

/// The two times between which something happened, on the history's clock.
struct TimeBounds {
  Duration earliest;
  Duration latest;
};

struct FaultRecord {
  std::string id;
  std::string kind;           ///< as of fault_kind: partition, kill, pause, transfer, members ...
  std::string shape;          ///< of members: remove or demote; of others as in the plan
  std::vector<Cut> cuts;      ///< of a partition
  std::vector<NodeId> nodes;  ///< struck; for a partition every node that loses a link
  Duration asked;
  std::optional<TimeBounds> began;  ///< seen in force by probe
  std::string apply_error;          ///< why not
  bool declined = false;            ///< by the cluster, which was asked for it
  bool skipped = false;             ///< nobody was asked for it, because there was nothing to strike
  Value measured;                   ///< by the probe, while in force
  std::optional<Duration> stop_asked;
  std::optional<TimeBounds> ended;  ///< seen gone by probe
  std::string heal_error;
  Value measured_after;
  std::string clients = {};                  ///< struck instead of nodes: "process 3", "every client"
  std::vector<Cut> links = {};               ///< of a fault of packets
  std::vector<NodeDowntime> downtimes = {};  ///< of the nodes that Kubernetes restarted
  Duration probed = {};                      ///< when the probe of its injection ended
  bool came_back = false;                    ///< after its heal, without being injected again
  std::string remote = {};      ///< the dependency or "clients", if the fault is not between nodes; printable
  bool reject = false;          ///< of a partition
  bool lasting = false;         ///< its heal did not repair the damaged files
  bool declares_grace = false;  ///< of a clean stop: the system said how long it needs
  /// Of a fault in a round: its place among the plan's events, and what `that-node` meant from then on.
  std::optional<std::size_t> event = {};
  NodeId that_node = {};
  Value call = {};                          ///< that was held for it
  Value exited = {};                        ///< in a round: the last words of each node that it made exit
  std::string place = {};                   ///< the machine or the zone whose nodes it chose; printable
  bool is_restart = false;                  ///< the examiner's, which the plan did not ask for
  std::optional<ChangeRecord> change = {};  ///< `measured_after` of a planned change
  /// Of a lasting change of members: all members after it, and the new ones. The rest of `nodes` leaves.
  std::vector<NodeId> members = {};
  std::vector<NodeId> added = {};
  /// Of a partition: the nodes that also lose some hosts outside the cluster, and those hosts.
  std::vector<NodeId> isolated = {};
  std::vector<std::string> hosts = {};
  bool has_upgraded = false;  ///< a system's own fault has started its nodes anew for good, verified or not
  bool is_possible = false;   ///< no probe saw it, but it may have been injected, as all of Jepsen's faults
  std::optional<Duration> stop_answered =
      {};  ///< of such a fault: without an error, but also without a probe

  [[nodiscard]] bool may_have_begun() const { return began || is_possible; }
  [[nodiscard]] const FaultTraits& traits() const { return fault_traits(kind); }
  [[nodiscard]] bool is(FaultShape wanted) const { return shape_named(kind, shape) == wanted; }
  [[nodiscard]] const ShapeTraits& shape_traits() const { return traits().shape(shape); }
  /// Where the fault may have been in force: as wide as the bounds allow.
  [[nodiscard]] Duration from() const { return began ? began->earliest : asked; }
  [[nodiscard]] Duration to(Duration history_end) const;
  /// Where the probes prove that it was active. Outside of this and within the bounds above, it was being
  /// injected or healed. Requires: began.
  [[nodiscard]] Duration proven_from() const { return began->latest; }
  [[nodiscard]] Duration proven_to(Duration history_end) const;
};

/// In the order of asking. A verified final heal ends every fault that was not seen gone before.
[[nodiscard]] std::vector<FaultRecord> faults_of(const HistoryTable& history, bool with_restarts = false);
/// Whether a fault that `faults_of` does not list may have been active then: a node's end that nobody asked
/// for, or an action of another tool's nemesis whose name is unknown.
[[nodiscard]] bool may_have_unlisted_fault(const HistoryTable& history, Duration at);
[[nodiscard]] FaultCounts count_faults(const std::vector<FaultRecord>& faults);

/// "n1 | n2 n3" when the cuts part the nodes into groups that cannot talk; "ring n1-n3-n5-n2-n4-n1"; else
/// "n1→n2, n1→n3 cut"; "remove n1" or "demote n1 n2" of members; "n1 n2 | redis:6379" or "delay
/// redis:6379→n1" with `to`; for other kinds the nodes.
[[nodiscard]] std::string describe_targets(const FaultRecord& fault, std::uint32_t nodes);

/// The ordered pairs that let nothing through, as the environment's probe reports them:
/// {"pairs": 20, "cut": [["n1" "n2"]]}, of 20 pairs that were measured.
struct MeasuredCuts {
  std::set<Cut> cuts;
  std::int64_t pairs = 0;
};
/// None when `measured` has another form.
[[nodiscard]] std::optional<MeasuredCuts> measured_cuts(const Value& measured);

/// "n2 not running, n3 stopped" for the probe of processes ({"n2": {"alive": false}}); counters by name.
[[nodiscard]] std::string describe_measured(const Value& measured);

/// The counters of each node. They are counted at the end of a fault, and until then the probe's own stand
/// in.
[[nodiscard]] const Value::Map& totals_of(const FaultRecord& fault);
/// None: the member is absent, or is not an integer.
[[nodiscard]] std::optional<std::int64_t> integer_member(const Value& owner, std::string_view name);
[[nodiscard]] std::optional<std::uint64_t> counter_in(const Value& counters, std::string_view name);
/// None: no node has this counter.
[[nodiscard]] std::optional<std::uint64_t> total_of(const FaultRecord& fault, std::string_view name);
[[nodiscard]] std::optional<std::uint64_t> times_throttled(const FaultRecord& fault);
[[nodiscard]] bool is_idle_on_links(const FaultRecord& fault);
/// "flipped 8 bits in wal/3.log on n2". Empty: the fault damaged no file.
[[nodiscard]] std::string describe_damage(const FaultRecord& fault);

}  // namespace ordeal::report
