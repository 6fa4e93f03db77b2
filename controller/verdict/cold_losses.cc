// Writes that were gone after the examiner's clean restart. A store that keeps its data in memory loses them
// too, so a control restarts a fresh copy in the same way.

#include "checkers/simple/judging.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/run/examiner/cold_reads.h"
#include "controller/timeline/effects.h"
#include "controller/verdict/commands/control.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

constexpr const char* kRestartKept = "kept";
constexpr const char* kRestartKeptKilled = "kept-after-kill";
constexpr const char* kRestartLost = "lost";

bool restart_was_forced(const HistoryTable& history) {
  return std::ranges::any_of(
      report::faults_of(history, /*with_restarts=*/true),
      [](const FaultRecord& fault) { return fault.is_restart && was_forced_to_stop(fault); });
}

}  // namespace

std::vector<NodeId> restarts_before_loss(const HistoryTable& history) {
  std::vector<NodeId> nodes;
  for (const std::size_t line : nemesis_lines(history, kOldWritesGone)) {
    for (const std::string& name : detail_texts(history.op(line).value, "nodes"))
      nodes.push_back(parse_node_name(name));
  }
  return nodes;
}

Value summarize_restarts(const HistoryTable& control) {
  if (control.find_name(kOldWritesGone)) return kRestartLost;
  if (!control.find_name(kColdRead)) return {};
  return restart_was_forced(control) ? kRestartKeptKilled : kRestartKept;
}

void judge_cold_losses(const RoundFacts& facts, Decision& decision) {
  for (const std::size_t line : nemesis_lines(facts.history, kExitAtColdRead)) {
    const Op exit = facts.history.op(line);
    mark_excused(
        "crashed",
        fmt::format("{} exited with {}{}", detail_text(exit.value, "node"), detail_text(exit.value, "how"),
                    exit.error.empty() ? "" : " (" + terminal_text(exit.error, 300) + ")"),
        "Ordeal was restarting nodes after its last check. To test that, add a shutdown to the plan",
        decision);
  }
  // The line of a run before release 0.6 names no nodes, and only excuses.
  const std::vector<NodeId> nodes = restarts_before_loss(facts.history);
  if (nodes.empty()) return;
  const std::size_t line = nemesis_lines(facts.history, kOldWritesGone).front();
  const std::string what = fmt::format("after a clean restart of {}, {}", name_nodes(nodes),
                                       terminal_text(detail_text(facts.history.op(line).value, "loss"), 500));
  const std::optional<Op> control = control_of(facts.history);
  const std::string fresh = control ? detail_text(control->value, "restart") : "";
  if (fresh == kRestartLost) {
    decision.unchecked.push_back(
        {"durability",
         fmt::format("durability, because the system keeps its data in memory. A fresh copy lost "
                     "writes in a clean restart of {}, without any fault",
                     name_nodes(nodes))});
  } else if (fresh == kRestartKept && restart_was_forced(facts.history)) {
    decision.vacuous.emplace_back(
        "killed-after-grace", what +
                                  ". Ordeal had to kill a node, which may be the cause. Set "
                                  "node.stop_timeout in system.yaml to the time that a clean stop may take");
  } else if (fresh.empty()) {
    decision.vacuous.emplace_back(
        "loss-unexplained", fmt::format("{}. Only a control could show whether the system keeps its data in "
                                        "memory, but {}",
                                        what, why_control_failed(facts.history)));
  } else {
    FindingBuilder builder(kColdReadChecker);
    accuse(
        builder, "lost", {{line, std::nullopt, fmt::format("see event {} of the history", line)}},
        what +
            ". A fresh copy keeps its data through the same restart, so only the memory had hidden the loss");
    decision.findings.push_back(std::move(builder).finish(""));
  }
}

}  // namespace ordeal::verdict
