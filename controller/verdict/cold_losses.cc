// What the examiner's clean restarts have shown: writes that were gone, or a node that did not come back. A
// store that keeps its data in memory loses writes too, and some nodes cannot restart at all. So a control
// restarts a fresh copy in the same way.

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
constexpr const char* kRestartFailed = "failed";

/// Empty: there was none, or it has shown nothing.
std::string restart_of_control(const HistoryTable& history) {
  const std::optional<Op> control = control_of(history);
  return control ? detail_text(control->value, "restart") : "";
}

bool restart_was_forced(const HistoryTable& history) {
  return std::ranges::any_of(
      report::faults_of(history, /*with_restarts=*/true),
      [](const FaultRecord& fault) { return fault.is_restart && was_forced_to_stop(fault); });
}

std::vector<NodeId> nodes_of_line(const HistoryTable& history, std::size_t line) {
  std::vector<NodeId> nodes;
  for (const std::string& name : detail_texts(history.op(line).value, "nodes"))
    nodes.push_back(parse_node_name(name));
  return nodes;
}

void judge_exits_at_cold_reads(const HistoryTable& history, Decision& decision) {
  for (const std::size_t line : nemesis_lines(history, kExitAtColdRead)) {
    const Op exit = history.op(line);
    mark_excused(
        "crashed",
        fmt::format("{} exited with {}{}", detail_text(exit.value, "node"), detail_text(exit.value, "how"),
                    exit.error.empty() ? "" : " (" + terminal_text(exit.error, 300) + ")"),
        "Ordeal was restarting nodes after its last check. To test that, add a shutdown to the plan",
        decision);
  }
}

/// The plan has not asked for that restart, so it accuses nobody. But the run may have left damage.
void judge_missing_node(const HistoryTable& history, NodeId node, Decision& decision) {
  const std::string fresh = restart_of_control(history);
  if (fresh == kRestartFailed) return;
  const std::string control = fresh.empty() ? "Only a control could show whether a fresh copy does, but " +
                                                  why_control_failed(history)
                                            : "A fresh copy does, so a fault may have damaged its files";
  decision.vacuous.emplace_back(
      "restart-failed",
      fmt::format("the system did not serve again after a clean restart of {0}. {1}. To judge that, end the "
                  "plan with a shutdown of {0}",
                  node_name(node), control));
}

}  // namespace

std::optional<ColdSymptom> find_cold_symptom(const HistoryTable& history) {
  for (const std::string_view f : {kOldWritesGone, kNotBack}) {
    // The line of a run before release 0.6 names no nodes, and only excuses.
    for (const std::size_t line : nemesis_lines(history, f)) {
      if (std::vector<NodeId> nodes = nodes_of_line(history, line); !nodes.empty())
        return ColdSymptom{line, std::move(nodes)};
    }
  }
  return std::nullopt;
}

Value summarize_restarts(const HistoryTable& control) {
  if (control.find_name(kOldWritesGone)) return kRestartLost;
  if (control.find_name(kNotBack)) return kRestartFailed;
  if (!control.find_name(kColdRead)) return {};
  return restart_was_forced(control) ? kRestartKeptKilled : kRestartKept;
}

void judge_emptied_copy(const RoundFacts& facts, Decision& decision) {
  if (!lost_only_logs(facts.faults) || find_cold_symptom(facts.history)) return;
  const std::string fresh = restart_of_control(facts.history);
  if (fresh == kRestartKept) {
    decision.vacuous.emplace_back(
        "no-data-files",
        "a fresh copy keeps its writes although all files in {{data}} are deleted, so the power loss did not "
        "test durability. Keep all of the system's files in {{data}}");
  } else if (fresh != kRestartLost && decision.vacuous.empty()) {
    decision.unchecked.push_back(
        {"durability",
         "whether the power loss reached the data, because it met only files that look like "
         "logs, and no control has shown that the system needs them"});
  }
}

void judge_cold_losses(const RoundFacts& facts, Decision& decision) {
  judge_exits_at_cold_reads(facts.history, decision);
  const std::optional<ColdSymptom> symptom = find_cold_symptom(facts.history);
  if (!symptom) return;
  const auto& [line, nodes] = *symptom;
  if (facts.history.f_text(line) == kNotBack)
    return judge_missing_node(facts.history, nodes.back(), decision);
  const std::string what = fmt::format("after a clean restart of {}, {}", name_nodes(nodes),
                                       terminal_text(detail_text(facts.history.op(line).value, "loss"), 500));
  const std::string fresh = restart_of_control(facts.history);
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
  } else if (fresh.empty() || fresh == kRestartFailed) {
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
