// The probes of Agents: whether what was asked for is to be seen.

#include "common/match.h"
#include "controller/env/faults/agents.h"
#include "controller/env/faults/link_probe.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::env {
namespace {

constexpr std::uint32_t kDatagrams = 20;
/// Few enough for the socket buffer of an agent without privileges.
constexpr std::uint32_t kSampleBurst = 100;
/// As many as nine nodes have. An agent emits to every peer, and more bursts at once delay each other.
constexpr std::size_t kEmittingLinksMax = 72;
constexpr Duration kSampleLimit = seconds(25);
/// From the agents' word that the datagrams are on their way until they have surely been counted.
/// Distance needs no allowance, because that word and our next request together travel at least as far.
constexpr Duration kCollectDelay = milliseconds(60);

std::string health_problem(const HttpAnswer& answer, NodeId node) {
  if (answer.answered && answer.status == 200) return {};
  // Such a node is up. Its repair may have to wait for the end of another fault.
  if (answer.answered && answer.body.find(R"("reason":"recovering")") != std::string::npos) return {};
  return answer.answered ? fmt::format("{} is not healthy: {} {}", node_name(node), answer.status,
                                       answer.body.substr(0, 120))
                         : fmt::format("{} does not answer /healthz: {}", node_name(node), answer.reason);
}

/// The node has ended by itself, and this fault's heal owes it no restart. The history has that crash, and
/// the fault is gone.
bool has_crashed(const FaultSpec& spec, const ProcessState& state) {
  return state.exited && (nodes_broken(spec).empty() || as_damage(spec) != nullptr);
}

/// These act on a node's program, and the agent beside it reports their state.
template <class Fault>
concept ReportedByAgent =
    OneOf<Fault, PowerFault, ClockFault, DiskFault, MemoryFault, RequestFault, CommandFault, ChangeFault>;

bool has_totals(const FaultSpec& spec) {
  return match(
      spec, [](const KillFault& kill) { return kill.clean; },
      [](const OneOf<PauseFault, TransferFault, MembersFault> auto&) { return false; },
      [](const OneOf<PartitionFault, PacketFault, RemoteFault, CpuFault> auto&) { return true; },
      [](const ReportedByAgent auto&) { return true; });
}

template <class T>
Async<T> ready(T value) {
  co_return value;
}

}  // namespace

Async<Agents::Probed> Agents::probe_in_force(FaultId fault) {
  const auto it = faults_.find(fault);
  if (it == faults_.end()) return ready(Probed{{kHealedMeanwhile}, {}});
  const Known& known = it->second;
  return match(
      known.spec, [&](const PartitionFault&) { return probe_reach(fault, true); },
      [&](const PacketFault&) { return probe_links(fault, true); },
      [&](const KillFault& kill) { return probe_processes(fault, true, kill.grace()); },
      [&](const PauseFault&) { return probe_processes(fault, true); },
      [&](const OneOf<TransferFault, MembersFault> auto&) { return probe_cluster(known.spec); },
      [&](const CpuFault&) {
        return is_for_runtime(known.spec) ? probe_cpu(fault, kInForceLimit) : probe_states(fault);
      },
      [&](const RemoteFault&) { return probe_states(fault); },
      [&](const ReportedByAgent auto&) { return probe_states(fault); });
}

Async<Agents::Probed> Agents::probe_gone(FaultId fault) {
  const auto it = faults_.find(fault);
  if (it == faults_.end()) return ready(Probed{});
  const FaultSpec& spec = it->second.spec;
  return match(
      spec, [&](const PartitionFault&) { return probe_reach(fault, false); },
      [&](const PacketFault&) { return probe_links(fault, false); },
      [&](const KillFault&) {
        return is_for_runtime(spec) ? probe_replaced(fault) : probe_processes(fault, false);
      },
      [&](const MembersFault&) { return settle_members(fault, os::monotonic_now() + kGoneLimit); },
      [](const TransferFault&) { return ready(Probed{}); },  // nothing to take away
      // Each agent has read back that the rules are gone.
      [](const RemoteFault&) { return ready(Probed{}); },
      [&](const OneOf<PauseFault, CpuFault> auto&) { return probe_processes(fault, false); },
      [&](const ReportedByAgent auto&) { return probe_processes(fault, false); });
}

Async<Agents::Probed> Agents::probe_replaced(FaultId fault) {
  Probed processes = co_await probe_processes(fault, false);
  if (processes.wrong.empty() && !expectation(std::nullopt, true).cut.empty()) {
    // The nodes have new rules, and perhaps new addresses: what was cut must be cut still.
    Probed reach = co_await probe_reach(std::nullopt, true);
    processes.wrong = std::move(reach.wrong);
    if (Value::Map* measured = processes.measured.as_map())
      measured->emplace("reach", std::move(reach.measured));
  }
  co_return processes;
}

// --- Partitions ------------------------------------------------------------------------------------------

/// What other partitions cut stays cut when this one goes; what they are just changing may be either.
ReachExpectation Agents::expectation(std::optional<FaultId> in_question, bool expected_in_force) const {
  ReachExpectation expected;
  expected.pairs = ordered_pairs(present_endpoints());
  std::set<Cut> changing;
  for (const auto& [id, known] : faults_) {
    // Datagrams may be late or lost there without any cut.
    if (const auto* packets = std::get_if<PacketFault>(&known.spec))
      changing.insert(packets->links.begin(), packets->links.end());
    const auto* partition = std::get_if<PartitionFault>(&known.spec);
    if (partition == nullptr) continue;
    const bool this_one = id == in_question;
    if (this_one && !expected_in_force) continue;
    auto& cuts = this_one || known.stage == Stage::kInForce ? expected.cut : changing;
    cuts.insert(partition->cuts.begin(), partition->cuts.end());
  }
  for (const Cut& cut : changing) {
    if (!expected.cut.contains(cut)) expected.unknown.insert(cut);
  }
  return expected;
}

Async<Agents::Probed> Agents::probe_reach(std::optional<FaultId> in_question, bool expected_in_force) {
  const MonotonicTime deadline = os::monotonic_now() + (expected_in_force ? kInForceLimit : kGoneLimit);
  for (;;) {
    // A node that is away has no network: nothing passes, and nobody could count it.
    std::vector<NodeId> nodes;
    for (const Endpoint& present : present_endpoints()) nodes.push_back(present.node);
    const std::map<Cut, Families> pairs = ordered_pairs(present_endpoints());
    const std::uint64_t nonce = ++last_nonce_;
    std::vector<HttpAnswer> emitted =
        co_await fetch(transport_, to_agents(nodes, "POST", "/probe", emit_body(nonce, kDatagrams)));
    co_await alarms_.at(os::monotonic_now() + kCollectDelay);
    std::vector<HttpAnswer> collected =
        co_await fetch(transport_, to_agents(nodes, "POST", "/probe", collect_body(nonce)));

    Probed probed;
    ReachMatrix matrix;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      probed.add(judge_emitted(emitted[i], nodes[i], pairs, kDatagrams));
      probed.add(parse_collected(collected[i], nodes[i], matrix));
    }
    if (probed.wrong.empty()) probed.wrong = differences(matrix, expectation(in_question, expected_in_force));
    probed.measured = to_value(matrix);
    if (probed.wrong.empty() || os::monotonic_now() >= deadline) co_return probed;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

// --- Links -----------------------------------------------------------------------------------------------

std::vector<PacketFault> Agents::packet_faults(FaultId in_question, bool expected_in_force) const {
  std::vector<PacketFault> faults;
  for (const auto& [id, known] : faults_) {
    const auto* packets = std::get_if<PacketFault>(&known.spec);
    // Also those on their way: faults that begin together on one link can only be seen together.
    const bool counts = id == in_question ? expected_in_force : known.stage != Stage::kRemoving;
    if (packets != nullptr && counts) faults.push_back(*packets);
  }
  return faults;
}

std::map<Cut, PacketFault> Agents::expected_links(FaultId fault, bool expected_in_force) const {
  // What a partition cuts shows nothing of a delay.
  const ReachExpectation cuts = expectation(std::nullopt, false);
  std::map<Cut, PacketFault> expected;
  for (const Cut& link : std::get<PacketFault>(faults_.at(fault).spec).links) {
    if (!cuts.cut.contains(link) && cuts.pairs.contains(link))
      expected.emplace(link, weather_of(link, packet_faults(fault, expected_in_force)));
  }
  return expected;
}

Async<Agents::Probed> Agents::probe_links(FaultId fault, bool expected_in_force) {
  const std::optional<FaultId> healed = expected_in_force ? std::nullopt : std::optional(fault);
  const MonotonicTime deadline = os::monotonic_now() + (expected_in_force ? kInForceLimit : kGoneLimit);
  for (;;) {
    if (!faults_.contains(fault)) co_return Probed{{kHealedMeanwhile}, {}};
    std::map<Cut, PacketFault> expected = expected_links(fault, expected_in_force);
    const std::uint32_t sample = std::get<PacketFault>(faults_.at(fault).spec).sample;
    Probed probed;
    if (!expected.empty()) {
      probed = co_await look_at_links(expected, 0, healed);
      if (probed.wrong.empty() && expected_in_force && sample > 0)
        probed.measured = co_await sample_links(std::move(expected), sample);
    } else if (expected_in_force) {
      probed.wrong.emplace_back(
          "its effect cannot be measured, because all of its links are partitioned or lead to a node that is "
          "down");
    }
    if (probed.wrong.empty() || os::monotonic_now() >= deadline) co_return probed;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

Async<Value> Agents::sample_links(std::map<Cut, PacketFault> expected, std::uint32_t sample) {
  const MonotonicTime deadline = os::monotonic_now() + kSampleLimit;
  const auto wanted = static_cast<std::int64_t>(sample * expected.size());
  Value sum;
  do {
    Probed round = co_await look_at_links(expected, kSampleBurst);
    sum = add_link_measures(sum, round.measured);
  } while (*sum.find("sent")->as_int() < wanted && os::monotonic_now() < deadline);
  co_return sum;
}

Async<Agents::Probed> Agents::look_at_links(std::map<Cut, PacketFault> expected, std::uint32_t count,
                                            std::optional<FaultId> healed) {
  const std::map<Cut, Families> pairs = ordered_pairs(endpoints_);
  std::set<NodeId> senders;
  std::set<NodeId> receivers;
  for (const auto& [link, weather] : expected) {
    senders.insert(link.from);
    receivers.insert(link.to);
  }
  LinkBurst burst = burst_for(expected);
  if (count > 0 && burst.padding == 0) burst.count = count;
  const std::uint64_t nonce = ++last_nonce_;
  std::vector<HttpAnswer> emitted;
  for (auto sender = senders.begin(); sender != senders.end();) {
    std::vector<HttpRequest> emits;
    do {
      emits.push_back(to_agent(*sender++, "POST", "/probe", emit_body(nonce, burst.count, burst.padding)));
    } while (sender != senders.end() && (emits.size() + 1) * (endpoints_.size() - 1) <= kEmittingLinksMax);
    std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(emits));
    emitted.insert(emitted.end(), answers.begin(), answers.end());
  }
  co_await alarms_.at(os::monotonic_now() + burst.wait);
  std::vector<HttpRequest> collects;
  for (const NodeId node : receivers)
    collects.push_back(to_agent(node, "POST", "/probe", collect_body(nonce)));
  std::vector<HttpAnswer> collected = co_await fetch(transport_, std::move(collects));

  Probed probed;
  LinkMatrix matrix;
  std::size_t i = 0;
  for (const NodeId node : senders) probed.add(judge_emitted(emitted[i++], node, pairs, burst.count));
  i = 0;
  for (const NodeId node : receivers) probed.add(parse_timings(collected[i++], node, matrix));
  std::uint64_t sent = 0;
  std::map<Cut, std::uint64_t> sent_on;
  const bool measured = probed.wrong.empty();
  const auto gone = healed ? faults_.find(*healed) : faults_.end();
  for (const auto& [link, weather] : expected) {
    const Families families = pairs.at(link);
    sent = std::uint64_t{burst.count} * ((families.ipv4 ? 1U : 0U) + (families.ipv6 ? 1U : 0U));
    sent_on[link] = sent;
    LinkSeen seen = matrix[link];
    if (gone != faults_.end() && no_longer_delays(std::get<PacketFault>(gone->second.spec), seen, weather))
      seen.late_mean = weather.delay;
    if (measured) probed.add(difference(link, seen, weather, sent));
  }
  probed.measured = to_value(matrix, expected, sent);
  // A burst that is large enough to show a share queues behind itself on many links. A small one times them.
  const std::uint32_t few = timing_burst_count(expected.size());
  const bool crowded = count == 0 && burst.padding == 0 && burst.count > few;
  if (crowded && measured && !probed.wrong.empty() && only_too_late(matrix, expected, sent_on)) {
    for (auto& link : expected) link.second.overtaking = false;
    Probed timed = co_await look_at_links(std::move(expected), few, healed);
    probed.wrong = std::move(timed.wrong);
  }
  co_return probed;
}

// --- Programs --------------------------------------------------------------------------------------------

Async<Value> Agents::read_totals(FaultId fault) {
  const auto it = faults_.find(fault);
  if (it == faults_.end() || it->second.stage != Stage::kInForce || !has_totals(it->second.spec))
    co_return Value();
  if (is_for_runtime(it->second.spec)) {
    if (!std::holds_alternative<CpuFault>(it->second.spec)) co_return Value();
    // A container that has restarted counts anew, so it has no totals.
    Probed counted = co_await probe_cpu(fault, Duration());
    co_return counted.wrong.empty() ? std::move(counted.measured) : Value();
  }
  Probed states = co_await probe_states(fault, Duration());
  co_return std::move(states.measured);
}

Async<Value> Agents::count_peer_connections(MonotonicTime since) {
  std::vector<HttpRequest> requests;
  for (const Endpoint& present : present_endpoints()) {
    if (!present.client) requests.push_back(to_agent(present.node, "GET", "/connections", ""));
  }
  const std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
  std::optional<std::int64_t> sum;
  for (const HttpAnswer& answer : answers) {
    if (const auto count = parse_connections(answer, os::monotonic_now() - since))
      sum = sum.value_or(0) + *count;
  }
  co_return sum ? Value(*sum) : Value();
}

Async<Agents::Probed> Agents::probe_states(FaultId fault, Duration limit) {
  const MonotonicTime deadline = os::monotonic_now() + limit;
  for (;;) {
    const auto known = faults_.find(fault);
    if (known == faults_.end()) co_return Probed{{kHealedMeanwhile}, {}};
    std::vector<NodeId> nodes = known->second.nodes;
    // Totals must not hold up the heal by waiting for a node that is away.
    if (limit == Duration()) std::erase_if(nodes, [this](NodeId node) { return presence_.at(node).absent; });
    std::vector<HttpAnswer> answers = co_await fetch(transport_, to_agents(nodes, "GET", "/faults"));
    Probed probed;
    Value::Map measured;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const auto states = parse_fault_states(answers[i], nodes[i]);
      if (!states.ok()) {
        probed.wrong.push_back(states.error().message);
        continue;
      }
      const auto state = states->find(fmt::format("f{}", fault));
      const bool in_force = state != states->end() && state->second.state == "in-force";
      if (!in_force)
        probed.wrong.push_back(
            fmt::format("{}: {}", node_name(nodes[i]),
                        state == states->end() ? "its agent has no such fault" : state->second.reason));
      if (state == states->end()) continue;
      Value::Map counters;
      for (const auto& [name, count] : state->second.counters) counters.emplace(name, count);
      if (!state->second.kept_file.empty()) counters.emplace("kept_file", state->second.kept_file);
      for (const auto& [name, items] : state->second.lists)
        counters.emplace(name, Value::List(items.begin(), items.end()));
      measured.emplace(node_name(nodes[i]), std::move(counters));
    }
    probed.measured = std::move(measured);
    if (probed.wrong.empty() || os::monotonic_now() >= deadline) co_return probed;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

// --- Processes -------------------------------------------------------------------------------------------

bool Agents::struck_by_another(NodeId node, FaultId but) const {
  return std::ranges::any_of(faults_, [&](const auto& entry) {
    return entry.first != but && std::ranges::count(nodes_down(entry.second.spec), node) > 0;
  });
}

std::string Agents::process_problem(NodeId node, const Known& known, const ProcessState& state,
                                    bool expected_in_force) const {
  const bool kill = traits_of(known.spec).kills();
  if (expected_in_force) {
    if (kill) return state.alive ? fmt::format("{} is still alive (pid {})", node_name(node), state.pid) : "";
    return state.alive && state.threads_stopped
               ? ""
               : fmt::format("not all threads of {} are stopped (state {})", node_name(node), state.state);
  }
  if (!state.alive && !has_crashed(known.spec, state))
    return fmt::format("{} is not running", node_name(node));
  if (state.threads_stopped) return fmt::format("{} is still stopped", node_name(node));
  const auto before = known.incarnations.find(node);
  if (kill && before != known.incarnations.end() && state.incarnation <= before->second)
    return fmt::format("{} has not restarted (incarnation {})", node_name(node), state.incarnation);
  return {};
}

Async<Agents::Probed> Agents::probe_processes(FaultId fault, bool expected_in_force, Duration grace) {
  const MonotonicTime deadline =
      os::monotonic_now() + grace + (expected_in_force ? kInForceLimit : kGoneLimit);
  for (;;) {
    Probed probed;
    const auto known = faults_.find(fault);
    if (known == faults_.end()) co_return Probed{{kHealedMeanwhile}, {}};
    std::vector<NodeId> nodes = known->second.nodes;
    // A node that another fault holds down cannot show that this one is gone.
    if (!expected_in_force) std::erase_if(nodes, [&](NodeId node) { return struck_by_another(node, fault); });
    std::vector<Result<ProcessState>> states = co_await look_at_processes(fault, nodes);
    std::vector<HttpRequest> requests;
    const bool of_client = !nodes.empty() && endpoint(nodes.front()).client;
    const bool ask_health =
        !expected_in_force && !of_client && node_api_ == NodeApi::kOurs &&
        std::ranges::none_of(nodes, [this](NodeId node) { return is_hidden_from_clients(node); });
    if (ask_health) requests = to_nodes(nodes, "GET", "/healthz");
    std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
    const auto still = faults_.find(fault);
    if (still == faults_.end()) co_return Probed{{kHealedMeanwhile}, {}};
    Value::Map measured;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const Result<ProcessState>& state = states[i];
      std::string problem = state.ok() ? process_problem(nodes[i], still->second, *state, expected_in_force)
                                       : state.error().message;
      if (problem.empty() && ask_health && state->alive) problem = health_problem(answers[i], nodes[i]);
      probed.add(std::move(problem));
      if (state.ok()) {
        measured.emplace(node_name(nodes[i]),
                         Value::Map{{"alive", state->alive},
                                    {"stopped", state->threads_stopped},
                                    {"incarnation", static_cast<std::int64_t>(state->incarnation)}});
      }
    }
    probed.measured = std::move(measured);
    if (probed.wrong.empty() || os::monotonic_now() >= deadline) co_return probed;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

/// Whether every process is up again. Whether they serve together is what clients say, and the verdict.
Async<Agents::Probed> Agents::probe_serving(MonotonicTime deadline) {
  if (node_api_ == NodeApi::kNone) co_return Probed{};
  const std::vector<NodeId> nodes = all_nodes();
  for (;;) {
    std::vector<HttpAnswer> answers = co_await fetch(transport_, to_nodes(nodes, "GET", "/healthz"));
    Probed probed;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (!damaged_.contains(nodes[i])) probed.add(health_problem(answers[i], nodes[i]));
    }
    if (probed.wrong.empty() || os::monotonic_now() >= deadline) co_return probed;
    co_await alarms_.at(os::monotonic_now() + kProbeAgain);
  }
}

}  // namespace ordeal::env
