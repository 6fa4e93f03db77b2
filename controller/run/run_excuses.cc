// Rule 5 of the verdict: which exits of a node a fault excuses, and for how long.

#include "checkers/simple/fault_times.h"
#include "checkers/simple/platform_ends.h"
#include "checkers/simple/round_terms.h"
#include "controller/run/run_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {

/// `was_stopped`: a fault has stopped the node lately, and no earlier news has told of that.
RunLoop::State::Exit RunLoop::State::judge_exit(const NodeDeath& death, bool was_stopped) const {
  const NodeId node = death.node;
  // The news may come only after the heal.
  const bool is_planned = death.outside && node != troubled && (faults.may_have_killed(node) || was_stopped);
  if (faults.has_restarted_cold()) return is_planned ? Exit::kAskedFor : Exit::kAfterTheChecks;
  if (!death.cause.empty()) return Exit::kByPlatform;
  if (faults.members().is_outside(node) && !death.bad_access)
    return death.outside ? Exit::kAskedFor : Exit::kOfNonMember;
  if (death.outside) return is_planned ? Exit::kAskedFor : Exit::kFromOutside;
  const bool is_damaged = faults.has_damaged(node) || stopped_nodes.contains(node);
  if (is_damaged && !death.bad_access) return Exit::kAtDamage;
  // A program that is refused memory may use the null pointer, but no error of a disk leads to that.
  const bool is_explained = !death.bad_access || faults.is_short_of_memory(death.node);
  if (!is_damaged && is_explained && faults.may_have_broken(node)) return Exit::kDuringFault;
  // An orderly stop after an error takes its time. A driver may have moved to another node meanwhile, so the
  // answers to clients do not show that this one has got over the error.
  const std::optional<MonotonicTime> healed = faults.shaken_since(node);
  if (!death.bad_access && !death.has_synced_again && healed &&
      now.monotonic <= *healed + plan.expect_recovery)
    return Exit::kAfterDiskFault;
  if (faults.may_be_dying(node, now.monotonic)) return Exit::kAfterMemoryFault;
  if (!death.side_effect.empty()) return Exit::kSideEffect;
  // Nobody sees a signal that a program handles. Only a fault nearby is a likelier cause.
  if (death.looks_orderly && !faults.was_active_since(now.monotonic - plan.expect_recovery))
    return Exit::kPerhapsFromOutside;
  return Exit::kCrash;
}

void RunLoop::State::on(const NodeDeath& death) {
  // Every environment polls for ends, so the examiner's own restart can be over before the news of its stop.
  constexpr Duration kNewsDelay = seconds(2);
  const bool was_stopped =
      death.cause.empty() &&
      faults.take_untold_end(death.node, now.monotonic - std::max(death.lead, kNewsDelay));
  switch (const Exit exit = judge_exit(death, was_stopped)) {
    case Exit::kAskedFor:
      if (!death.words.empty())
        output->notes.push_back(fmt::format("{}: {}", node_name(death.node), death.words));
      return;
    case Exit::kAfterTheChecks:
      if (!death.outside) record_exit(kExitAtColdRead, death);
      return faults.crashed(death.node);
    case Exit::kByPlatform:
      return record_platform_end(death);
    case Exit::kOfNonMember:
      record_exit(kNodeExited, death);
      output->steps.push_back(fmt::format("{} exited with {}. It is not a full member, so it may",
                                          node_name(death.node), death.how));
      return faults.members().exited(death.node);
    case Exit::kAtDamage:
      return stop_at_damage(death);
    case Exit::kDuringFault:
      broken_nodes.insert(death.node);
      record_excused_exit(death);
      return faults.broke(death);
    case Exit::kAfterDiskFault:
      record_excused_exit(death);
      if (faults.may_have_killed(death.node)) return;  // That heal starts it.
      return faults.restart({death.node}, FaultRunner::Restart::kAfterLateExit, now.monotonic, *output);
    default:
      return record_unexcused_exit(death, exit);
  }
}

void RunLoop::State::record_unexcused_exit(const NodeDeath& death, Exit exit) {
  const bool is_crash = exit == Exit::kCrash;
  if (!death.outside) faults.crashed(death.node);
  record_exit(is_crash ? "crash" : "killed", death);
  const bool may_be_innocent = exit == Exit::kSideEffect || exit == Exit::kPerhapsFromOutside;
  const char* verb = death.outside ? "was killed from outside" : may_be_innocent ? "exited" : "crashed";
  const std::string what = fmt::format("{} {} with {}", node_name(death.node), verb, death.how);
  output->notes.push_back(what);
  had_crash = had_crash || is_crash;
  // The crash decides the verdict, so the examiner need not wait for this node in each of its last steps.
  if (is_crash && recovery_start && examiner.is_in_charge())
    examiner.nodes().excuse(death.node, EntryNodes::Absence::kMayStayAway);
  if (is_crash && death.looks_orderly)
    output->notes.emplace_back(
        "Ordeal cannot see whether another program sent it SIGTERM. Its log may say so");
  if (exit == Exit::kFromOutside) tally.blame("killed-from-outside", what);
  if (exit == Exit::kPerhapsFromOutside)
    tally.blame("killed-from-outside",
                what +
                    ", and no fault was near. Another program may have sent it SIGTERM. If it ends on "
                    "purpose, list the code under node.restart");
  if (exit == Exit::kAfterMemoryFault)
    tally.blame("died-after-fault", what + " just after a memory fault, which may be the cause");
  if (exit == Exit::kSideEffect) tally.blame("environment-failed", what + ". " + death.side_effect);
  // No later round could recover.
  const bool is_lost = death.outside && death.node == troubled;
  if (is_lost && random_rounds && !std::exchange(has_lost_node, true)) {
    output->notes.push_back(
        fmt::format("the run ends, because {} cannot be started again", node_name(death.node)));
    hurried = true;
  }
  // No heal starts this node again, and its outage must not count against the system.
  if (may_be_innocent) has_lost_node = hurried = true;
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
