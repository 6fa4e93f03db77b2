#include "controller/run/examiner/entry_nodes.h"

#include "common/check.h"
#include "common/op_errors.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/member_rules.h"
#include "controller/plan/protocol_rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {

std::string name_nodes(const std::vector<NodeId>& nodes) {
  std::string text;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i > 0) text += i + 1 == nodes.size() ? " and " : ", ";
    text += node_name(nodes[i]);
  }
  return text;
}

std::string passive_advice(const std::vector<NodeId>& nodes) {
  std::vector<std::string> names(nodes.size());
  std::ranges::transform(nodes, names.begin(), node_name);
  return fmt::format("add `passive_nodes: [{}]` to system.yaml", fmt::join(names, ", "));
}

EntryNodes::EntryNodes(const Plan& plan) : plan_(plan), can_ask_one_node_(!uses_locks(plan)) {
  const std::vector<NodeId> named = entry_nodes(plan);
  for (const NodeId node : honest_nodes(plan)) {
    nodes_.try_emplace(node);
    if (std::ranges::count(named, node) > 0) add_entry(node);
  }
  if (plan.spares > 0) set_members(first_members(plan));
  ORDEAL_CHECK(!entries_.empty());
}

EntryNodes::Node* EntryNodes::find(NodeId node) {
  std::map<NodeId, Node>& nodes = nodes_.contains(node) ? nodes_ : others_;
  return nodes.contains(node) ? &nodes.at(node) : nullptr;
}

void EntryNodes::set_members(const std::vector<NodeId>& members) {
  if (std::ranges::equal(members, nodes_, {}, {}, [](const auto& each) { return each.first; })) return;
  const bool all_served = std::ranges::all_of(first_members(plan_),
                                              [this](NodeId node) { return at(node).served_before_faults; });
  for (const NodeId node : members) {
    if (!others_.contains(node)) continue;
    Node& joined = nodes_.insert(others_.extract(node)).position->second;
    joined.absence = Absence::kNone;
    joined.was_alive = true;
    joined.served = joined.served || all_served;
    joined.served_before_faults = joined.served_before_faults || all_served;
  }
  entries_.clear();
  for (auto each = nodes_.begin(); each != nodes_.end();) {
    const bool stays = std::ranges::binary_search(members, each->first);
    if (stays && each->second.is_entry) entries_.push_back(each->first);
    stays ? void(++each) : void(others_.insert(nodes_.extract(each++)));
  }
  // The nodes of client.nodes may all have left.
  if (entries_.empty()) add_entry(nodes_.begin()->first);
}

void EntryNodes::add_entry(NodeId node) {
  nodes_.at(node).is_entry = true;
  entries_.insert(std::ranges::upper_bound(entries_, node), node);
}

void EntryNodes::show_life(Node& node) {
  node.was_alive = true;
  node.starts_until.reset();
  if (node.absence == Absence::kUntilRepaired) node.absence = Absence::kNone;
  if (node.absence == Absence::kStaysDown) node.absence = Absence::kMayStayAway;
}

void EntryNodes::observe(const NodeObservation& observation) {
  Node* const node = find(observation.node);
  if (node == nullptr) return;
  node->reports_role = observation.reachable;
  if (!observation.reachable) return;
  has_roles_ = true;
  show_life(*node);
  if (observation.leader != observation.node) return;
  leader_ = observation.node;
  entry_has_led_ = entry_has_led_ || node->is_entry;
}

void EntryNodes::completed(const Op& completion, NodeId asked) {
  const NodeId id = completion.node == kNoNode ? asked : completion.node;
  if (!can_ask_one_node_ || find(id) == nullptr) return;
  Node& node = *find(id);
  const bool served = is_answer(completion);
  const bool answers = served || is_redirect(completion);
  if (answers) show_life(node);
  node.answers = node.answers || answers;
  node.served = node.served || served;
  node.served_before_faults = node.served_before_faults || (served && !had_faults_);
  if (plan_.system.declares_start_timeout && plan_.workload.name == "set" && completion.f == "read" && served)
    vanished_.read(id, completion);
  if (asked == kNoNode) {
    node.has_load = true;
    if (others_.contains(id)) return;
    if (!answers) (had_faults_ ? refused_ : refused_before_faults_) = true;
    // A passive node that the load reaches and that serves it, as a promoted standby does.
    if (served && !node.is_entry && plan_.client.policy.nodes.empty()) add_entry(id);
    return;
  }
  Node& entry = *find(asked);
  ORDEAL_CHECK(entry.is_entry);
  entry.takes_changes = answers;
  if (served) entry.stand_in = id == asked ? kNoNode : id;
  if (!served) entry.error = completion.error;
}

void EntryNodes::excuse(NodeId node, Absence absence) {
  if (!nodes_.contains(node)) return;
  Node& excused = nodes_.at(node);
  if (absence == Absence::kMayStayAway && excused.has_stopped()) absence = Absence::kStaysDown;
  excused.absence = absence;
  if (excused.has_stopped()) excused.answers = false;
}

void EntryNodes::restarted(NodeId node, MonotonicTime now) {
  if (!plan_.system.declares_start_timeout || !nodes_.contains(node)) return;
  restarted_.insert(node);
  if (!at(node).was_alive) vanished_.silent_node_restarted();
  nodes_.at(node).starts_until = now + plan_.system.start_timeout;
}

void EntryNodes::fault_active() {
  had_faults_ = true;
  healed();
}

void EntryNodes::fault_began() {
  refused_ = false;
  restarted_.clear();
  vanished_.fault_began();
}

bool EntryNodes::entries_show_start(MonotonicTime now) const {
  return postponed_until_ <= now && refused_ && !refused_before_faults_ && restarted_.size() == 1 &&
         std::ranges::all_of(nodes_, [&](const auto& each) {
           return each.second.starts_until <= now ||
                  (restarted_.contains(each.first) && !each.second.was_alive);
         });
}

bool EntryNodes::has_loss_apart_from_start(MonotonicTime now) const {
  const auto will_show_start = [&](const auto& each) {
    return each.second.starts_until > now && each.second.was_alive;
  };
  return postponed_until_ <= now && std::ranges::none_of(nodes_, will_show_start) && vanished_.any();
}

void EntryNodes::healed() {
  for (auto* nodes : {&nodes_, &others_}) {
    for (auto& [id, node] : *nodes) node.answers = false;
  }
}

bool EntryNodes::must_be_alive(NodeId node) const {
  const bool gets_requests = can_ask_one_node_ && at(node).is_entry && at(node).stand_in == kNoNode;
  return !is_passive(node) && (has_roles_ || gets_requests);
}

bool EntryNodes::is_passive(NodeId node) const {
  return std::ranges::count(plan_.system.passive_nodes, node) > 0 || at(node).absence == Absence::kStaysDown;
}

bool EntryNodes::serves_as_follower(NodeId node) const {
  const auto served = [](const auto& each) { return each.second.served_before_faults; };
  return at(node).served_before_faults && std::ranges::count_if(nodes_, served) > 1;
}

bool EntryNodes::leader_may_have_left() const {
  if (has_roles_) return entry_has_led_ && !at(leader_).is_entry;
  // Each of them may be a standby, which tells nobody who leads.
  return std::ranges::all_of(entries_, [this](NodeId node) { return is_passive(node); });
}

std::vector<NodeId> EntryNodes::starting_nodes(MonotonicTime now) const {
  std::vector<NodeId> starting;
  for (const auto& [id, node] : nodes_) {
    if (!node.reports_role && node.starts_until > now) starting.push_back(id);
  }
  return starting;
}

std::optional<MonotonicTime> EntryNodes::starting_until(MonotonicTime now) const {
  std::optional<MonotonicTime> latest = postponed_until_;
  for (const auto& [id, node] : nodes_) {
    if (!node.reports_role) latest = std::max(latest, node.starts_until);
  }
  return latest > now ? latest : std::nullopt;
}

}  // namespace ordeal
