#pragma once
// The plan: everything that one run does, as data. Read from YAML text (docs/formats/plan.md) or built by
// flags; the plan that was executed is stored with the run, so that it can be run again, in any environment.

#include "common/duration.h"
#include "common/ids.h"
#include "common/lock.h"
#include "common/result.h"
#include "common/time.h"
#include "controller/clients/policy.h"
#include "controller/plan/known_symptom.h"
#include "controller/plan/limits_plan.h"
#include "controller/plan/maelstrom_plan.h"
#include "nemesis/faults/schedule.h"
#include "workloads/kind.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

class RoundClaims;

struct YamlNode;

/// Read, checked and printed by the workload itself.
using WorkloadPlan = WorkloadOptions;

struct LoadPlan {
  bool open = false;
  std::uint32_t concurrency = 10;
  std::uint32_t rate = 500;   ///< operations a second; 0: no limit (closed loop only)
  Duration per = seconds(1);  ///< in place of that second; only the section `maelstrom` sets it

  friend bool operator==(const LoadPlan&, const LoadPlan&) = default;
};

struct ClientPlan {
  Duration operation_timeout = seconds(5);
  Duration attempt_timeout = seconds(1);
  bool retry = false;
  bool sticky = true;
  bool tokens = true;  ///< clients carry along what they have seen, where the protocol gives tokens
  ClientPolicy policy = {};

  friend bool operator==(const ClientPlan&, const ClientPlan&) = default;
};

/// The machines of the simulator; real ones are as they are. Shares are of 1,000.
struct SimPlan {
  Duration delay_min = microseconds(100);  ///< of a message between nodes
  Duration delay_max = microseconds(500);
  bool exponential = false;  ///< mostly near `delay_min`, rarely near `delay_max`; else uniform
  std::uint32_t slow = 0;    ///< share of messages that take up to `slow_max` longer
  Duration slow_max = milliseconds(100);
  std::uint32_t loss = 0;
  std::uint32_t duplicates = 0;
  bool overtaking = false;               ///< messages arrive in any order
  std::uint64_t bandwidth = 0;           ///< of a link, bytes a second; 0: without limit
  std::uint32_t kept_by_cuts = 0;        ///< share of messages into a partition that arrive after it
  Duration sync_min = microseconds(50);  ///< of the disk
  Duration sync_max = microseconds(500);
  Duration client_delay_min = microseconds(50);  ///< between a client and a node, each way
  Duration client_delay_max = microseconds(400);
  std::uint32_t client_loss = 0;            ///< share of requests, and of answers, that are lost
  Duration clock_offset_max = seconds(10);  ///< by which a node's clocks may be ahead from the start

  friend bool operator==(const SimPlan&, const SimPlan&) = default;
};

/// Why the platform ends a container, as plans and histories say it.
inline constexpr const char* kLivenessCause = "liveness";
inline constexpr const char* kMemoryCause = "memory";

/// Of a scheduled fault.
inline constexpr Duration kFaultLengthMin = milliseconds(1);

/// The member of a plan's `system` that says its level. No option can be called so.
inline constexpr const char* kSystemPromise = "promises";

struct MembersPlan {
  std::uint32_t min = 1;
  bool starts_first = false;  ///< a node must run before it is added

  friend bool operator==(const MembersPlan&, const MembersPlan&) = default;
};

/// A system that is not ours (docs/formats/system.md).
struct SystemPlan {
  std::string folder;  ///< absolute; empty: the nodes are ours
  std::map<std::string, std::string> options;
  /// What the system promises for the plan's workload; empty: what the workload asks of any. By system.yaml.
  std::string level = {};
  /// Put before each key, where another run's data may still be there. By who runs it.
  std::string key_prefix = {};
  /// How long the cluster may take to answer its first operation. By system.yaml.
  Duration start_timeout = seconds(30);
  /// system.yaml gives that time itself, so a restarted node has it too.
  bool declares_start_timeout = false;
  /// How long a node may take to stop cleanly. None: system.yaml does not say.
  std::optional<Duration> stop_timeout = {};
  /// That time was already spent in vain before the run loop began. By who runs it.
  bool start_timed_out = false;
  /// The nodes that need not answer requests, as arbiters and cold standbys do not. By system.yaml.
  std::vector<NodeId> passive_nodes = {};
  /// The nodes need not talk to each other, so each may have data of its own. By system.yaml.
  bool independent_nodes = false;
  /// The client takes a register's write of nil for a delete. By system.yaml.
  bool deletes = false;
  /// The nodes of each role, also those beyond the plan's number. By system.yaml.
  std::map<std::string, std::vector<NodeId>> roles = {};
  /// Of an application: "db-1", "web-1" and so on, n1 first. Empty: the system has no `entry`.
  std::vector<std::string> node_names = {};
  /// The grace periods that the platform gives. They outrank `stop_timeout`.
  std::map<NodeId, Duration> grace_periods = {};
  /// The nodes run already, so the file of an application is not read. By who runs it.
  bool is_attached = false;
  /// None: its members cannot be changed. By system.yaml.
  std::optional<MembersPlan> members = {};
  /// The names of the system's own faults. By system.yaml.
  std::vector<std::string> own_faults = {};
  /// The system's own faults that stop their nodes. By system.yaml.
  std::vector<std::string> stopping_faults = {};
  /// Those that are meant to last, and so may remove a node from the cluster. By system.yaml.
  std::vector<std::string> permanent_faults = {};
  /// Those whose commands run beside Ordeal, and not at a node. By system.yaml.
  std::vector<std::string> controller_faults = {};
  /// The hosts outside a private copy that it may reach. By system.yaml.
  std::vector<std::string> allowed_hosts = {};
  /// It generates the plan's workload itself, although a built-in one has that name. By system.yaml.
  bool replaces_workload = false;
  /// The symptoms that do not set the exit code. By system.yaml.
  std::vector<KnownSymptom> known = {};
  /// It has an invariant, the command `check`. By system.yaml.
  bool has_check = false;
  /// The names of the requests whose races can be played. By system.yaml.
  std::vector<std::string> requests = {};
  /// The workload's own checkers, and the one that follows the load, judge another promise than the system's.
  [[nodiscard]] bool promises_other() const { return !level.empty() && level != "linearizable"; }

  friend bool operator==(const SystemPlan&, const SystemPlan&) = default;
};

/// What a control repeats of the run that it follows (controller/verdict/commands/control.h).
struct ControlPlan {
  Duration length;                   ///< of the load, at least. Zero: only the restarts matter
  std::uint64_t operations = 0;      ///< at least
  std::vector<Duration> heals;       ///< from the start of the load: when the commands run as after a heal
  std::optional<Duration> test_cut;  ///< the first run of `test` is ended after this time
  bool holds_load = false;           ///< for a backlog, as rounds do
  std::vector<NodeId> restarts;      ///< cleanly and in this order, after the last checks
  bool empties = false;              ///< they restart together instead, with empty data folders

  friend bool operator==(const ControlPlan&, const ControlPlan&) = default;
};

/// Which trials of the workload `races` are played, by the names of their rounds.
struct RacesPlan {
  std::vector<std::string> only;
  std::vector<std::string> skip;

  friend bool operator==(const RacesPlan&, const RacesPlan&) = default;
};

struct Plan {
  std::string name = "default";
  std::string protocol = "raft";
  SystemPlan system;
  std::optional<MaelstromPlan> maelstrom = {};  ///< in place of `protocol` and `system`
  std::uint32_t nodes = 5;
  std::uint32_t spares = 0;  ///< the last of `nodes`. They run no program until the fault `members` adds them
  Duration time_limit = seconds(60);
  bool stop_at_violation = false;  ///< end the load at the first answer that nothing explains
  std::optional<std::uint64_t> seed;
  WorkloadPlan workload;
  std::string model = {};  ///< outranks what the workload and the system name; empty: none does
  LoadPlan load;
  ClientPlan client;
  LockPlan lock;
  std::optional<RandomFaults> random_faults;
  std::vector<FaultEvent> fault_events;
  std::uint32_t rounds_repeat = 1;                ///< how often the rounds of those events are played
  std::vector<FaultRequest> standing_faults;      ///< active from before the load until its end
  bool packets_by_tc = false;                     ///< also where the kernel has NFQUEUE
  std::map<std::string, std::string> node_flags;  ///< name without dashes -> value, for ordeal-node
  std::vector<std::string> plants;
  SimPlan sim;
  std::uint64_t expect_operations = 100;
  std::uint64_t expect_faults = 1;  ///< below the number of fault_events, some of these may fail to come
  Duration expect_recovery = seconds(15);  ///< without a fault, until somebody is served: more is invalid
  /// True: each must serve at the end of the run. None: as many as before the first fault must. False: it is
  /// only vacuous if fewer do.
  std::optional<bool> expect_every_node = {};
  bool expect_drain = false;  ///< a clean stop must finish the requests that the node has accepted
  /// Of 1,000 requests during a fault that the system can tolerate, at least this many must be served.
  std::uint32_t expect_served = 0;
  /// Whether a planned change must lose no request. None: only that of a Deployment with several replicas and
  /// a rolling update must.
  std::optional<bool> expect_lossless = {};
  /// For these causes the platform may end a container: kLivenessCause, kMemoryCause.
  std::vector<std::string> expect_restarts = {};
  LimitsPlan expect_limits = {};
  std::optional<ControlPlan> control = {};  ///< never set by a plan's text
  /// A control can follow the run, so the examiner may try what only a control can explain. By who runs it.
  bool may_play_control = false;
  /// The load ends with the first round that fails, and the system stays up for its user. Set by --inspect.
  bool is_inspected = false;
  RacesPlan races = {};
  /// Not null: other copies may play some of the rounds. Set by who runs it, and must outlive the run.
  RoundClaims* claims = nullptr;

  friend bool operator==(const Plan&, const Plan&) = default;
};

/// Parses YAML. `name` is the file's name for messages: "plan.yaml:7: ...".
[[nodiscard]] Result<Plan> parse_plan(std::string_view text, std::string_view name);
/// The same for a document that is loaded already.
[[nodiscard]] Result<Plan> parse_plan(const YamlNode& root);
/// The same, with this folder as the system if the text names none.
[[nodiscard]] Result<Plan> parse_plan_for(std::string_view text, std::string_view name,
                                          std::string_view system);
/// The YAML of a plan, every key written out; parse_plan gives the same plan again.
[[nodiscard]] std::string print_plan(const Plan& plan);
/// Where a setting such as "faults.events[1].when" stands in a plan's text, or what it is in. Requires:
/// parse_plan has taken the text.
[[nodiscard]] int line_in_plan(std::string_view text, std::string_view path);
/// Whether the text has such a setting. Requires: the same.
[[nodiscard]] bool plan_says(std::string_view text, std::string_view path);
/// Ranges and names that parse_plan checks, for plans that flags changed.
[[nodiscard]] Status check_plan(const Plan& plan);
/// The plan of `./run` without arguments.
[[nodiscard]] Plan default_plan();

}  // namespace ordeal
