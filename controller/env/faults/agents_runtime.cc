// Faults that Agents asks of a runtime instead of the agents: kills, pauses and limits of processor time.

#include "common/check.h"
#include "controller/env/faults/agents.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env {

bool Agents::is_for_runtime(const FaultSpec& spec) const {
  return runtime_ != nullptr && runtime_->carries_out(spec);
}

Agents::Wanted Agents::wanted_of(NodeId node) const {
  Wanted wanted;
  for (const auto& [id, known] : faults_) {
    if (!is_for_runtime(known.spec) || known.stage == Stage::kRemoving ||
        std::find(known.nodes.begin(), known.nodes.end(), node) == known.nodes.end())
      continue;
    match(
        known.spec,
        [&](const CpuFault& cpu) {
          wanted.share = wanted.share == 0 ? cpu.share : std::min(wanted.share, cpu.share);
        },
        [&](const KillFault& kill) {
          wanted.grace =
              wanted.condition == Condition::kDead ? std::min(wanted.grace, kill.grace()) : kill.grace();
          wanted.deletes_pod = wanted.deletes_pod || kill.deletes_pod;
          wanted.condition = Condition::kDead;
        },
        [&](const PauseFault&) {
          if (wanted.condition != Condition::kDead) wanted.condition = Condition::kPaused;
        },
        [](const OneOf<PartitionFault, PowerFault, ClockFault, PacketFault, DiskFault, TransferFault,
                       MembersFault, MemoryFault, RequestFault, CommandFault, RemoteFault,
                       ChangeFault> auto&) { ORDEAL_CHECK(false); });
  }
  return wanted;
}

/// All at once: nodes that one fault kills must not outlive each other.
Async<Status> Agents::settle_conditions(std::vector<NodeId> nodes) {
  std::map<NodeId, Status> results;
  for (const NodeId node : nodes) flows_.start(settle_in_turn(node, results));
  while (results.size() < nodes.size()) co_await alarms_.at(os::monotonic_now() + kTurnAgain);
  for (const auto& [node, result] : results) {
    if (!result.ok()) co_return result;
  }
  co_return Status();
}

Async<Nothing> Agents::settle_in_turn(NodeId node, std::map<NodeId, Status>& results) {
  Presence& presence = presence_.at(node);
  while (presence.settling) co_await alarms_.at(os::monotonic_now() + kTurnAgain);
  presence.settling = true;
  Status done = co_await settle(node);
  presence.settling = false;
  results.emplace(node, std::move(done));
  co_return Nothing{};
}

Async<Status> Agents::settle(NodeId node) {
  Presence& presence = presence_.at(node);
  const Wanted wanted = wanted_of(node);
  if (presence.share != wanted.share) {
    presence.share = std::nullopt;
    Status limited = co_await runtime_->limit_cpu(transport_, node, wanted.share);
    if (!limited.ok()) co_return limited;
    presence.share = wanted.share;
  }
  if (wanted.condition == Condition::kDead) {
    if (!presence.absent) presence.left = os::monotonic_now();
    presence.absent = true;
    presence.lost = false;
  } else if (presence.absent) {
    Status back = co_await bring_back(node);
    if (!back.ok() || (wanted.condition == Condition::kRunning && !runtime_->starts_paused())) co_return back;
  }
  if (wanted.deletes_pod) co_return co_await runtime_->delete_pod(transport_, node);
  if (wanted.grace > Duration()) co_return co_await runtime_->shut_down(transport_, node, wanted.grace);
  co_return co_await runtime_->bring(transport_, node, wanted.condition);
}

/// The kernel counts periods only while there is a limit, and the node runs.
Async<Agents::Probed> Agents::probe_cpu(FaultId fault, Duration limit) {
  const MonotonicTime deadline = os::monotonic_now() + limit;
  const std::vector<NodeId> nodes = faults_.at(fault).nodes;
  std::map<NodeId, CpuPeriods> first = faults_.at(fault).periods;
  for (;;) {
    Probed probed;
    Value::Map measured;
    for (const NodeId node : nodes) {
      const Result<CpuPeriods> seen = co_await runtime_->count_periods(transport_, node);
      if (!seen.ok()) {
        probed.wrong.push_back(seen.error().message);
        continue;
      }
      const CpuPeriods& before = first.try_emplace(node, *seen).first->second;
      if (seen->periods <= before.periods)
        probed.wrong.push_back(fmt::format("the kernel has not throttled {}", node_name(node)));
      measured.emplace(node_name(node), Value::Map{{"periods", seen->periods - before.periods},
                                                   {"held", seen->held - before.held}});
    }
    if (const auto known = faults_.find(fault); known != faults_.end()) known->second.periods = first;
    probed.measured = std::move(measured);
    if (probed.wrong.empty() || os::monotonic_now() >= deadline) co_return probed;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

/// Of each, in order, by whoever carries the fault out.
Async<std::vector<Result<ProcessState>>> Agents::look_at_processes(FaultId fault, std::vector<NodeId> nodes) {
  std::vector<Result<ProcessState>> states;
  if (is_for_runtime(faults_.at(fault).spec)) {
    for (const NodeId node : nodes) {
      auto state = co_await runtime_->look(transport_, node);
      states.push_back(std::move(state));
    }
    co_return states;
  }
  const std::vector<HttpAnswer> answers =
      co_await fetch(transport_, to_agents(nodes, "POST", "/probe", process_probe_body()));
  for (std::size_t i = 0; i < nodes.size(); ++i) states.push_back(parse_process_state(answers[i], nodes[i]));
  co_return states;
}

void Agents::note_left_down() {
  for (const auto& [fault, known] : faults_) {
    if (is_for_runtime(known.spec)) continue;  // The runtime says whether it has started them.
    for (const NodeId node : nodes_down(known.spec)) left_down_.insert(node);
    for (const NodeId node : nodes_broken(known.spec)) left_down_.insert(node);
  }
}

Async<Agents::Probed> Agents::probe_left_down(MonotonicTime deadline) {
  const std::vector<NodeId> nodes(left_down_.begin(), left_down_.end());
  if (nodes.empty()) co_return Probed{};
  for (;;) {
    const std::vector<HttpAnswer> answers =
        co_await fetch(transport_, to_agents(nodes, "POST", "/probe", process_probe_body()));
    Probed probed;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const Result<ProcessState> state = parse_process_state(answers[i], nodes[i]);
      if (state.ok() && state->alive && !state->threads_stopped) continue;
      if (state.ok() && state->exited && damaged_.contains(nodes[i])) continue;
      probed.wrong.push_back(state.ok() ? node_name(nodes[i]) + " is not running" : state.error().message);
    }
    if (probed.wrong.empty() || os::monotonic_now() >= deadline) co_return probed;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

}  // namespace ordeal::env
