// Rule 5 of the verdict: which exits of a node a fault excuses, and for how long.

#include "checkers/simple/fault_times.h"
#include "checkers/simple/platform_ends.h"
#include "checkers/simple/round_terms.h"
#include "controller/run/run_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {

/// Kills that the plan asked for are told by their fault.
void RunLoop::State::on(const NodeDeath& death) {
  if (faults.has_restarted_cold()) return faults.crashed(death.node);
  if (!death.cause.empty()) return record_platform_end(death);
  const bool is_lost = death.outside && death.node == troubled;
  // The news may come only after the heal.
  const bool was_stopped = faults.take_untold_end(death.node, now.monotonic - death.lead);
  if (death.outside && !is_lost &&
      (faults.may_have_killed(death.node) || (was_stopped && death.lead > Duration())))
    return;
  const bool is_damaged = faults.has_damaged(death.node) || stopped_nodes.contains(death.node);
  if (!death.outside && is_damaged && !death.bad_access) return stop_at_damage(death);
  // A program that is refused memory may use the null pointer, but no error of a disk leads to that.
  const bool is_explained = !death.bad_access || faults.is_short_of_memory(death.node);
  if (!death.outside && !is_damaged && is_explained && faults.may_have_broken(death.node)) {
    broken_nodes.insert(death.node);
    record_excused_exit(death);
    return faults.broke(death);
  }
  if (!death.outside && !death.bad_access && may_exit_late(death.node)) {
    record_excused_exit(death);
    if (faults.may_have_killed(death.node)) return;  // That heal starts it.
    return faults.restart({death.node}, FaultRunner::Restart::kAfterLateExit, now.monotonic, *output);
  }
  const bool is_late = !death.outside && faults.may_be_dying(death.node, now.monotonic);
  const bool is_crash = !death.outside && !is_late;
  if (!death.outside) faults.crashed(death.node);
  record_exit(is_crash ? "crash" : "killed", death);
  std::string what = fmt::format("{} {} with {}", node_name(death.node),
                                 death.outside ? "was killed from outside" : "crashed", death.how);
  had_crash = had_crash || is_crash;
  // The crash decides the verdict, so the examiner need not wait for this node in each of its last steps.
  if (is_crash && recovery_start && examiner.is_in_charge())
    examiner.nodes().excuse(death.node, EntryNodes::Absence::kMayStayAway);
  if (death.outside) tally.blame("killed-from-outside", what);
  if (is_late) tally.blame("died-after-fault", what + " just after a memory fault, which may be the cause");
  output->notes.push_back(std::move(what));
  // No later round could recover.
  if (is_lost && random_rounds && !std::exchange(has_lost_node, true)) {
    output->notes.push_back(
        fmt::format("the run ends, because {} cannot be started again", node_name(death.node)));
    hurried = true;
  }
}

/// An orderly stop after an error takes its time. A node without requests cannot show that it has got over
/// it.
bool RunLoop::State::may_exit_late(NodeId node) {
  const std::optional<MonotonicTime> healed = faults.shaken_since(node);
  if (!healed) return false;
  return now.monotonic <= *healed + (examiner.nodes().at(node).served
                                         ? plan.expect_recovery
                                         : std::min(plan.expect_recovery, seconds(5)));
}

void RunLoop::State::record_exit(std::string_view f, const NodeDeath& death) {
  Op op = make_op(kNemesisProcess, f, {}, Value::Map{{"node", node_name(death.node)}, {"how", death.how}});
  op.error = death.words;
  recorder.append(std::move(op), now.monotonic, *output);
}

void RunLoop::State::record_excused_exit(const NodeDeath& death) {
  if (!examiner.is_in_charge()) return;
  record_exit(kNodeExited, death);
  output->notes.push_back(
      fmt::format("{} exited with {}, which its fault excuses", node_name(death.node), death.how));
}

/// verdict/release/platform_ends.cc judges it.
void RunLoop::State::record_platform_end(const NodeDeath& death) {
  const MonotonicTime earliest = now.monotonic - death.lead;
  Value::Map value{{"node", node_name(death.node)},
                   {"cause", death.cause},
                   {"earliest", std::max(Duration(), recorder.since_start(earliest)).ns()}};
  if (faults.has_held(death.node, earliest)) {
    value.emplace("excused", true);
  } else if (random_rounds && random_rounds->is_in_long_round()) {
    // A restart is a fair answer to a long outage of a dependency. The data and the recovery still count.
    value.emplace("excused", std::string(kLongOutage));
  }
  Op op = make_op(kNemesisProcess, kNodeEnded, {}, std::move(value));
  op.error = death.how;
  recorder.append(std::move(op), now.monotonic, *output);
  output->notes.push_back(fmt::format("{} was ended by {}", node_name(death.node), death.how));
}

void RunLoop::State::stop_at_damage(const NodeDeath& death) {
  examiner.nodes().excuse(death.node, faults.will_repair(death.node) ? EntryNodes::Absence::kUntilRepaired
                                                                     : EntryNodes::Absence::kStaysDown);
  faults.crashed(death.node);
  repaired.erase(death.node);
  const std::string words = death.words.empty() ? "" : ": " + death.words;
  if (!stopped_nodes.insert(death.node).second)
    return output->notes.push_back(
        fmt::format("{} stopped again with {}{}", node_name(death.node), death.how, words));
  record_exit(kNodeStopped, death);
  output->notes.push_back(fmt::format("{} stopped with {}, as a node with damaged files may{}",
                                      node_name(death.node), death.how, words));
}

/// A node without requests and without `status` is never seen to serve again. It gets the time in which it
/// must, or its excuse would last for the rest of the run.
void RunLoop::State::follow_unseen_repairs() {
  EntryNodes& nodes = examiner.nodes();
  const Duration limit =
      plan.expect_recovery + (plan.system.declares_start_timeout ? plan.system.start_timeout : Duration());
  // Else the time of an outage would be split, and neither part might exceed the limit.
  const bool is_serving =
      std::ranges::any_of(nodes.all(), [](const auto& each) { return each.second.answers; });
  for (const auto& [node, shown] : nodes.all()) {
    if (shown.absence != EntryNodes::Absence::kUntilRepaired || shown.was_alive || faults.has_damaged(node)) {
      repaired.erase(node);
    } else if (repaired.try_emplace(node, now.monotonic).second) {
      tally.leave_unchecked("node-stopped",
                            fmt::format("the exits and the logs of {} for {} after its repair, because it "
                                        "answers no requests that would show when it serves again",
                                        node_name(node), to_text(limit)));
    } else if (is_serving && now.monotonic > repaired.at(node) + limit) {
      nodes.excuse(node, EntryNodes::Absence::kNone);
    }
  }
}

void RunLoop::State::name_stopped_nodes() {
  for (const auto& [node, shown] : examiner.nodes().all()) {
    if (shown.has_stopped())
      tally.leave_unchecked("node-stopped",
                            fmt::format("the data on {}, which stopped with damaged files", node_name(node)));
  }
}

void RunLoop::State::follow_damage() {
  if (!stopped_nodes.empty()) follow_unseen_repairs();
  EntryNodes& nodes = examiner.nodes();
  for (const NodeId node : faults.take_changed_for_good())
    nodes.excuse(node, EntryNodes::Absence::kMayStayAway);
  std::erase_if(broken_nodes, [&](NodeId node) {
    if (faults.may_have_broken(node)) return false;
    nodes.restarted(node, now.monotonic);
    return true;
  });
  std::erase_if(stopped_nodes, [&](NodeId node) {
    if ((nodes.all().contains(node) && nodes.at(node).has_stopped()) || phase == RunPhase::kDone)
      return false;
    faults.seen_running(node);
    recorder.append(make_op(kNemesisProcess, kNodeServing, {}, Value::Map{{"node", node_name(node)}}),
                    now.monotonic, *output);
    return true;
  });
  agreement.excuse(stopped_nodes);
  const std::vector<NodeId> flipped = faults.take_flipped();
  if (!flipped.empty()) live.reset();  // The reads also go to keys that it has forgotten.
  for (const NodeId node : examiner.read_damage(flipped, now, interrupted || !load_began, *output))
    faults.damage_read(node);
}

}  // namespace ordeal
