#pragma once
// Changes the members of an external system with its three commands (docs/formats/system.md#members).
//
// A change has a goal. One node is asked for its view, and then for the first step from there to the goal.
// It gets the next step once its view shows that one, and otherwise the next node is asked. No answer of
// `add` or `remove` is trusted, because a command that failed may take effect, and one that succeeded may be
// rolled back. The change has happened when all members of the goal show it, with no other view in between.
// Only then may a removed node be wiped, because until then it may still vote.
//
// A change that is given up stays open, and the next request for a change repeats it.

#include "controller/plan/plan.h"
#include "controller/run/run_loop.h"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

/// The nemesis's line with the members' views after the last heal.
inline constexpr const char* kMemberViews = "member-views";

class MemberChanges {
 public:
  using Ask = std::function<EnvironmentRequestId(MemberStep step)>;
  /// Whether a fault stops the node or acts on its machine.
  using IsStruck = std::function<bool(NodeId node)>;

  /// The plan must outlive this.
  explicit MemberChanges(const Plan& plan);

  /// The members before the open change.
  [[nodiscard]] const std::vector<NodeId>& members() const { return members_; }
  /// Those that must serve: the members before and after the open change.
  [[nodiscard]] std::vector<NodeId> certain_members() const;
  /// The nodes that run no program of the system, or that are about to be wiped.
  [[nodiscard]] std::vector<NodeId> idle_nodes() const;
  /// Whether the node is no member, or may not be one. Nothing is then expected of its process.
  [[nodiscard]] bool is_outside(NodeId node) const;
  /// Not shown by all members yet.
  [[nodiscard]] const std::optional<MembersFault>& open_change() const { return goal_; }
  [[nodiscard]] bool is_busy() const { return task_.has_value(); }
  /// A command is missing or prints nonsense. Empty: none has.
  [[nodiscard]] const std::string& broken_command() const { return broken_command_; }
  /// Of the latest task.
  [[nodiscard]] const std::map<NodeId, std::vector<NodeId>>& views() const { return views_; }

  /// The node has given its view more than once in a row, so that is not just a moment of a change.
  [[nodiscard]] bool has_repeated(NodeId node) const { return repeating_.contains(node); }

  /// Requires: it is not busy, and `goal` is the open change if there is one.
  void begin_change(const MembersFault& goal, NodeId leader, MonotonicTime now);
  /// Only waits until the certain members show the same members. Requires: it is not busy.
  void begin_comparison(Duration limit, MonotonicTime now);
  /// The task is given up at this time at the latest.
  void end_by(MonotonicTime deadline);
  /// Requires: is_outside(node).
  void exited(NodeId node);

  /// False: it answers another request.
  bool take(const EnvironmentResult& result, MonotonicTime now);
  /// Gives the task's result when it ends, without an id. kDeclined: it was given up. A task's time does not
  /// run while `has_faults`.
  [[nodiscard]] std::optional<EnvironmentResult> run_due(MonotonicTime now, bool has_faults,
                                                         const IsStruck& is_struck, const Ask& ask);
  [[nodiscard]] std::optional<MonotonicTime> next_due() const;

 private:
  /// Of a node that the open change adds. It only moves forward.
  enum class Joiner : std::uint8_t { kUnwiped, kWiped, kMayStart, kStarted, kJoined };
  struct Task {
    bool changes = false;
    Duration limit;
    MonotonicTime began;
    MonotonicTime quiet_since;
    MonotonicTime again;  ///< no request is sent before this
    NodeId asked;
    std::optional<MonotonicTime> deadline = {};
    std::set<NodeId> agreeing = {};          ///< since the last view that differed
    std::optional<MemberStep> command = {};  ///< the latest for `asked`
    bool is_command_due = false;
    bool has_started = false;  ///< some node
    std::optional<std::pair<EnvironmentRequestId, MemberStep>> open = {};
    std::string command_error = {};
    std::map<NodeId, std::string> list_errors = {};
  };

  [[nodiscard]] std::vector<NodeId> witnesses() const;
  [[nodiscard]] bool is_wanted(const std::vector<NodeId>& view) const;
  [[nodiscard]] std::optional<MemberStep> next_request(const IsStruck& is_struck);
  [[nodiscard]] std::optional<MemberStep> next_restart(const IsStruck& is_struck) const;
  [[nodiscard]] std::optional<MemberStep> next_command(const std::vector<NodeId>& view) const;
  void take_view(const std::vector<NodeId>& view, MonotonicTime now);
  void allow_start(NodeId node);
  void ask_next_node(MonotonicTime now);
  [[nodiscard]] std::string obstacle() const;
  [[nodiscard]] EnvironmentResult finish(EnvironmentOutcome outcome, std::string reason);

  const SystemPlan& system_;
  std::vector<NodeId> members_;
  std::set<NodeId> idle_;  ///< no member is
  std::optional<MembersFault> goal_;
  std::map<NodeId, Joiner> joiners_;
  std::vector<NodeId> join_view_;  ///< the members that a joining node is told of
  std::optional<Task> task_;
  std::map<NodeId, std::vector<NodeId>> views_;
  std::set<NodeId> repeating_;
  std::string broken_command_;
};

}  // namespace ordeal
