#include "controller/run/member_changes.h"

#include "checkers/detail_members.h"
#include "controller/plan/member_rules.h"
#include "controller/run/examiner/entry_nodes.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

using Action = MemberStep::Action;

constexpr Duration kNextNodeAfter = milliseconds(200);
constexpr Duration kTakesEffectWithin = milliseconds(50);
constexpr Duration kStartAgainAfter = seconds(1);

bool has_node(const std::vector<NodeId>& nodes, NodeId node) {
  return std::ranges::count(nodes, node) > 0;
}

std::vector<NodeId> with_nodes(std::vector<NodeId> nodes, const std::vector<NodeId>& more) {
  for (const NodeId node : without(more, nodes)) nodes.push_back(node);
  std::ranges::sort(nodes);
  return nodes;
}

}  // namespace

MemberChanges::MemberChanges(const Plan& plan) : system_(plan.system), members_(first_members(plan)) {
  for (auto n = static_cast<std::uint32_t>(members_.size()); n < plan.nodes; ++n) idle_.emplace(n + 1);
}

std::vector<NodeId> MemberChanges::certain_members() const {
  const std::vector<NodeId> staying = goal_ ? without(members_, goal_->removed) : members_;
  return staying.empty() ? members_ : staying;
}

std::vector<NodeId> MemberChanges::idle_nodes() const {
  std::set<NodeId> nodes = idle_;
  for (const auto& [node, stage] : joiners_) {
    if (stage < Joiner::kJoined) nodes.insert(node);
  }
  return {nodes.begin(), nodes.end()};
}

bool MemberChanges::is_outside(NodeId node) const {
  return !has_node(members_, node) || (goal_ && has_node(goal_->removed, node));
}

void MemberChanges::begin_change(const MembersFault& goal, NodeId leader, MonotonicTime now) {
  ORDEAL_CHECK(!task_);
  ORDEAL_CHECK(!goal_ || goal_->voters == goal.voters);
  if (!goal_) {
    ORDEAL_CHECK(without(with_nodes(members_, goal.added), goal.removed) == goal.voters);
    goal_ = goal;
    join_view_ = members_;
    for (const NodeId node : goal.added) joiners_[node] = Joiner::kUnwiped;
  }
  views_.clear();
  task_ = Task{
      true, system_.start_timeout, now, now, now, has_node(members_, leader) ? leader : members_.front()};
}

void MemberChanges::begin_comparison(Duration limit, MonotonicTime now) {
  ORDEAL_CHECK(!task_);
  views_.clear();
  task_ = Task{false, limit, now, now, now, certain_members().front()};
}

void MemberChanges::end_by(MonotonicTime deadline) {
  if (task_) task_->deadline = std::min(deadline, task_->deadline.value_or(deadline));
}

void MemberChanges::exited(NodeId node) {
  ORDEAL_CHECK(is_outside(node));
  idle_.insert(node);
}

/// The nodes that must agree.
std::vector<NodeId> MemberChanges::witnesses() const {
  return task_->changes ? goal_->voters : certain_members();
}

bool MemberChanges::is_wanted(const std::vector<NodeId>& view) const {
  if (task_->changes) return view == goal_->voters;
  if (!goal_) return view == members_;
  // The open change may have got anywhere, but it must be the same place for all.
  return task_->agreeing.empty() || view == views_.at(*task_->agreeing.begin());
}

bool MemberChanges::take(const EnvironmentResult& result, MonotonicTime now) {
  if (!task_ || !task_->open || task_->open->first != result.id) return false;
  const MemberStep step = std::exchange(task_->open, std::nullopt)->second;
  const bool succeeded = result.outcome == EnvironmentOutcome::kVerified;
  if (result.outcome == EnvironmentOutcome::kUnsupported) broken_command_ = result.reason;
  if (step.action == Action::kList && succeeded) {
    std::vector<NodeId> view;
    for (const std::string& name : detail_texts(result.measured, "members"))
      view.push_back(parse_node_name(name));
    take_view(view, now);
  } else if (step.action == Action::kList) {
    task_->list_errors[step.node] = result.reason;
    views_.erase(step.node);
    task_->agreeing.erase(step.node);
    ask_next_node(now);
  } else if (!succeeded) {
    task_->command_error = result.reason;
    if (step.action == Action::kRestart) {
      task_->again = now + kStartAgainAfter;
      idle_.insert(step.node);
    }
  } else if (step.action == Action::kRestart) {
    Joiner& stage = joiners_.at(step.node);
    stage = std::max(stage, step.members.empty() ? Joiner::kWiped : Joiner::kStarted);
    if (!step.wipes)
      task_->again = now + (std::exchange(task_->has_started, true) ? kStartAgainAfter : kNextNodeAfter);
  } else {
    if (step.action == Action::kAdd) allow_start(step.member);
    task_->again = now + kTakesEffectWithin;
  }
  return true;
}

void MemberChanges::allow_start(NodeId node) {
  if (joiners_.at(node) == Joiner::kWiped) joiners_.at(node) = Joiner::kMayStart;
}

void MemberChanges::take_view(const std::vector<NodeId>& view, MonotonicTime now) {
  Task& task = *task_;
  const NodeId node = task.asked;
  task.list_errors.erase(node);
  task.agreeing.erase(node);
  const bool agrees = is_wanted(view);
  const bool is_witness = has_node(witnesses(), node);
  repeating_.erase(node);
  if (std::exchange(views_[node], view) == view) repeating_.insert(node);
  // Each node that joins gets the whole time.
  if (joiners_.contains(node) && has_node(view, node) &&
      std::exchange(joiners_.at(node), Joiner::kJoined) != Joiner::kJoined)
    task.quiet_since = now;
  for (const auto& [joiner, stage] : joiners_) {
    if (joiners_.contains(node) || !has_node(view, joiner)) continue;
    allow_start(joiner);
    join_view_ = view;
  }
  if (agrees) {
    if (is_witness) task.agreeing.insert(node);
    const std::vector<NodeId> left = without(witnesses(), {task.agreeing.begin(), task.agreeing.end()});
    task.command.reset();
    if (!left.empty()) task.asked = left.front();
    return;
  }
  // A removed node may never learn of its removal.
  if (is_witness) task.agreeing.clear();
  const std::optional<MemberStep> command = task.changes ? next_command(view) : std::nullopt;
  const auto next =
      std::ranges::find_if(joiners_, [](const auto& each) { return each.second != Joiner::kJoined; });
  // This node is to be asked for the addition, once the new one is wiped.
  if (task.changes && next != joiners_.end() && next->second == Joiner::kUnwiped &&
      !has_node(view, next->first)) {
    task.again = now + kTakesEffectWithin;
    return;
  }
  if (!command || command == task.command) return ask_next_node(now);
  task.command = command;
  task.is_command_due = true;
}

/// Nodes join first, so that the cluster is never too small. None: this view needs time and no command.
std::optional<MemberStep> MemberChanges::next_command(const std::vector<NodeId>& view) const {
  const NodeId asked = task_->asked;
  for (const auto& [node, stage] : joiners_) {
    const bool is_ready = stage >= (system_.members->starts_first ? Joiner::kStarted : Joiner::kWiped);
    // A node that joins has an older view than the others.
    if (!has_node(view, node) && is_ready && !joiners_.contains(asked))
      return MemberStep{Action::kAdd, asked, node, with_nodes(view, {node})};
    if (!has_node(view, node) || stage != Joiner::kJoined) return std::nullopt;
  }
  for (const NodeId node : goal_->removed) {
    if (has_node(view, node)) return MemberStep{Action::kRemove, asked, node, without(view, {node})};
  }
  return std::nullopt;
}

void MemberChanges::ask_next_node(MonotonicTime now) {
  const std::vector<NodeId> nodes = task_->changes ? with_nodes(members_, goal_->added) : witnesses();
  const auto next = std::ranges::upper_bound(nodes, task_->asked);
  task_->asked = next == nodes.end() ? nodes.front() : *next;
  task_->command.reset();
  task_->again = now + kNextNodeAfter;
}

/// A node is wiped only before it is added, because afterwards it may have voted. It may well exit while it
/// cannot reach the others.
std::optional<MemberStep> MemberChanges::next_restart(const IsStruck& is_struck) const {
  for (const auto& [node, stage] : joiners_) {
    MemberStep step{Action::kRestart, node, node, with_nodes(join_view_, {node}), stage == Joiner::kUnwiped};
    if (stage == Joiner::kUnwiped && !system_.members->starts_first) step.members.clear();
    // Its removal was shown by all members, but a system may have taken that back since.
    const auto lists_it = [id = node](const auto& view) { return has_node(view.second, id); };
    const bool is_out = !views_.empty() && std::ranges::none_of(views_, lists_it);
    const bool is_due = (stage == Joiner::kUnwiped && is_out) || stage == Joiner::kMayStart ||
                        (stage >= Joiner::kStarted && idle_.contains(node));
    if (is_due && !is_struck(node)) return step;
    if (stage != Joiner::kJoined) break;
  }
  return std::nullopt;
}

std::optional<MemberStep> MemberChanges::next_request(const IsStruck& is_struck) {
  Task& task = *task_;
  if (std::exchange(task.is_command_due, false)) return task.command;
  if (std::optional<MemberStep> restart = task.changes ? next_restart(is_struck) : std::nullopt) {
    // Before the answer, because the news of its next exit may come sooner.
    idle_.erase(restart->node);
    return restart;
  }
  const bool has_started = !joiners_.contains(task.asked) || joiners_.at(task.asked) >= Joiner::kStarted;
  if (!has_started || idle_.contains(task.asked)) return std::nullopt;
  return MemberStep{Action::kList, task.asked, task.asked, members_};
}

std::optional<EnvironmentResult> MemberChanges::run_due(MonotonicTime now, bool has_faults,
                                                        const IsStruck& is_struck, const Ask& ask) {
  if (!task_) return std::nullopt;
  Task& task = *task_;
  if (has_faults) task.quiet_since = now;
  if (!broken_command_.empty()) return finish(EnvironmentOutcome::kUnverified, broken_command_);
  // A node may have exited since it showed the members.
  std::erase_if(task.agreeing, [&](NodeId node) { return idle_.contains(node); });
  if (task.agreeing.size() == witnesses().size()) return finish(EnvironmentOutcome::kVerified, "");
  // The answer that is awaited says what went wrong, and a restart must not be left half done.
  const bool is_over = now >= task.quiet_since + task.limit || (task.deadline && now >= *task.deadline);
  if (is_over && !task.open) return finish(EnvironmentOutcome::kDeclined, obstacle());
  if (task.open || now < task.again) return std::nullopt;
  if (const std::optional<MemberStep> step = next_request(is_struck)) {
    task.open.emplace(ask(*step), *step);
  } else {
    ask_next_node(now);
    task.again = now + kTakesEffectWithin;
  }
  return std::nullopt;
}

std::optional<MonotonicTime> MemberChanges::next_due() const {
  return task_ && !task_->open ? std::optional(task_->again) : std::nullopt;
}

std::string MemberChanges::obstacle() const {
  const std::vector<NodeId> nodes = witnesses();
  for (const NodeId node : nodes) {
    const std::vector<NodeId>& wanted = task_->changes ? nodes : members_;
    if (!views_.contains(node) || views_.at(node) == wanted || joiners_.contains(node)) continue;
    return fmt::format("{} lists {} as the members, and not {}{}", node_name(node),
                       name_nodes(views_.at(node)), name_nodes(wanted),
                       task_->command_error.empty() ? "" : ". " + task_->command_error);
  }
  for (const NodeId node : nodes) {
    if (task_->list_errors.contains(node)) return task_->list_errors.at(node);
  }
  return task_->command_error.empty() ? "not all members have shown it yet" : task_->command_error;
}

EnvironmentResult MemberChanges::finish(EnvironmentOutcome outcome, std::string reason) {
  const Task task = *std::exchange(task_, std::nullopt);
  if (task.changes && outcome == EnvironmentOutcome::kVerified) {
    members_ = std::exchange(goal_, std::nullopt)->voters;
    joiners_.clear();
  }
  // A change disturbs the cluster from its first command on.
  return {{}, outcome, std::move(reason), task.began, task.began, Value()};
}

}  // namespace ordeal
