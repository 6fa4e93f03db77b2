#include "controller/env/faults/agents.h"

#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::env {
namespace {

constexpr Duration kRenewal = seconds(3);
constexpr Duration kRenewalAgain = milliseconds(300);
constexpr Duration kRenewalTimeout = seconds(3);
/// Without a renewal for so long an agent is lost: soon after it faults lapse by themselves.
constexpr Duration kSilenceMax = seconds(8);
/// Refused so often in a row: no process listens any more. On a busy machine an agent may only be slow.
constexpr int kRefusalsMax = 3;
/// Above what an agent allows itself for a start of the replica (8 s) or a kill (6 s).
constexpr Duration kAgentTimeout = seconds(9);
constexpr Duration kNodeTimeout = seconds(1);

EnvironmentResult failed(const Error& error, MonotonicTime earliest) {
  EnvironmentResult result;
  result.outcome =
      error.code == ErrorCode::kUnsupported ? EnvironmentOutcome::kUnsupported : EnvironmentOutcome::kFailed;
  result.reason = error.message;
  result.earliest = earliest;
  result.latest = os::monotonic_now();
  return result;
}

/// The totals are those of a link fault, and it met no packet of the system.
bool met_no_packet(const Value& totals) {
  const Value::Map* nodes = totals.as_map();
  return nodes != nullptr && std::ranges::all_of(*nodes, [](const auto& node) {
           return node.second.member("system_packets") == Value(std::int64_t{0});
         });
}

/// Nothing is left of the fault without `nodes`. Otherwise its failure may be that of another node.
bool acts_only_on(const FaultSpec& spec, const std::set<NodeId>& nodes) {
  const auto touches = [&](const Cut& link) { return nodes.contains(link.from) || nodes.contains(link.to); };
  if (nodes.empty()) return false;
  if (const auto* partition = std::get_if<PartitionFault>(&spec))
    return std::ranges::all_of(partition->cuts, touches);
  if (const auto* packets = std::get_if<PacketFault>(&spec))
    return std::ranges::all_of(packets->links, touches);
  return std::ranges::all_of(nodes_concerned(spec), [&](NodeId node) { return nodes.contains(node); });
}

}  // namespace

EnvironmentResult Agents::Probed::to_result(MonotonicTime earliest) const {
  EnvironmentResult result;
  result.outcome = wrong.empty() ? EnvironmentOutcome::kVerified : EnvironmentOutcome::kUnverified;
  result.reason = fmt::format("{}", fmt::join(wrong, "; "));
  result.measured = measured;
  result.earliest = earliest;
  result.latest = os::monotonic_now();
  return result;
}

Agents::Agents(std::vector<Endpoint> endpoints, std::string token, NodeApi nodes, Transport& transport,
               Events events, NodeRuntime* runtime)
    : endpoints_(std::move(endpoints)),
      token_(std::move(token)),
      node_api_(nodes),
      transport_(transport),
      events_(std::move(events)),
      runtime_(runtime),
      // Nonces of a controller that ran before on the same agents must not come again.
      last_nonce_(static_cast<std::uint64_t>(os::monotonic_now().ns()) / 1'000) {
  for (const Endpoint& endpoint : endpoints_) {
    presence_[endpoint.node].address = endpoint.host();
    if (has_agents()) flows_.start(keep_lease(endpoint));
    if (runtime_ != nullptr) flows_.start(look_after(endpoint.node));
  }
  if (runtime_ != nullptr) flows_.start(watch_runtime());
}

void Agents::request(EnvironmentRequest request) {
  flows_.start(serve(std::move(request)));
}

Async<Nothing> Agents::serve(EnvironmentRequest request) {
  EnvironmentResult result;
  if (auto* apply_verb = std::get_if<ApplyFault>(&request.verb)) {
    const MonotonicTime asked = os::monotonic_now();
    result = co_await apply_with_hosts(*apply_verb);
    if (result.outcome == EnvironmentOutcome::kFailed || result.outcome == EnvironmentOutcome::kUnverified) {
      // A container that exits by itself takes its agent along. No fault can be injected there meanwhile.
      const std::set<NodeId> lost = co_await find_lost(nodes_concerned(apply_verb->spec), asked);
      if (acts_only_on(apply_verb->spec, lost)) {
        result.outcome = EnvironmentOutcome::kDeclined;
        result.reason = fmt::format("{} or its agent went away: {}", node_name(*lost.begin()), result.reason);
      }
    }
  } else if (const auto* remove_verb = std::get_if<RemoveFault>(&request.verb)) {
    Value totals = co_await read_totals(remove_verb->fault);
    const auto known = faults_.find(remove_verb->fault);
    const MonotonicTime since = known == faults_.end() ? os::monotonic_now() : known->second.active_since;
    result = co_await remove_with_hosts(remove_verb->fault);
    add_returns(result.measured);
    // Links may have been idle, or the nodes may talk by other addresses.
    Value connections;
    if (met_no_packet(totals)) connections = co_await count_peer_connections(since);
    if (result.measured.is_nil() && !totals.is_nil()) result.measured = Value::Map();
    if (Value::Map* measured = result.measured.as_map()) {
      if (!totals.is_nil()) measured->emplace("totals", std::move(totals));
      if (!connections.is_nil()) measured->emplace("peer_connections", std::move(connections));
    }
  } else if (const auto* probe_verb = std::get_if<ProbeFault>(&request.verb)) {
    result = co_await probe(probe_verb->fault);
  } else if (const auto* step = std::get_if<MemberStep>(&request.verb)) {
    const MonotonicTime asked = os::monotonic_now();
    Probed probed;
    probed.add(co_await tell_agent(step->node, "POST", "/restart", restart_body(step->task, step->wipes)));
    result = probed.to_result(asked);
  } else {
    result = co_await heal_all();
    add_returns(result.measured);
  }
  result.id = request.id;
  if (runtime_ != nullptr) result.downtimes = runtime_->take_downtimes();
  events_.result(std::move(result));
  co_return Nothing{};
}

// --- Verbs -----------------------------------------------------------------------------------------------

Async<EnvironmentResult> Agents::apply(ApplyFault verb) {
  const FaultId fault = verb.fault;
  if (is_asked_of_cluster(verb.spec)) {
    faults_.insert_or_assign(fault, Known{verb.spec, {}, Stage::kApplying, {}, {}});
    co_return co_await ask_cluster(fault, std::move(verb.spec));
  }
  if (std::string why = is_for_runtime(verb.spec) ? runtime_->why_declined(verb.spec) : ""; !why.empty()) {
    EnvironmentResult declined = failed(Error{ErrorCode::kUnavailable, std::move(why)}, os::monotonic_now());
    declined.outcome = EnvironmentOutcome::kDeclined;
    co_return declined;
  }
  auto bodies = fault_bodies(verb.spec, kLease);
  if (const auto* remote = std::get_if<RemoteFault>(&verb.spec);
      remote != nullptr && remote->to != kToResolver)
    bodies = co_await prepare_remote(fault, *remote);
  if (!bodies.ok()) co_return failed(bodies.error(), os::monotonic_now());
  std::vector<NodeId> nodes;
  for (const auto& [node, body] : *bodies) nodes.push_back(node);
  faults_.insert_or_assign(fault, Known{verb.spec, nodes, Stage::kApplying, {}, {}, *bodies});
  if (const DiskFault* damage = as_damage(verb.spec); damage != nullptr && damage->lasting)
    damaged_.insert(nodes.begin(), nodes.end());
  if (traits_of(verb.spec).kills()) co_await note_incarnations(fault);
  const MonotonicTime earliest = os::monotonic_now();
  Status put_status = co_await put(fault, std::move(*bodies));
  if (!put_status.ok()) {
    if (put_status.error().code == ErrorCode::kUnsupported) {
      // Another agent may have done its part already; unsupported promises that nothing was done.
      Status undone = co_await take_back(fault);
      if (undone.ok()) faults_.erase(fault);
    }
    co_return failed(put_status.error(), earliest);
  }
  const MonotonicTime injected = os::monotonic_now();

  const Probed probed = co_await probe_in_force(fault);
  EnvironmentResult result = probed.to_result(earliest);
  result.latest = injected;
  if (const auto it = faults_.find(fault); probed.wrong.empty() && it != faults_.end()) {
    it->second.stage = Stage::kInForce;
    it->second.active_since = result.latest;
  }
  co_return result;
}

Async<EnvironmentResult> Agents::remove(FaultId fault) {
  const MonotonicTime earliest = os::monotonic_now();
  if (!faults_.contains(fault)) {  // removed before: idempotent
    // The final heal forgets a kill at once, while the runtime may take minutes to start its node.
    std::vector<NodeId> due;
    for (const auto& [node, presence] : presence_) {
      if (presence.absent && (!presence.lost || presence.replaced) &&
          wanted_of(node).condition != Condition::kDead)
        due.push_back(node);
    }
    const Status back = co_await settle_conditions(std::move(due));
    co_return back.ok() ? Probed().to_result(earliest) : failed(back.error(), earliest);
  }
  Status status = co_await take_back(fault);
  if (!status.ok()) co_return failed(status.error(), earliest);
  const Probed probed = co_await probe_gone(fault);
  if (probed.wrong.empty()) faults_.erase(fault);
  co_return probed.to_result(earliest);
}

Async<EnvironmentResult> Agents::probe(FaultId fault) {
  const MonotonicTime earliest = os::monotonic_now();
  Probed probed{{"this fault was never injected, or has been healed"}, {}};
  if (faults_.contains(fault)) probed = co_await probe_in_force(fault);
  co_return probed.to_result(earliest);
}

Async<EnvironmentResult> Agents::heal_all() {
  const MonotonicTime earliest = os::monotonic_now();
  note_left_down();
  faults_.clear();
  std::vector<NodeId> nodes;  // and clients
  for (const Endpoint& each : endpoints_) nodes.push_back(each.node);
  Status status = co_await erase("/faults", std::move(nodes));
  if (runtime_ != nullptr) {
    Status settled = co_await settle_conditions(all_nodes());
    if (status.ok()) status = std::move(settled);
  }
  if (!status.ok()) co_return failed(status.error(), earliest);

  Probed probed;
  if (has_agents()) probed = co_await probe_reach(std::nullopt, false);
  Value reach = std::move(probed.measured);
  const MonotonicTime deadline = os::monotonic_now() + kServingLimit;
  if (probed.wrong.empty()) probed = co_await probe_left_down(deadline);
  if (probed.wrong.empty() && members_struck_) probed = co_await settle_members(std::nullopt, deadline);
  if (probed.wrong.empty()) probed = co_await probe_serving(deadline);
  probed.measured = std::move(reach);
  co_return probed.to_result(earliest);
}

Async<Nothing> Agents::keep_lease(Endpoint endpoint) {
  MonotonicTime renewed = os::monotonic_now();
  int refusals = 0;
  Duration pause = kRenewal;
  for (;;) {
    co_await alarms_.at(os::monotonic_now() + pause);
    const Presence& presence = presence_.at(endpoint.node);
    if (was_away(endpoint.node, renewed)) refusals = 0;
    renewed = std::max(renewed, presence.returned);
    if (presence.absent) continue;
    std::vector<HttpRequest> requests = to_agents({endpoint.node}, "POST", "/lease", lease_body(kLease));
    requests.back().timeout = kRenewalTimeout;
    const std::vector<FaultId> faults = in_force_on(endpoint.node);
    const MonotonicTime asked = os::monotonic_now();
    std::vector<HttpAnswer> answers = co_await fetch(transport_, std::move(requests));
    pause = kRenewalAgain;
    if (was_away(endpoint.node, asked)) continue;
    if (answers[0].answered && answers[0].status == 200) {
      tell_lapsed(endpoint.node, faults, answers[0]);
      renewed = asked;
      refusals = 0;
      pause = kRenewal;
      continue;
    }
    refusals = answers[0].sent ? 0 : refusals + 1;
    if (refusals < kRefusalsMax && os::monotonic_now() - renewed < kSilenceMax) continue;
    if (runtime_ != nullptr) {
      lose(endpoint.node, renewed);
      continue;
    }
    events_.trouble(
        {endpoint.node, "its agent was lost: " + answer_error(answers[0], endpoint.node).message});
    co_return Nothing{};
  }
}

std::vector<FaultId> Agents::in_force_on(NodeId node) const {
  std::vector<FaultId> found;
  for (const auto& [fault, known] : faults_) {
    if (known.stage == Stage::kInForce && !is_for_runtime(known.spec) &&
        std::ranges::count(known.nodes, node) > 0)
      found.push_back(fault);
  }
  return found;
}

/// Of `faults`, in force when the agent was asked, those that are meant to be so still.
void Agents::tell_lapsed(NodeId node, const std::vector<FaultId>& faults, const HttpAnswer& answer) {
  const auto states = parse_fault_states(answer, node);
  for (const FaultId fault : faults) {
    const auto it = faults_.find(fault);
    if (it == faults_.end() || it->second.stage != Stage::kInForce || it->second.lapsed.contains(node))
      continue;
    std::string why;
    if (!states.ok()) {
      why = states.error().message;
    } else if (const auto state = states->find(fault_name(fault)); state == states->end()) {
      why = "its lease expired";
    } else if (state->second.state != "in-force") {
      why = fmt::format("{}: {}", state->second.state, state->second.reason);
    } else {
      continue;
    }
    it->second.lapsed.insert(node);
    events_.trouble({node, fmt::format("fault {} ({}) ended early: {}", fault_name(fault),
                                       fault_kind(it->second.spec), why)});
  }
}

// --- Requests to several agents --------------------------------------------------------------------------

Async<Status> Agents::put(FaultId fault, std::map<NodeId, std::string> bodies) {
  std::vector<NodeId> nodes;
  std::vector<HttpRequest> requests;
  if (const auto known = faults_.find(fault); known != faults_.end() && is_for_runtime(known->second.spec)) {
    for (const auto& [node, body] : bodies) nodes.push_back(node);
    co_return co_await settle_conditions(std::move(nodes));
  }
  const MonotonicTime asked = os::monotonic_now();
  for (auto& [node, body] : bodies) {
    if (was_away(node, asked)) continue;  // it gets the fault when it returns
    nodes.push_back(node);
    requests.push_back(to_agent(node, "PUT", fault_path(fault), std::move(body)));
  }
  std::vector<HttpAnswer> answers = co_await ask_agents(std::move(requests));
  Status first;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    Status status = judge_fault_answer(answers[i], nodes[i], "in-force");
    if (status.ok() || was_away(nodes[i], asked)) continue;
    // What was tried and failed outranks what is unsupported, which promises that nothing was done.
    if (first.ok() || first.error().code == ErrorCode::kUnsupported) first = std::move(status);
  }
  co_return first;
}

Async<Status> Agents::take_back(FaultId fault) {
  const auto it = faults_.find(fault);
  if (it == faults_.end()) co_return Status();
  it->second.stage = Stage::kRemoving;
  if (is_for_runtime(it->second.spec)) co_return co_await settle_conditions(it->second.nodes);
  co_return co_await erase(fault_path(fault), it->second.nodes);
}

Async<Status> Agents::erase(std::string path, std::vector<NodeId> nodes) {
  if (!has_agents()) co_return Status();
  const MonotonicTime asked = os::monotonic_now();
  const auto misses_it = [&](NodeId node) {
    if (presence_.at(node).absent) presence_.at(node).missed_removals.insert(path);
    return was_away(node, asked);
  };
  std::erase_if(nodes, misses_it);
  std::vector<HttpAnswer> answers = co_await ask_agents(to_agents(nodes, "DELETE", path));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const bool done = answers[i].answered && answers[i].status == 200;
    if (!done && !misses_it(nodes[i])) co_return answer_error(answers[i], nodes[i]);
  }
  co_return Status();
}

Async<std::vector<HttpAnswer>> Agents::ask_agents(std::vector<HttpRequest> requests) {
  constexpr int kAttempts = 4;
  const MonotonicTime end = os::monotonic_now() + kRenewalTimeout;
  const auto is_broken = [](const HttpAnswer& answer) { return answer.sent && !answer.answered; };
  for (int attempt = 1;; ++attempt) {
    std::vector<HttpAnswer> answers = co_await fetch(transport_, requests);
    if (runtime_ == nullptr || attempt == kAttempts || os::monotonic_now() >= end ||
        std::none_of(answers.begin(), answers.end(), is_broken))
      co_return answers;
  }
}

/// So that it can be seen later that another process came up, not that the first survived.
Async<Nothing> Agents::note_incarnations(FaultId fault) {
  std::vector<NodeId> nodes = faults_.at(fault).nodes;
  std::vector<Result<ProcessState>> states = co_await look_at_processes(fault, nodes);
  const auto it = faults_.find(fault);
  if (it == faults_.end()) co_return Nothing{};
  for (std::size_t i = 0; i < states.size(); ++i) {
    // Ignored when it fails: then any incarnation will do, and the PUT will meet the same trouble.
    if (states[i].ok()) it->second.incarnations[nodes[i]] = states[i]->incarnation;
  }
  co_return Nothing{};
}

HttpRequest Agents::to_agent(NodeId node, std::string method, std::string_view path, std::string body) const {
  const Endpoint& at = endpoint(node);
  return {std::move(method), at.agent_url().append(path), std::move(body), token_, at.agent_socket,
          kAgentTimeout};
}

std::vector<HttpRequest> Agents::to_agents(const std::vector<NodeId>& nodes, const char* method,
                                           std::string_view path, const std::string& body) const {
  std::vector<HttpRequest> requests;
  requests.reserve(nodes.size());
  for (const NodeId node : nodes) requests.push_back(to_agent(node, method, path, body));
  return requests;
}

std::vector<HttpRequest> Agents::to_nodes(const std::vector<NodeId>& nodes, const char* method,
                                          std::string_view path, const std::string& body) const {
  std::vector<HttpRequest> requests;
  requests.reserve(nodes.size());
  for (const NodeId node : nodes)
    requests.push_back({method, endpoint(node).api_url().append(path), body, "", "", kNodeTimeout});
  return requests;
}

std::vector<NodeId> Agents::all_nodes() const {
  std::vector<NodeId> nodes;
  for (const Endpoint& endpoint : endpoints_) {
    if (!endpoint.client) nodes.push_back(endpoint.node);
  }
  return nodes;
}

const Endpoint& Agents::endpoint(NodeId node) const {
  const auto it = std::ranges::find(endpoints_, node, &Endpoint::node);
  ORDEAL_CHECK(it != endpoints_.end());
  return *it;
}

}  // namespace ordeal::env
