#pragma once
// The owner of nodes that may vanish together with their agents and come back at other addresses: a Docker
// engine, Kubernetes. It says where a node is, and carries out the faults that an agent beside the node
// cannot. Agents makes one call at a time that changes a node; looking may overlap with it.

#include "common/environment.h"
#include "common/ids.h"
#include "common/remote.h"
#include "common/result.h"
#include "controller/env/cluster.h"
#include "controller/env/wire/agent_wire.h"
#include "controller/env/wire/async.h"
#include "controller/env/wire/transport.h"

#include <functional>
#include <optional>
#include <vector>

namespace ordeal::env {

enum class Condition { kRunning, kPaused, kDead };

/// What the kernel has counted for a node while it had a limit. Both only grow.
struct CpuPeriods {
  std::int64_t periods = 0;
  std::int64_t held = 0;  ///< those in which it had used up its share
};

/// Call it until it gives the addresses or host names behind a Service. It never waits.
using ServiceLookup = std::function<std::optional<Result<std::vector<Remote>>>()>;

class NodeRuntime {
 public:
  NodeRuntime() = default;
  NodeRuntime(const NodeRuntime&) = delete;
  NodeRuntime& operator=(const NodeRuntime&) = delete;
  virtual ~NodeRuntime() = default;

  /// False: the agents do it. May be true of kill, pause and cpu.
  [[nodiscard]] virtual bool carries_out(const FaultSpec& spec) const {
    return traits_of(spec).layer == FaultLayer::kProcess;
  }

  /// False: no node has an agent, so there are only the faults that the runtime carries out.
  [[nodiscard]] virtual bool has_agents() const { return true; }
  /// Why a fault that it carries out should not begin now. Empty: it may.
  [[nodiscard]] virtual std::string why_declined(const FaultSpec& /*spec*/) { return {}; }

  /// Done when the node is so; idempotent. A node that runs has an agent, or will have one soon.
  virtual Async<Status> bring(Transport& transport, NodeId node, Condition condition) = 0;
  /// As bring(kDead), with SIGTERM first and `grace` to obey.
  virtual Async<Status> shut_down(Transport& transport, NodeId node, Duration grace);
  /// As bring(kDead), by deleting the node's pod.
  virtual Async<Status> delete_pod(Transport& transport, NodeId node);
  /// Asked only for faults that the runtime carries out. The incarnation grows with every start.
  virtual Async<Result<ProcessState>> look(Transport& transport, NodeId node) = 0;

  /// `last` with the addresses that the node has now; an error when it has none yet. Asked again until the
  /// node's agent answers there.
  virtual Async<Result<Endpoint>> locate(Transport& transport, Endpoint last) = 0;
  /// True: after a kill the node is brought to kPaused first, and runs once its agent has the faults in
  /// force.
  [[nodiscard]] virtual bool starts_paused() const { return false; }
  /// When the node last began to run, if the runtime starts nodes without waiting for bring().
  [[nodiscard]] virtual std::optional<MonotonicTime> started_unasked(NodeId /*node*/) const {
    return std::nullopt;
  }
  /// Of such a runtime: the kills whose nodes have come back since the last call.
  [[nodiscard]] virtual std::vector<Downtime> take_downtimes() { return {}; }
  /// How long a node may take to come back.
  [[nodiscard]] virtual Duration return_limit() const { return seconds(12); }
  /// Nodes that have gone unasked since the last call. Cheap. Without it a lease that cannot be renewed shows
  /// the same, seconds later.
  [[nodiscard]] virtual std::vector<NodeId> take_lost() { return {}; }
  /// Whether a planned change may take the node away just now.
  [[nodiscard]] virtual bool is_replacing(NodeId /*node*/) const { return false; }
  /// The host that `to: api-server` means. Empty: the platform has none.
  [[nodiscard]] virtual std::string api_server_host() const { return {}; }
  /// Null: there are no Services here.
  [[nodiscard]] virtual ServiceLookup look_up_service(const Remote& /*service*/) { return nullptr; }
  /// The address of the machine that checks the node's health over the network. None: nothing does.
  [[nodiscard]] virtual std::optional<std::string> prober_address(NodeId /*node*/) { return std::nullopt; }

  /// In percent of one processor, read back; 0: as it was before the run.
  virtual Async<Status> limit_cpu(Transport& transport, NodeId node, double share);
  virtual Async<Result<CpuPeriods>> count_periods(Transport& transport, NodeId node);
};

}  // namespace ordeal::env
