#include "controller/env/k8s/preflight/run_traffic.h"

#include "controller/env/addresses.h"
#include "controller/env/k8s/api/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

using TrafficEnds = std::vector<TrafficEnd>;
using PortSet = std::set<NetworkPort>;

/// Without those that change when a pod is replaced, since the policy has to outlast the pods.
std::map<std::string, std::string> lasting_labels(const TrafficEnds& pods) {
  std::map<std::string, std::string> shared = pods.front().labels;
  for (const TrafficEnd& pod : pods) {
    std::erase_if(shared, [&](const auto& label) {
      const auto found = pod.labels.find(label.first);
      return found == pod.labels.end() || found->second != label.second;
    });
  }
  for (const char* passing : {"pod-template-hash", "controller-revision-hash", "pod-template-generation",
                              "controller-uid", "batch.kubernetes.io/controller-uid"})
    shared.erase(passing);
  return shared;
}

/// As an item of `from` or `to`. Empty, which means anybody, if the address is not known.
json::object policy_peer_of(const TrafficEnds& ends) {
  json::object peer;
  if (ends.front().is_pod) {
    peer["podSelector"].emplace_object()["matchLabels"] = json::value_from(lasting_labels(ends));
  } else if (!ends.front().ipv4.empty()) {
    peer["ipBlock"].emplace_object()["cidr"] = ends.front().ipv4 + "/32";
  }
  return peer;
}

std::string port_list_text(const PortSet& ports) {
  std::vector<std::string> words;
  for (const NetworkPort& port : ports)
    words.push_back(port.number == 0 ? port.protocol : fmt::format("{} {}", port.protocol, port.number));
  return fmt::format("{}", fmt::join(words, ", "));
}

/// Collects what is blocked, and the rules that would allow it.
class TrafficAudit {
 public:
  explicit TrafficAudit(const NetworkPolicies& policies) : policies_(policies) {}

  /// Whether every sender reaches this port of every receiver but itself.
  [[nodiscard]] bool is_open(const TrafficEnds& from, const TrafficEnds& to, const NetworkPort& port) const {
    return hindered(from, TrafficDirection::kEgress, to, port).empty() &&
           hindered(to, TrafficDirection::kIngress, from, port).empty();
  }

  /// The traffic passes if one of `tried` is open. Otherwise the rules are to open all of `wanted`.
  void need(const char* kind, const TrafficEnds& from, const TrafficEnds& to, const PortSet& tried,
            const PortSet& wanted) {
    if (std::ranges::any_of(tried, [&](const NetworkPort& port) { return is_open(from, to, port); })) return;
    blocked_.kinds.push_back(fmt::format("{} ({})", kind, port_list_text(wanted)));
    for (const NetworkPort& port : tried) {
      for (const TrafficEnd* pod : hindered(from, TrafficDirection::kEgress, to, port))
        allow(*pod, from, TrafficDirection::kEgress, policy_peer_of(to), wanted);
      for (const TrafficEnd* pod : hindered(to, TrafficDirection::kIngress, from, port))
        allow(*pod, to, TrafficDirection::kIngress, policy_peer_of(from), wanted);
    }
  }

  /// The same for a Service of the cluster, which is reached at one of `ports`.
  void need_service(const char* kind, const TrafficEnds& from, const PortSet& ports) {
    bool is_blocked = false;
    for (const TrafficEnd& pod : from) {
      if (std::ranges::any_of(ports, [&](const auto& port) { return policies_.allows_leaving(pod, port); }))
        continue;
      is_blocked = true;
      allow(pod, from, TrafficDirection::kEgress, {}, ports);
    }
    if (is_blocked) blocked_.kinds.push_back(fmt::format("{} ({})", kind, port_list_text(ports)));
  }

  [[nodiscard]] BlockedTraffic result() const {
    BlockedTraffic blocked = blocked_;
    for (const auto& [key, rule] : rules_)
      blocked.specs.push_back(
          allowing_spec(*rule.isolating, rule.labels, rule.direction, rule.peer, rule.ports));
    return blocked;
  }

 private:
  struct Rule {
    const json::value* isolating;
    std::map<std::string, std::string> labels;
    TrafficDirection direction;
    json::object peer;
    PortSet ports;
  };

  [[nodiscard]] std::vector<const TrafficEnd*> hindered(const TrafficEnds& pods, TrafficDirection direction,
                                                        const TrafficEnds& others,
                                                        const NetworkPort& port) const {
    std::vector<const TrafficEnd*> found;
    for (const TrafficEnd& pod : pods) {
      const auto is_cut_off = [&](const TrafficEnd& other) {
        return &other != &pod && !policies_.allows(pod, direction, other, port);
      };
      if (std::ranges::any_of(others, is_cut_off)) found.push_back(&pod);
    }
    return found;
  }

  /// `group`: the pods that are like `pod`.
  void allow(const TrafficEnd& pod, const TrafficEnds& group, TrafficDirection direction,
             const json::object& peer, const PortSet& ports) {
    const std::vector<const json::value*> isolating = policies_.isolating(pod, direction);
    for (const json::value* policy : isolating) blocked_.policies.insert(text_at(*policy, "/metadata/name"));
    const Rule rule{isolating.front(), lasting_labels(group), direction, peer, {}};
    const std::string key = json::serialize(allowing_spec(*rule.isolating, rule.labels, direction, peer, {}));
    rules_.try_emplace(key, rule).first->second.ports.insert(ports.begin(), ports.end());
  }

  const NetworkPolicies& policies_;
  BlockedTraffic blocked_;
  std::map<std::string, Rule> rules_;  ///< by all but their ports
};

/// If any TCP port but the agent's is open, one of these is.
PortSet possible_system_ports(const NetworkPolicies& policies) {
  PortSet ports = policies.mentioned_ports();
  ports.insert({"TCP", 1});
  std::erase_if(ports,
                [](const NetworkPort& port) { return port.protocol != "TCP" || port.number == kAgentPort; });
  return ports;
}

/// A name that stays the same for the same policy, and never overwrites another one that we printed.
std::string name_of_spec(const std::string& spec) {
  std::uint32_t hash = 2'166'136'261U;  // FNV-1a
  for (const unsigned char byte : spec) hash = (hash ^ byte) * 16'777'619U;
  return fmt::format("allow-ordeal-{:08x}", hash);
}

}  // namespace

TrafficEnd traffic_end_of(const json::value& pod) {
  TrafficEnd end;
  for (const auto& label : os::object_at(pod, "/metadata/labels"))
    end.labels[std::string(label.key())] = text_at(label.value(), "");
  for (const json::value& entry : list_at(pod, "/status/podIPs")) {
    if (const std::string address = text_at(entry, "/ip"); address.find(':') == std::string::npos)
      end.ipv4 = address;
  }
  for (const json::value& container : list_at(pod, "/spec/containers")) {
    for (const json::value& port : list_at(container, "/ports")) {
      const NetworkPort declared{text_at(port, "/protocol"), number_at(port, "/containerPort")};
      const std::string name = text_at(port, "/name");
      // The name of a port cannot have a slash, so this one matches no rule.
      end.named_ports[name.empty() ? fmt::format("{}/{}", declared.number, declared.protocol) : name] =
          declared;
    }
  }
  return end;
}

void add_traffic_node(RunTraffic& traffic, const json::value& pod) {
  for (const auto& [name, port] : traffic.nodes.emplace_back(traffic_end_of(pod)).named_ports) {
    if (port.protocol == "TCP") traffic.declared_ports.insert(port);
  }
}

BlockedTraffic find_blocked_traffic(const NetworkPolicies& policies, const RunTraffic& traffic) {
  const TrafficEnds& nodes = traffic.nodes;
  const TrafficEnds controller = {traffic.controller};
  const PortSet agent = {NetworkPort{"TCP", kAgentPort}};
  const PortSet probe = {NetworkPort{"UDP", kProbePort}};
  const PortSet all_tcp = {NetworkPort{"TCP", 0}};
  const PortSet& declared = traffic.declared_ports;
  PortSet possible = possible_system_ports(policies);
  for (const NetworkPort& port : traffic.more_agent_ports) possible.erase(port);
  TrafficAudit audit(policies);
  audit.need("controller to agents", controller, nodes, agent, agent);
  for (const NetworkPort& port : traffic.more_agent_ports)
    audit.need("controller to the agents of a further container", controller, nodes, {port}, {port});
  audit.need("agent to agent", nodes, nodes, probe, probe);
  // A pod need not declare its ports, so a rule may rightly name another one.
  PortSet tried = possible;
  tried.insert(declared.begin(), declared.end());
  audit.need("clients to nodes", controller, nodes, tried, declared.empty() ? all_tcp : declared);
  if (traffic.starts_nodes) {
    audit.need("node to node", nodes, nodes, possible, all_tcp);
    audit.need_service("nodes to DNS", nodes, {{"UDP", 53}, {"TCP", 53}});
  }
  audit.need_service("controller to the API server", controller, {{"TCP", 443}, {"TCP", 6443}});
  PortSet closed = declared;
  std::erase_if(closed, [&](const NetworkPort& port) { return audit.is_open(controller, nodes, port); });
  if (closed.empty() ||
      std::ranges::none_of(tried, [&](const auto& port) { return audit.is_open(controller, nodes, port); }))
    return audit.result();
  // The open port may be for metrics, or the closed one for peers. Only the client program knows.
  if (audit.result().kinds.empty()) return {{}, {}, {}, closed};
  audit.need("clients to nodes, if they use one of these ports", controller, nodes, closed, closed);
  return audit.result();
}

std::string blocked_traffic_text(const BlockedTraffic& blocked, const std::string& name_space) {
  if (!blocked.closed_ports.empty())
    return fmt::format(
        "note: NetworkPolicies do not let the clients reach these ports of the pods: {}. Allow the client "
        "port "
        "if it is one of them",
        port_list_text(blocked.closed_ports));
  if (blocked.kinds.empty()) return {};
  std::vector<std::string> lines;
  lines.push_back(fmt::format(
      "warning: NetworkPolicies in namespace {} ({}) block traffic that the run needs:", name_space,
      fmt::join(blocked.policies, ", ")));
  for (const std::string& kind : blocked.kinds) lines.push_back("  " + kind);
  lines.emplace_back("If the cluster enforces them, the run will fail. To allow this traffic, apply:");
  for (const json::object& spec : blocked.specs) {
    lines.push_back(
        fmt::format("---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {{name: {}, "
                    "namespace: \"{}\"}}\n"
                    "spec:",
                    name_of_spec(json::serialize(spec)), name_space));
    for (const auto& field : spec)
      lines.push_back(fmt::format("  {}: {}", std::string(field.key()), json::serialize(field.value())));
  }
  lines.emplace_back("...");
  return fmt::format("{}", fmt::join(lines, "\n"));
}

}  // namespace ordeal::env::k8s
