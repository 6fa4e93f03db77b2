#pragma once
// The environment port: what a run may do to a cluster, as messages. The run loop emits requests and later
// receives results; nothing waits, so an open-loop load keeps its schedule while faults are applied.
// Implemented by the simulator in virtual time, and through the agents by local, Docker and Kubernetes.

#include "common/ids.h"
#include "common/match.h"
#include "common/message_fault.h"
#include "common/power_shape.h"
#include "common/time.h"
#include "common/value.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace ordeal {

/// Packets from `from` to `to` are lost. A partition is a set of these; every shape is a generator of such a
/// set.
struct Cut {
  NodeId from;
  NodeId to;

  friend auto operator<=>(const Cut&, const Cut&) = default;
};

struct PartitionFault {
  std::vector<Cut> cuts;                ///< sorted, no duplicates, never from a node to itself
  bool reject = false;                  ///< the sender gets a TCP reset or an ICMP error instead of silence
  std::vector<NodeId> isolated = {};    ///< the nodes that lose `hosts` too
  std::vector<std::string> hosts = {};  ///< outside the cluster; each is a value of RemoteFault::to
};
/// The node's process gets SIGKILL and stays down; removing the fault starts it again and waits until it
/// answers.
struct KillFault {
  std::vector<NodeId> nodes;
  bool clean = false;        ///< SIGTERM first, and the grace period to obey
  bool deletes_pod = false;  ///< instead of a signal, Kubernetes deletes the node's pod and makes another
  std::optional<Duration> declared_grace = {};  ///< by the system
  /// Once the node has stopped, the bytes of its failed syncs leave the page cache. Requires: `clean`.
  bool drops_failed_syncs = false;

  static constexpr Duration kDefaultGrace = seconds(10);
  /// Below the time that the run loop waits for a fault.
  static constexpr Duration kGraceMax = seconds(30);
  [[nodiscard]] Duration grace() const {
    return clean ? std::min(declared_grace.value_or(kDefaultGrace), kGraceMax) : Duration();
  }
};
/// The node's process gets SIGSTOP; removing the fault sends SIGCONT.
struct PauseFault {
  std::vector<NodeId> nodes;
};
/// The machine under the node loses power: what it had not synced is gone. Removing the fault starts it
/// again.
struct PowerFault {
  std::vector<NodeId> nodes;
  PowerShape shape = PowerShape::kPlain;
  std::uint32_t seed = 0;  ///< decides what survives a torn one
};
/// The nodes' clocks go wrong: the wall clock by a jump, both by their rate. Removing the fault jumps back
/// and restores the rate; what the monotonic clock gained or lost stays.
struct ClockFault {
  std::vector<NodeId> nodes;
  Duration wall_jump;
  std::int64_t rate_ppm = 0;  ///< parts per million too fast; -1,000,000: the clocks stand still
  Duration strobe = {};       ///< the jump comes and goes, each time after so long; zero: it stays
};
/// Packets on these links are late, lost, doubled, overtake each other, share a narrow line, or are stuck
/// until the fault is removed and then arrive all at once.
struct PacketFault {
  std::vector<Cut> links;
  Duration delay;
  Duration jitter;
  double loss = 0;        ///< percent
  double duplicates = 0;  ///< percent
  double corrupt = 0;     ///< percent; the receiver's checksum finds it, so that they are lost
  bool overtaking = false;
  std::uint64_t bytes_per_second = 0;  ///< 0: as wide as usual
  std::uint32_t size_max = 0;          ///< larger ones are lost, bytes with headers; 0: none for its size
  bool clogged = false;
  std::uint32_t sample = 0;  ///< real links, once struck, are measured with this many datagrams each
  /// Not empty: only such messages are lost or clogged, or arrive again when the fault is over.
  std::vector<std::string> message_kinds = {};
};
/// A fault between the nodes and something else: a dependency, or the clients.
struct RemoteFault {
  std::vector<NodeId> nodes;
  std::string to;       ///< passes parse_remote (common/remote.h), or is kToResolver
  bool reject = false;  ///< of a partition, as in PartitionFault
  /// What the packets suffer that come from there. It has no links.
  std::optional<PacketFault> packets = {};
  std::optional<MessageFault> messages = {};  ///< without this and `packets`, it is a partition
};
/// The nodes' disks are slow, full, fail the next sync (which ends the node; removing the fault starts it),
/// call durable what a power loss takes, or cannot read a record of the log (a node that needs it ends, and
/// does not start before the fault is removed).
struct DiskFault {
  std::vector<NodeId> nodes;
  Duration delay;  ///< of a sync, at most
  bool full = false;
  bool failing_sync = false;
  bool lies = false;
  bool unreadable = false;
  // Damage to files. A node that runs is killed first, and then started again.
  bool flipped_bit = false;
  bool truncated = false;
  bool restored = false;  ///< the files are copied, and removing the fault puts the copies back
  bool deleted = false;
  std::vector<std::string> files = {};  ///< patterns; empty: all files, or for damage those written last
  std::uint32_t bits = 1;               ///< flipped in each file
  std::uint64_t bytes = 0;              ///< cut off each file; 0: half
  bool lasting = false;                 ///< removing the fault does not repair the files
  // Only on real nodes, and not for damage.
  bool failing_calls = false;  ///< those that change or sync a file
  bool failing_reads = false;
  bool short_writes = false;
  double share = 0;             ///< of the calls that it strikes, in percent; 0: all
  std::uint64_t calls_max = 0;  ///< that it strikes at each node; 0: any number
  std::uint32_t seed = 0;       ///< chooses the share

  [[nodiscard]] bool damages_files() const { return flipped_bit || truncated || restored || deleted; }
};
/// The nodes' programs get no more than this share of one processor.
struct CpuFault {
  std::vector<NodeId> nodes;
  double share = 0;  ///< percent
};
/// The nodes' programs may allocate this much more, and then allocations fail. Removing the fault starts
/// those that died of it.
struct MemoryFault {
  std::vector<NodeId> nodes;
  std::uint64_t headroom_bytes = 0;
};
/// This share of the requests that clients send to the nodes get a TCP reset. Peers and health checks do not.
struct RequestFault {
  std::vector<NodeId> nodes;
  double share = 0;  ///< percent
};
/// The leader, whoever that is, is asked to hand over to `target`. Nothing to remove.
struct TransferFault {
  NodeId target;
};
/// The leader is asked for these members. Removing the fault asks for all nodes as voters.
struct MembersFault {
  std::vector<NodeId> voters;
  std::vector<NodeId> learners;
  std::vector<NodeId> removed = {};  ///< the other nodes, or of a lasting change those that leave
  std::vector<NodeId> added = {};    ///< of a lasting change
  /// It is of an external system, and is never undone. The run loop turns it into MemberSteps.
  bool lasting = false;
};
/// A fault that an external system declares as commands. Only the injector that runs those can apply it.
struct CommandFault {
  std::string name;
  std::vector<NodeId> nodes;
  bool stops = false;  ///< its steps stop the nodes, and start them again
};
/// How the release that an upgrade installs differs from the first. Paths start in the system's folder.
struct NextRelease {
  std::string chart = {};
  std::vector<std::string> manifests = {};
  std::vector<std::string> values = {};
  std::map<std::string, std::string> settings = {};

  friend bool operator==(const NextRelease&, const NextRelease&) = default;
};
/// A planned change, which the platform carries out by its own rules. Applying the fault begins it. Removing
/// the fault waits for its end, and then undoes a `kScale`.
struct ChangeFault {
  enum class Action : std::uint8_t { kRollout, kEvict, kScale, kUpgrade };

  Action action = Action::kRollout;
  std::vector<NodeId> nodes = {};
  std::uint32_t replicas = 0;  ///< of kScale; 0: one more than now
  NextRelease next = {};       ///< of kUpgrade
};
using FaultSpec = std::variant<PartitionFault, KillFault, PauseFault, PowerFault, ClockFault, PacketFault,
                               DiskFault, CpuFault, TransferFault, MembersFault, MemoryFault, RequestFault,
                               CommandFault, RemoteFault, ChangeFault>;

/// The part of a cluster that a fault acts on.
enum class FaultLayer : std::uint8_t {
  kNetwork,  ///< the packets of links, or those to a dependency or the clients
  kProcess,  ///< by a signal, which a container runtime can send in place of an agent
  kMachine,  ///< what a node's program gets from its machine: power, clocks, disk, memory, connections
  kCluster,  ///< leadership and membership: the leader is asked, and no agent has a part in it
  kCommands,
  kPlatform,  ///< a planned change, in which no agent has a part
};

/// What a fault does to the processes of its nodes while it is active.
enum class NodeFate : std::uint8_t { kRuns, kMayCrash, kPaused, kStopped };

/// Code that treats several kinds of FaultSpec alike asks for these. Code that treats each kind in its own
/// way uses `match` (common/match.h). Either way, a new kind does not compile until it is handled.
struct SpecTraits {
  std::string_view kind;  ///< as in the history: "partition", "kill", "delete-pod", ...
  FaultLayer layer;
  NodeFate fate;

  /// The process is ended by a signal, so its machine and its files stay as they are.
  [[nodiscard]] bool kills() const { return layer == FaultLayer::kProcess && fate == NodeFate::kStopped; }
};
[[nodiscard]] SpecTraits traits_of(const FaultSpec& spec);

[[nodiscard]] inline std::string_view fault_kind(const FaultSpec& spec) {
  return traits_of(spec).kind;
}
[[nodiscard]] inline bool is_asked_of_cluster(const FaultSpec& spec) {
  return traits_of(spec).layer == FaultLayer::kCluster;
}
/// The kinds of the other layers, for a `match` that is about those of the cluster.
template <class Fault>
concept NotAskedOfCluster =
    OneOf<Fault, PartitionFault, KillFault, PauseFault, PowerFault, ClockFault, PacketFault, DiskFault,
          CpuFault, MemoryFault, RequestFault, CommandFault, RemoteFault, ChangeFault>;
/// Every node that the fault names, perhaps more than once. Both ends of a link count.
[[nodiscard]] std::vector<NodeId> nodes_concerned(const FaultSpec& spec);
/// Those that the fault takes down for as long as it is in force: killed, without power, paused.
[[nodiscard]] std::vector<NodeId> nodes_down(const FaultSpec& spec);
/// Those that may end by themselves on account of the fault: their disk or memory fails them.
[[nodiscard]] std::vector<NodeId> nodes_broken(const FaultSpec& spec);
/// Null unless the fault damages files.
[[nodiscard]] const DiskFault* as_damage(const FaultSpec& spec);
/// For the history: {kind, cuts: [["n1" "n2"] ...]} or {kind, nodes: ["n1" ...]}, and the figures that are
/// not zero; of members the shape, too, with the nodes removed or demoted. A RemoteFault has `to`.
[[nodiscard]] Value to_value(const FaultSpec& spec);

/// Counted from 1 within a run.
using FaultId = StrongInt<struct FaultIdTag>;
using EnvironmentRequestId = StrongInt<struct EnvironmentRequestIdTag>;

/// Puts a fault in force and probes it. The environment keeps its lease renewed until it is removed.
struct ApplyFault {
  FaultId fault;
  FaultSpec spec;
};
/// Takes a fault away and probes that it is gone. Idempotent.
struct RemoveFault {
  FaultId fault;
};
/// Probes a fault that is in force, without changing it.
struct ProbeFault {
  FaultId fault;
};
/// Removes every fault and probes that each ordered pair of nodes can talk and every node answers.
struct HealAll {};
/// A step towards other members of an external system. kUnsupported: its command is missing or prints
/// nonsense. kList gives the names that it printed, in order, as `members` of the measurement.
struct MemberStep {
  enum class Action : std::uint8_t { kList, kAdd, kRemove, kRestart };

  Action action = Action::kList;
  NodeId node;    ///< that is asked, or restarted
  NodeId member;  ///< that is added or removed
  /// What the system's lists are made of. After a restart with none, the node runs no program.
  std::vector<NodeId> members = {};
  bool wipes = false;     ///< of kRestart
  std::string task = {};  ///< of kRestart: what the supervisor runs from then on. The system fills it in

  friend bool operator==(const MemberStep&, const MemberStep&) = default;
};

struct EnvironmentRequest {
  EnvironmentRequestId id;
  std::variant<ApplyFault, RemoveFault, ProbeFault, HealAll, MemberStep> verb;
};

enum class EnvironmentOutcome : std::uint8_t {
  kVerified,     ///< done, and the probe saw it: in force after apply and probe, gone after remove and heal
  kUnverified,   ///< asked for, but the probe did not see it, or saw something else
  kDeclined,     ///< asked of the cluster itself, which did not do it, as it may: that is nobody's failure
  kUnsupported,  ///< this environment cannot do it; nothing was done
  kFailed,       ///< the agent could not be reached or refused
};

/// How long a node really was down, where Kubernetes and not the heal decides when it starts again.
struct Downtime {
  NodeId node;
  MonotonicTime from;  ///< it was killed, or its pod deleted
  MonotonicTime due;   ///< the heal asked for its start
  MonotonicTime to;    ///< it was first seen to run again, which may be before `due`
};

struct EnvironmentResult {
  EnvironmentRequestId id;
  EnvironmentOutcome outcome = EnvironmentOutcome::kFailed;
  std::string reason;  ///< why not verified, in words that say what to do
  /// The fault began (or ended) not before `earliest` and not after `latest`, on the run's monotonic clock.
  MonotonicTime earliest;
  MonotonicTime latest;
  Value measured;  ///< what the probe saw: a matrix of ordered pairs, process states
  /// Of kUnverified: the fault was injected and has no probe. It lasts as planned, but does not count.
  bool stays_active = false;
  std::vector<Downtime> downtimes = {};  ///< that have ended since the last result, of whichever request
};

/// What a node says of itself, polled while a run goes on; sent when it changes.
struct NodeObservation {
  NodeId node;
  bool reachable = false;
  std::string role;  ///< leader, follower, candidate, learner; empty when unknown
  Term term;
  NodeId leader;  ///< whom it takes for the leader; kNoNode when none
  LogIndex commit;
  LogIndex applied;
  std::optional<std::uint64_t> digest =
      {};  ///< of the state, where nodes merge theirs: equal when they agree
  /// Where nodes merge: how many updates it has of those that n1 made, of those that n2 made, and so on.
  std::vector<std::uint64_t> updates = {};
  std::uint64_t entries_live = 0;  ///< where nodes merge: values, elements and sums that clients can read
  std::uint64_t entries_held = 0;  ///< those, their duplicates, tombstones, and updates kept for other nodes
  std::optional<bool> healthy = {};  ///< its last health check; none: `reachable` is all that is known
  /// Peers to which it has no connection; none: it does not tell.
  std::optional<std::vector<NodeId>> disconnected = {};
  std::vector<NodeId> lagging = {};  ///< of a leader: peers that still lack what it had one poll ago

  friend bool operator==(const NodeObservation&, const NodeObservation&) = default;
};

}  // namespace ordeal
