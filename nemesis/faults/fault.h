#pragma once
// A fault's policy: whom it strikes and with what, decided from a request, the run's view of the cluster and
// the random stream. It acts only through the environment port: the result is a FaultSpec to apply. The
// mechanism is in nemesis/agent.

#include "common/environment.h"
#include "common/prng.h"
#include "common/result.h"
#include "nemesis/faults/figures.h"
#include "nemesis/faults/traits.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// What is known of the cluster when a fault is chosen.
struct ClusterView {
  std::vector<NodeId> nodes;  ///< all, in order
  NodeId leader;              ///< by the highest term seen among reachable nodes; kNoNode when unknown
  std::vector<NodeId> down;   ///< killed or paused just now by faults in force
  std::vector<NodeId> together = {};  ///< what the target `machine` or `zone` means for this choice
  /// The members before and after an open change. A target counts in each, and other nodes do not count.
  /// Empty: all nodes are members.
  std::vector<std::vector<NodeId>> member_sets = {};
};

/// A fault as a plan asks for it.
struct FaultRequest {
  std::string fault;     ///< a name of catalog.h
  std::string shape;     ///< of faults that have several, such as isolate-one of partition; else empty
  std::string target;    ///< leader, follower, minority, majority, one, all, names "n1,n3"; empty: one node
  Figures figures = {};  ///< those that are not as usual
  std::string to = {};   ///< a dependency or the clients, in place of the other nodes (remote_fault.h)
  bool reject = false;   ///< a partition refuses packets instead of dropping them
  std::vector<std::string> files = {};  ///< patterns of the files to damage
  bool lasting = false;                 ///< flipped bits are not put back
  std::string role = {};                ///< the target is chosen among the nodes of this role (targets.h)
  MessageKeys messages = {};
  NextRelease next = {};  ///< of an upgrade
  /// What the target of a partition loses besides the other nodes. None: a machine or a zone loses the API
  /// server, and any other target nothing.
  std::optional<std::vector<std::string>> hosts = {};

  [[nodiscard]] bool is(FaultKind kind) const { return fault_traits(kind).name == fault; }
  [[nodiscard]] bool is(FaultShape id) const { return shape_named(fault, shape) == id; }

  friend bool operator==(const FaultRequest&, const FaultRequest&) = default;
};

class Fault {
 public:
  Fault() = default;
  Fault(const Fault&) = delete;
  Fault& operator=(const Fault&) = delete;
  virtual ~Fault() = default;

  /// Its row in the table of traits.
  [[nodiscard]] virtual FaultKind kind() const = 0;
  [[nodiscard]] std::string_view name() const { return fault_traits(kind()).name; }
  /// The shapes that a request may name, in the order in which `ordeal list` shows them; empty: it takes
  /// none.
  [[nodiscard]] std::vector<std::string_view> shapes() const;
  /// What an event may say of its magnitude.
  [[nodiscard]] virtual std::vector<Figure> figures() const { return {}; }
  /// Whether a cluster of n1 to n<nodes> can be struck with this at all: the shape and the target are known,
  /// fit each other and name members. The message lists what is allowed.
  [[nodiscard]] virtual Status check(const FaultRequest& request, std::uint32_t nodes) const = 0;
  /// kInvalidArgument: a shape or target that this fault does not know (the message lists those it does).
  /// kUnavailable: cannot strike now (no leader known, everybody is down already); try later.
  [[nodiscard]] virtual Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                                 Rng& rng) const = 0;
};

}  // namespace ordeal
