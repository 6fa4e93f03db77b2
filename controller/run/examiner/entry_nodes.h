#pragma once
// Rule 1 of the verdict (docs/verdicts.md): which nodes the examiner may ask, and what each node has
// shown of itself. A node is alive if it serves a request, answers not_leader, or reports a role.

#include "common/environment.h"
#include "common/op.h"
#include "controller/plan/plan.h"
#include "controller/run/examiner/vanished_elements.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

/// "n2", "n2 and n3", "n1, n2 and n3".
[[nodiscard]] std::string name_nodes(const std::vector<NodeId>& nodes);
/// "add `passive_nodes: [n2, n3]` to system.yaml".
[[nodiscard]] std::string passive_advice(const std::vector<NodeId>& nodes);

class EntryNodes {
 public:
  /// What rule 5 excuses.
  enum class Absence : std::uint8_t {
    kNone,
    kUntilRepaired,  ///< it has exited with damaged files, and a heal is going to start it
    kMayStayAway,    ///< its damage lasts, or a fault may have removed it from the cluster
    kStaysDown,      ///< it has exited with damage that lasts
  };
  struct Node {
    bool is_entry = false;  ///< never goes back to false
    Absence absence = Absence::kNone;
    bool reports_role = false;  ///< at present
    bool was_alive = false;     ///< at any time
    bool answers = false;       ///< it served or redirected a request since the latest fault or heal
    bool served = false;        ///< at any time
    /// It served or redirected the examiner's latest request. Other nodes get the probe first, because a
    /// change there tends to end with an unknown outcome, which excuses anomalies.
    bool takes_changes = false;
    bool served_before_faults = false;
    bool has_load = false;  ///< a client of the load has asked it
    NodeId stand_in;  ///< the node that the client program asked instead, for the examiner's latest request
    std::optional<MonotonicTime> starts_until;  ///< it was restarted and has not answered since (rule 4)
    std::string error;                          ///< of the examiner's latest request that it did not serve

    [[nodiscard]] bool has_stopped() const {
      return absence == Absence::kUntilRepaired || absence == Absence::kStaysDown;
    }
  };

  /// The plan must outlive this.
  explicit EntryNodes(const Plan& plan);

  void observe(const NodeObservation& observation);
  /// `asked`: the node that the examiner asked; kNoNode: the request was the load's.
  void completed(const Op& completion, NodeId asked);
  void excuse(NodeId node, Absence absence);
  /// The others are no longer listed or asked. A new member must serve as all first members did.
  void set_members(const std::vector<NodeId>& members);
  void restarted(NodeId node, MonotonicTime now);
  /// Until then, all nodes count as starting, because they may be waiting for their next retry.
  void postpone_limits(MonotonicTime outage_began, MonotonicTime until) {
    first_outage_ = first_outage_.value_or(outage_began);
    postponed_until_ = until;
  }
  /// While the limits are postponed: when the first long outage began.
  [[nodiscard]] std::optional<MonotonicTime> outage_behind_delay(MonotonicTime now) const {
    return postponed_until_ > now ? first_outage_ : std::nullopt;
  }
  /// The restarted nodes that are within their start_timeout.
  [[nodiscard]] std::vector<NodeId> starting_nodes(MonotonicTime now) const;
  /// Earlier answers no longer show that a node is alive.
  void fault_active();
  void fault_began();
  void healed();

  /// The members, but no twins.
  [[nodiscard]] const std::map<NodeId, Node>& all() const { return nodes_; }
  /// Never empty.
  [[nodiscard]] const std::vector<NodeId>& entries() const { return entries_; }
  [[nodiscard]] const Node& at(NodeId node) const {
    return (nodes_.contains(node) ? nodes_ : others_).at(node);
  }
  [[nodiscard]] bool is_alive(NodeId node) const { return at(node).reports_role || at(node).answers; }
  /// Whether the run proves nothing if this node is not alive. Without `status`, nobody can know that of a
  /// node that gets no requests.
  [[nodiscard]] bool must_be_alive(NodeId node) const;
  [[nodiscard]] bool is_passive(NodeId node) const;
  [[nodiscard]] bool is_excused(NodeId node) const {
    return others_.contains(node) || at(node).absence != Absence::kNone;
  }
  /// Whether the node is known to serve also when it does not lead.
  [[nodiscard]] bool serves_as_follower(NodeId node) const;
  /// Whether the node may have data of its own, which the load never touched. Its answers must not be checked
  /// together with those of the other nodes.
  [[nodiscard]] bool stands_apart(NodeId node) const {
    return plan_.system.independent_nodes && !at(node).has_load && serves_as_follower(node);
  }
  [[nodiscard]] bool had_faults() const { return had_faults_; }
  /// False for lock clients, which choose their nodes themselves.
  [[nodiscard]] bool can_ask_one_node() const { return can_ask_one_node_; }
  /// Until when a restarted node may still be starting. None: no node is.
  [[nodiscard]] std::optional<MonotonicTime> starting_until(MonotonicTime now) const;
  /// The only node that may be starting never answers by itself, but the entry nodes refused requests without
  /// it.
  [[nodiscard]] bool entries_show_start(MonotonicTime now) const;
  /// The nodes that may be starting never answer by themselves, and data is gone that they did not take.
  [[nodiscard]] bool has_loss_apart_from_start(MonotonicTime now) const;
  /// Whether leadership has moved from an entry node to another one, or may have done so unseen.
  [[nodiscard]] bool leader_may_have_left() const;

 private:
  void add_entry(NodeId node);
  [[nodiscard]] Node* find(NodeId node);
  static void show_life(Node& node);

  const Plan& plan_;
  const bool can_ask_one_node_;
  std::map<NodeId, Node> nodes_;
  std::map<NodeId, Node> others_;  ///< spares, and nodes that were removed or may have been
  std::vector<NodeId> entries_;    ///< sorted
  bool had_faults_ = false;
  bool refused_before_faults_ = false;  ///< a request of the load
  // Since the latest fault began.
  bool refused_ = false;
  std::set<NodeId> restarted_;
  bool has_roles_ = false;  ///< some node has reported one
  NodeId leader_;           ///< the latest to say so
  bool entry_has_led_ = false;
  std::optional<MonotonicTime> first_outage_;
  std::optional<MonotonicTime> postponed_until_;
  VanishedElements vanished_;
};

}  // namespace ordeal
