// Faults towards a dependency or the clients. Agents finds the addresses behind `to` when the fault begins,
// and the agents get only those. No probe can travel there, so the proof of such a fault is the count of the
// system's own packets that it met (controller/timeline/effects.h).

#include "controller/env/faults/agents.h"
#include "controller/env/wire/own_address.h"
#include "nemesis/faults/remote_fault.h"
#include "os/clocks.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json.hpp>

#include <algorithm>

namespace ordeal::env {
namespace {

constexpr Duration kServiceLookupLimit = seconds(10);

/// Nothing has been done when a lookup fails.
Error without_address(std::string why) {
  return {ErrorCode::kUnsupported, std::move(why)};
}

/// The agents know the cut towards each host of a partition as a fault of its own. `host` counts from 0.
FaultId id_of_cut(FaultId partition, std::size_t host) {
  constexpr std::uint64_t kAboveEveryId = 1'000'000'000;
  return FaultId(partition.value() + kAboveEveryId * (host + 1));
}

}  // namespace

Async<EnvironmentResult> Agents::apply_with_hosts(ApplyFault verb) {
  const auto* partition = std::get_if<PartitionFault>(&verb.spec);
  if (partition == nullptr || partition->hosts.empty()) co_return co_await apply(std::move(verb));
  const MonotonicTime earliest = os::monotonic_now();
  // The hosts come first, because the partition may cut the way to a name server.
  std::vector<ApplyFault> parts;
  parts.reserve(partition->hosts.size() + 1);
  for (const std::string& host : partition->hosts)
    parts.push_back(
        {id_of_cut(verb.fault, parts.size()), RemoteFault{partition->isolated, host, partition->reject}});
  parts.push_back(verb);
  EnvironmentResult result;
  for (const ApplyFault& part : parts) {
    result = co_await apply(part);
    if (result.outcome != EnvironmentOutcome::kVerified) break;
  }
  // That outcome promises that nothing was done.
  if (result.outcome == EnvironmentOutcome::kUnsupported) {
    const EnvironmentResult undone = co_await remove_with_hosts(verb.fault);
    if (undone.outcome != EnvironmentOutcome::kVerified) result.outcome = EnvironmentOutcome::kFailed;
  }
  result.earliest = earliest;
  co_return result;
}

Async<EnvironmentResult> Agents::remove_with_hosts(FaultId fault) {
  const MonotonicTime earliest = os::monotonic_now();
  std::size_t cuts = 0;
  while (faults_.contains(id_of_cut(fault, cuts))) ++cuts;
  // The last goes first, so that a further try finds those that are left.
  while (cuts > 0) {
    const EnvironmentResult of_cut = co_await remove(id_of_cut(fault, --cuts));
    if (of_cut.outcome != EnvironmentOutcome::kVerified) co_return of_cut;
  }
  EnvironmentResult result = co_await remove(fault);
  result.earliest = earliest;
  co_return result;
}

Async<Result<std::map<NodeId, std::string>>> Agents::prepare_remote(FaultId id, RemoteFault fault) {
  // Known from now on, so that a heal during the lookup is noticed.
  faults_.insert_or_assign(id, Known{fault, {}, Stage::kApplying, {}, {}});
  const Remote remote = parse_remote(fault.to).value();  // The plan was checked.
  std::vector<NodeId> present = fault.nodes;
  std::erase_if(present, [this](NodeId node) { return presence_.at(node).absent; });
  const bool to_peers =
      fault.messages && remote.name == kToPeers && (fault.messages->call || !roles_.contains(remote.name));
  Result<Addresses> found = Addresses();
  if (!to_peers) found = co_await find_remote(remote, std::move(present));
  for (const Endpoint& each : endpoints_) {
    if (!to_peers || each.client) continue;
    for (const std::string& address : each.addresses()) found->insert(with_port(address, remote.port));
  }
  if (faults_.erase(id) == 0) co_return without_address(kHealedMeanwhile);
  if (!found.ok()) co_return without_address(found.error().message);
  if (found->empty()) co_return without_address(fmt::format("found no address for {}", fault.to));
  for (const std::string& address : *found) {
    if (const Result<Remote> usable = parse_remote(address); !usable.ok())
      co_return without_address(fmt::format("{}: {}", fault.to, usable.error().message));
  }
  if (remote.kind != Remote::Kind::kAddress && !roles_.contains(remote.name) && !to_peers && events_.note)
    events_.note(fmt::format("addresses of {}: {}", fault.to, fmt::join(*found, ", ")));
  const bool is_called = remote.kind == Remote::Kind::kClients || (fault.messages && fault.messages->call);
  co_return remote_bodies(fault, *found, is_called, kLease);
}

Async<Result<Agents::Addresses>> Agents::find_remote(Remote remote, std::vector<NodeId> nodes) {
  Result<Addresses> found = Addresses();
  if (remote.kind == Remote::Kind::kClients) {
    found = co_await find_clients(std::move(nodes));
  } else if (remote.kind == Remote::Kind::kService) {
    found = co_await find_service(std::move(remote), std::move(nodes));
  } else if (remote.kind == Remote::Kind::kHost) {
    found = co_await find_host(remote, nodes);
    // A component or a host of this name comes first.
    if (!found.ok() && remote.name == kApiServer && runtime_ != nullptr) {
      remote.name = runtime_->api_server_host();
      if (!remote.name.empty()) found = co_await find_host(remote, nodes);
    }
  } else {
    found->insert(with_port(remote.name, remote.port));
  }
  co_return found;
}

/// Each node may get other answers from DNS, and is cut off from all of them.
Async<Result<Agents::Addresses>> Agents::find_host(Remote host, std::vector<NodeId> nodes) {
  Addresses found;
  if (const NodeId node = parse_node_name(host.name); node != kNoNode) {
    for (const std::string& address : endpoint(node).addresses()) found.insert(with_port(address, host.port));
    co_return found;
  }
  const auto role = roles_.find(host.name);
  if (role != roles_.end()) {
    for (const std::string& address : role->second.second) found.insert(with_port(address, host.port));
    for (const NodeId node : role->second.first) {
      for (const std::string& address : endpoint(node).addresses())
        found.insert(with_port(address, host.port));
    }
    // Where nodes stay at their addresses, or the Services are known, DNS has nothing to add.
    if (runtime_ == nullptr || !role->second.second.empty()) co_return found;
  }
  const std::string body = fmt::format(R"({{"name":"{}"}})", host.name);
  const std::vector<HttpAnswer> answers = co_await ask_agents(to_agents(nodes, "POST", "/resolve", body));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (role == roles_.end() && (!answers[i].answered || answers[i].status != 200))
      co_return answer_error(answers[i], nodes[i]);
    const boost::json::value root = os::read_json(answers[i].body);
    for (const boost::json::value& address : os::list_at(root, "/addresses"))
      found.insert(with_port(os::text_at(address, ""), host.port));
  }
  co_return found;
}

Async<Result<Agents::Addresses>> Agents::find_service(Remote service, std::vector<NodeId> nodes) {
  const ServiceLookup lookup = runtime_ == nullptr ? ServiceLookup() : runtime_->look_up_service(service);
  if (!lookup) co_return without_address("this environment has no Services");
  const MonotonicTime deadline = os::monotonic_now() + kServiceLookupLimit;
  std::optional<Result<std::vector<Remote>>> parts = lookup();
  for (; !parts; parts = lookup()) {
    if (os::monotonic_now() >= deadline)
      co_return without_address(fmt::format("the cluster did not describe the Service {} within {}",
                                            service.name, to_text(kServiceLookupLimit)));
    co_await alarms_.at(os::monotonic_now() + kTurnAgain);
  }
  if (!parts->ok()) co_return parts->error();
  Addresses found;
  for (const Remote& part : **parts) {
    Result<Addresses> more = co_await find_remote(part, nodes);
    if (!more.ok()) co_return more;
    found.merge(*more);
  }
  co_return found;
}

/// The clients run beside the controller, so the nodes see them at the address from which we call the agents.
Async<Result<Agents::Addresses>> Agents::find_clients(std::vector<NodeId> nodes) {
  Addresses found;
  for (const Endpoint& each : endpoints_) {
    if (!each.client) continue;
    for (std::string& address : each.addresses()) found.insert(std::move(address));
  }
  const std::vector<HttpAnswer> answers = co_await ask_agents(to_agents(nodes, "GET", "/caller"));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].answered || answers[i].status != 200) co_return answer_error(answers[i], nodes[i]);
    const boost::json::value root = os::read_json(answers[i].body);
    std::string address = os::text_at(root, "/address");
    // An agent behind a tunnel sees only the loopback address.
    if (!parse_remote(address).ok()) address = own_address_toward(endpoint(nodes[i]).addresses().front());
    const auto prober = runtime_ == nullptr ? std::nullopt : runtime_->prober_address(nodes[i]);
    // Depending on the network plugin, a kubelet's probes come from its machine's address or the gateway's.
    if (prober && (address == *prober || address == os::text_at(root, "/gateway")))
      co_return without_address(
          fmt::format("the clients reach {} from {}, and so do its health probes, which must not be cut "
                      "off. Use --controller job",
                      node_name(nodes[i]), address));
    found.insert(address);
  }
  co_return found;
}

bool Agents::is_hidden_from_clients(NodeId node) const {
  return std::ranges::any_of(faults_, [&](const auto& entry) {
    const auto* remote = std::get_if<RemoteFault>(&entry.second.spec);
    return remote != nullptr && remote->to != kToResolver &&
           parse_remote(remote->to)->kind == Remote::Kind::kClients &&
           std::ranges::count(remote->nodes, node) > 0;
  });
}

}  // namespace ordeal::env
