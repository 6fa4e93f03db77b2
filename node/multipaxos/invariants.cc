#include "node/multipaxos/invariants.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::multipaxos {

namespace {

Violation violation(std::string_view invariant, std::string text, LogIndex entry = {}) {
  return Violation{std::string(invariant), std::move(text), entry};
}

/// Only of new acceptances: a restart can turn a slot that was learned, without a promise, into an open one.
std::optional<Violation> check_accepts(const Inspection& now, const std::map<LogIndex, Mark>& before) {
  for (const Mark& mark : now.marks) {
    if (mark.index <= now.chosen || mark.ballot <= now.promised) continue;
    const auto old = before.find(mark.index);
    if (old != before.end() && old->second.ballot == mark.ballot) continue;
    return violation(
        "monotonicity",
        fmt::format("{} accepts slot {} in ballot {}, but its promise stays at {}", node_name(now.node),
                    mark.index, to_text(mark.ballot), to_text(now.promised)),
        mark.index);
  }
  return std::nullopt;
}

}  // namespace

std::optional<Violation> check_transition(const Inspection& before, const Inspection& after) {
  const auto name = [&] { return node_name(after.node); };
  if (after.promised < before.promised) {
    return violation("monotonicity", fmt::format("{} lowered its promise from ballot {} to {}", name(),
                                                 to_text(before.promised), to_text(after.promised)));
  }
  if (after.chosen < before.chosen || after.applied < before.applied || after.start < before.start) {
    return violation("monotonicity", fmt::format("{} moved back before slot {}, which it knew to be chosen",
                                                 name(), before.chosen));
  }
  if (after.applied > after.chosen) {
    return violation("monotonicity",
                     fmt::format("{} has executed slot {}, but slots are chosen only up to {}", name(),
                                 after.applied, after.chosen));
  }
  return std::nullopt;
}

std::optional<Violation> ClusterInvariants::observe(const Protocol& core) {
  inspect(core, LogIndex{UINT64_MAX}, now_);
  Known& known = nodes_[{now_.node, now_.folder}];
  if (known.running && now_ == known.seen) return std::nullopt;  // As after every other step.
  const bool back = !std::exchange(known.running, true);
  LogIndex chosen_before;
  if (!back) {
    if (auto broken = check_transition(known.seen, now_)) return broken;
    chosen_before = known.seen.chosen;
  }
  const LogIndex marks_from = back ? LogIndex{1} : std::min(known.volatile_from, chosen_before + 1);
  inspect(core, marks_from, now_);
  std::swap(known.seen, now_);
  if (auto broken = back ? std::nullopt : check_accepts(known.seen, known.slots)) return broken;
  const std::map<LogIndex, Mark> before = back ? std::exchange(known.slots, {}) : std::map<LogIndex, Mark>();
  follow_slots(known, marks_from);
  if (auto broken = back ? check_return(known, before) : std::nullopt) return broken;
  if (known.seen.promise_durable) known.kept_promise = std::max(known.kept_promise, known.seen.promised);
  auto broken = check_state(known, chosen_before);
  known.seen.marks.clear();  // They are in known.slots.
  return broken;
}

void ClusterInvariants::stopped(NodeId node) {
  for (auto& [voter, known] : nodes_) known.running = known.running && voter.first != node;
}

void ClusterInvariants::follow_slots(Known& known, LogIndex marks_from) {
  const Inspection& now = known.seen;
  for (const Mark& mark : now.marks) {
    const auto old = known.slots.find(mark.index);
    const bool was_there = old != known.slots.end() && old->second.value == mark.value &&
                           (old->second.durable || known.rewritten.contains(mark.index));
    if (was_there && !mark.durable) {
      known.rewritten.insert(mark.index);
    } else {
      known.rewritten.erase(mark.index);
    }
  }
  known.rewritten.erase(known.rewritten.begin(), known.rewritten.upper_bound(now.start));
  // A chosen slot may be out of memory before anybody looked again.
  known.slots.erase(known.slots.lower_bound(marks_from), known.slots.end());
  known.volatile_from = now.last + 1;
  for (const Mark& mark : now.marks) {
    known.slots.insert_or_assign(mark.index, mark);
    if (!mark.durable) known.volatile_from = std::min(known.volatile_from, mark.index);
  }
  known.slots.erase(known.slots.begin(), known.slots.upper_bound(now.start));
}

std::optional<Violation> ClusterInvariants::check_return(const Known& known,
                                                         const std::map<LogIndex, Mark>& before) const {
  const Inspection& now = known.seen;
  if (now.promised < known.kept_promise) {
    return violation("durability",
                     fmt::format("{} restarted with a promise for ballot {}, but it had promised {}",
                                 node_name(now.node), to_text(now.promised), to_text(known.kept_promise)));
  }
  for (const auto& [index, mark] : before) {
    // What is chosen may be out of memory; the chain stands for it.
    if (!mark.durable || index <= now.chosen) continue;
    const auto found = known.slots.find(index);
    if (found != known.slots.end() && found->second.ballot >= mark.ballot) continue;
    return violation("durability",
                     fmt::format("{} restarted without slot {}, which it had reported as durable",
                                 node_name(now.node), index),
                     index);
  }
  return std::nullopt;
}

std::optional<Violation> ClusterInvariants::check_state(Known& known, LogIndex chosen_before) {
  const Inspection& now = known.seen;
  if (auto broken = check_leader(now)) return broken;
  for (const Mark& mark : now.marks) {
    if (auto broken = check_mark(now.node, mark)) return broken;
  }
  for (LogIndex index = std::max(chosen_before, now.start) + 1; index <= now.chosen; ++index) {
    if (auto broken = check_choice(known, index)) return broken;
  }
  committed_ = std::max(committed_, now.chosen);
  const auto [chain, first] = chains_.emplace(now.chosen, now.chain);
  if (!first && chain->second != now.chain) {
    return violation("agreement",
                     fmt::format("{} has different values up to slot {} than another node",
                                 node_name(now.node), now.chosen),
                     now.chosen);
  }
  return std::nullopt;
}

std::optional<Violation> ClusterInvariants::check_leader(const Inspection& node) {
  if (!node.leader) return std::nullopt;
  const auto [leader, first] = leaders_.emplace(node.ballot, node.node);
  if (leader->second == node.node) return std::nullopt;
  return violation("one-leader-a-ballot",
                   fmt::format("{} and {} both lead ballot {}", node_name(leader->second),
                               node_name(node.node), to_text(node.ballot)));
}

ClusterInvariants::Slot& ClusterInvariants::slot(LogIndex index) {
  if (slots_.size() <= index.value()) slots_.resize(index.value() + 1);
  return slots_[index.value()];
}

std::optional<Violation> ClusterInvariants::check_mark(NodeId node, const Mark& mark) {
  Slot& known = slot(mark.index);
  // Kept in the order of their ballots: proposers that duel leave thousands in each open slot.
  const auto place = std::partition_point(known.proposals.begin(), known.proposals.end(),
                                          [&](const Proposal& each) { return each.ballot < mark.ballot; });
  if (place != known.proposals.end() && place->ballot == mark.ballot) {
    if (place->value == mark.value) return std::nullopt;
    return violation("one-value-a-ballot",
                     fmt::format("{} has a different value in slot {} for ballot {} than another node",
                                 node_name(node), mark.index, to_text(mark.ballot)),
                     mark.index);
  }
  known.proposals.insert(place, {mark.ballot, mark.value});
  if (!known.chosen || mark.ballot < known.chosen->ballot || mark.value == known.chosen->value)
    return std::nullopt;
  return violation(
      "agreement",
      fmt::format("{} accepts a value in slot {} for ballot {}, but a different one was chosen in ballot {}",
                  node_name(node), mark.index, to_text(mark.ballot), to_text(known.chosen->ballot)),
      mark.index);
}

std::optional<Violation> ClusterInvariants::check_choice(const Known& known, LogIndex index) {
  const auto mark = known.slots.find(index);
  if (mark == known.slots.end()) return std::nullopt;  // Not in memory: an earlier life checked it.
  Slot& at = slot(index);
  const Proposal value{mark->second.ballot, mark->second.value};
  if (at.chosen && at.chosen->value != value.value) {
    return violation(
        "agreement",
        fmt::format("{} considers a value chosen in slot {} that differs from the one chosen before",
                    node_name(known.seen.node), index),
        index);
  }
  if (!at.chosen) {
    at.chosen = value;
    for (const Proposal& later : at.proposals) {
      if (later.ballot <= value.ballot || later.value == value.value) continue;
      return violation(
          "agreement",
          fmt::format("{} chooses a value in slot {} for ballot {}, but ballot {} has a different one",
                      node_name(known.seen.node), index, to_text(value.ballot), to_text(later.ballot)),
          index);
    }
  }
  const bool counted = known.seen.leader && value.ballot == known.seen.ballot;
  return counted ? check_quorum(known, mark->second) : std::nullopt;
}

std::optional<Violation> ClusterInvariants::check_quorum(const Known& leader, const Mark& mark) const {
  const Eras eras(leader.seen.eras);
  const std::vector<NodeId>& voters = eras.at(mark.index).voters;
  std::size_t copies = 0;
  for (const NodeId voter : voters) {
    const auto known = nodes_.find({voter, folder_of(eras.at(mark.index).folders, voter)});
    if (known == nodes_.end()) continue;
    const auto copy = known->second.slots.find(mark.index);
    if (copy == known->second.slots.end()) {
      // Executed, or out of memory: an older entry than any that matters here.
      copies += mark.index <= known->second.seen.chosen && !known->second.seen.installing ? 1 : 0;
    } else if (copy->second.value == mark.value) {
      // To install a snapshot is to sync everything, and the core is told of both together.
      const bool on_disk = copy->second.durable || known->second.rewritten.contains(mark.index);
      copies += on_disk || known->second.seen.installing ? 1 : 0;
    }
  }
  if (copies >= accept_quorum(voters.size(), leader.seen.quorum)) return std::nullopt;
  return violation("quorum-durability",
                   fmt::format("{} considers slot {} chosen, but it is durable on only {} of {} nodes",
                               node_name(leader.seen.node), mark.index, copies, voters.size()),
                   mark.index);
}

}  // namespace ordeal::multipaxos
