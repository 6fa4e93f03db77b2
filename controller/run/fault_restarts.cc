// The part of FaultRunner that restarts nodes for the examiner.

#include "controller/run/examiner/entry_nodes.h"
#include "controller/run/fault_runner.h"

#include <array>

namespace ordeal {

void FaultRunner::set_grace(KillFault& kill) const {
  for (const NodeId node : kill.nodes) {
    const auto own = system_.grace_periods.find(node);
    kill.declared_grace = std::max(kill.declared_grace,
                                   own == system_.grace_periods.end() ? system_.stop_timeout : own->second);
  }
}

void FaultRunner::restart(std::vector<NodeId> nodes, Restart why, MonotonicTime now, RunOutput& output) {
  constexpr std::array kWords = {"failed-round", "late-exit", "read-disk", "read-cold"};
  // A program that ignores SIGTERM must not make every run longer by the usual grace period.
  constexpr Duration kColdGrace = seconds(3);
  for (const NodeId node : nodes) crashed_.erase(node);
  KillFault kill{.nodes = std::move(nodes), .clean = why >= Restart::kToReadDisk};
  if (kill.clean) set_grace(kill);
  if (why == Restart::kToReadDisk) {
    // The reads after this restart are cold already.
    for (const NodeId node : kill.nodes) struck_[node] = false;
    kill.drops_failed_syncs = true;
    output.notes.push_back("restarting " + name_nodes(kill.nodes) +
                           ", to read what the disk fault left on its disk");
  }
  if (why == Restart::kToReadCold) {
    if (!std::exchange(has_restarted_cold_, true))
      output.notes.emplace_back("final check: restarting each node, because its memory may hide a loss");
    kill.declared_grace = kill.declared_grace.value_or(kColdGrace);
    output.steps.push_back("restarting " + name_nodes(kill.nodes));
  }
  // As with a random fault, nobody expects a cold restart to take effect.
  const DueFault due{{kill.clean ? "shutdown" : "kill", "", ""}, Duration(), /*random=*/has_restarted_cold_};
  apply(due, std::move(kill), now, output, {{"restart", kWords.at(static_cast<std::size_t>(why))}});
}

void FaultRunner::restart_emptied(std::vector<NodeId> nodes, MonotonicTime now, RunOutput& output) {
  has_restarted_cold_ = true;
  DiskFault emptying;
  emptying.nodes = std::move(nodes);
  emptying.files = {"*"};
  emptying.deleted = emptying.lasting = true;
  output.steps.push_back("emptying the data folders of " + name_nodes(emptying.nodes));
  apply({{"disk", "delete", ""}, Duration(), /*random=*/true}, std::move(emptying), now, output,
        {{"restart", "read-cold"}});
}

void FaultRunner::note_struck(const FaultSpec& spec) {
  const bool may_lose = traits_of(spec).fate == NodeFate::kStopped || std::holds_alternative<DiskFault>(spec);
  for (const NodeId node : nodes_concerned(spec)) struck_[node] = struck_[node] || may_lose;
}

bool FaultRunner::is_restarting() const {
  return std::ranges::any_of(active_, [](const auto& each) { return each.second.value.contains("restart"); });
}

void FaultRunner::follow_disk_heal(const Active& fault, MonotonicTime now, RunOutput& output) {
  const auto* disk = std::get_if<DiskFault>(&fault.spec);
  if (!is_external_ || disk == nullptr || !fault.verified) return;
  if (disk->full || disk->failing_sync || disk->failing_calls || disk->short_writes)
    failed_writers_.insert(disk->nodes.begin(), disk->nodes.end());
  for (const NodeId node : disk->damages_files() ? std::vector<NodeId>() : nodes_broken(fault.spec)) {
    if (!fault.exited.contains(node)) {
      shaken_[node] = now;
    } else if (fault.exited.at(node) && !may_have_killed(node) && !crashed_.contains(node)) {
      restart({node}, Restart::kAfterLateExit, now, output);
    }
  }
}

std::optional<MonotonicTime> FaultRunner::shaken_since(NodeId node) const {
  return shaken_.contains(node) ? std::optional(shaken_.at(node)) : std::nullopt;
}

}  // namespace ordeal
