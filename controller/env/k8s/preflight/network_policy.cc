#include "controller/env/k8s/preflight/network_policy.h"

#include "controller/env/k8s/api/json.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>

namespace ordeal::env::k8s {
namespace {

struct DirectionFields {
  const char* type;
  const char* rules;
  const char* peers;
};

DirectionFields fields_of(TrafficDirection direction) {
  return direction == TrafficDirection::kIngress ? DirectionFields{"Ingress", "ingress", "from"}
                                                 : DirectionFields{"Egress", "egress", "to"};
}

const json::array& member_list(const json::value& object, const char* name) {
  return list_at(object, std::string("/") + name);
}

bool list_has_text(const json::array& list, const std::string& text) {
  return std::any_of(list.begin(), list.end(),
                     [&](const json::value& item) { return text_at(item, "") == text; });
}

/// An address that is not known is only in 0.0.0.0/0.
bool cidr_holds(const std::string& cidr, const std::string& ipv4) {
  const std::size_t slash = cidr.find('/');
  in_addr network{};
  unsigned bits = 0;
  if (slash == std::string::npos || ::inet_pton(AF_INET, cidr.substr(0, slash).c_str(), &network) != 1 ||
      std::from_chars(cidr.data() + slash + 1, cidr.data() + cidr.size(), bits).ec != std::errc() ||
      bits > 32)
    return false;
  if (bits == 0) return true;
  in_addr address{};
  return ::inet_pton(AF_INET, ipv4.c_str(), &address) == 1 &&
         (ntohl(address.s_addr ^ network.s_addr) >> (32 - bits)) == 0;
}

std::string protocol_of_entry(const json::value& entry) {
  const std::string protocol = text_at(entry, "/protocol");
  return protocol.empty() ? "TCP" : protocol;
}

bool rule_opens_port(const json::value& rule, const TrafficEnd& receiver, const NetworkPort& port) {
  const json::array& entries = list_at(rule, "/ports");
  return entries.empty() || std::any_of(entries.begin(), entries.end(), [&](const json::value& entry) {
           if (protocol_of_entry(entry) != port.protocol) return false;
           if (part_at(entry, "/port").is_null()) return true;
           if (part_at(entry, "/port").is_string()) {
             const auto named = receiver.named_ports.find(text_at(entry, "/port"));
             return named != receiver.named_ports.end() && named->second == port;
           }
           const std::int64_t first = number_at(entry, "/port");
           return first <= port.number && port.number <= std::max(first, number_at(entry, "/endPort"));
         });
}

/// Whether there are no `policies`, or one has a rule for this port with a peer that `fits`.
template <class Fits>
bool some_rule_allows(const std::vector<const json::value*>& policies, TrafficDirection direction,
                      const TrafficEnd& receiver, const NetworkPort& port, const Fits& fits) {
  const DirectionFields fields = fields_of(direction);
  for (const json::value* policy : policies) {
    for (const json::value& rule : member_list(part_at(*policy, "/spec"), fields.rules)) {
      const json::array& peers = member_list(rule, fields.peers);
      if (rule_opens_port(rule, receiver, port) &&
          (peers.empty() || std::any_of(peers.begin(), peers.end(), fits)))
        return true;
    }
  }
  return policies.empty();
}

}  // namespace

bool selector_takes(const json::value& selector, const std::map<std::string, std::string>& labels) {
  for (const auto& wanted : os::object_at(selector, "/matchLabels")) {
    const auto label = labels.find(std::string(wanted.key()));
    if (label == labels.end() || label->second != text_at(wanted.value(), "")) return false;
  }
  for (const json::value& expression : list_at(selector, "/matchExpressions")) {
    const auto label = labels.find(text_at(expression, "/key"));
    const std::string operation = text_at(expression, "/operator");
    const bool by_value = operation == "In" || operation == "NotIn";
    const bool has =
        label != labels.end() && (!by_value || list_has_text(list_at(expression, "/values"), label->second));
    if (has != (operation == "In" || operation == "Exists")) return false;
  }
  return true;
}

NetworkPolicies::NetworkPolicies(json::array policies, std::map<std::string, std::string> namespace_labels)
    : policies_(std::move(policies)), namespace_labels_(std::move(namespace_labels)) {}

bool NetworkPolicies::allows(const TrafficEnd& pod, TrafficDirection direction, const TrafficEnd& other,
                             const NetworkPort& port) const {
  return some_rule_allows(isolating(pod, direction), direction,
                          direction == TrafficDirection::kIngress ? pod : other, port,
                          [&](const json::value& peer) { return is_peer(peer, other); });
}

bool NetworkPolicies::allows_leaving(const TrafficEnd& pod, const NetworkPort& port) const {
  return some_rule_allows(isolating(pod, TrafficDirection::kEgress), TrafficDirection::kEgress, TrafficEnd(),
                          port, [](const json::value& peer) {
                            return part_at(peer, "/ipBlock").is_object() ||
                                   part_at(peer, "/namespaceSelector").is_object();
                          });
}

// The API server fills in policyTypes where the author left them out.
std::vector<const json::value*> NetworkPolicies::isolating(const TrafficEnd& pod,
                                                           TrafficDirection direction) const {
  std::vector<const json::value*> found;
  for (const json::value& policy : policies_) {
    if (pod.is_pod && list_has_text(list_at(policy, "/spec/policyTypes"), fields_of(direction).type) &&
        selector_takes(part_at(policy, "/spec/podSelector"), pod.labels))
      found.push_back(&policy);
  }
  return found;
}

std::set<NetworkPort> NetworkPolicies::mentioned_ports() const {
  std::set<NetworkPort> ports;
  for (const json::value& policy : policies_) {
    for (const char* rules : {"/spec/ingress", "/spec/egress"}) {
      for (const json::value& rule : list_at(policy, rules)) {
        for (const json::value& entry : list_at(rule, "/ports")) {
          if (const std::int64_t first = number_at(entry, "/port"); first > 0)
            ports.insert({protocol_of_entry(entry), first});
        }
      }
    }
  }
  return ports;
}

bool NetworkPolicies::is_peer(const json::value& peer, const TrafficEnd& other) const {
  if (const json::value& block = part_at(peer, "/ipBlock"); block.is_object()) {
    const json::array& holes = list_at(block, "/except");
    return cidr_holds(text_at(block, "/cidr"), other.ipv4) &&
           std::none_of(holes.begin(), holes.end(),
                        [&](const json::value& hole) { return cidr_holds(text_at(hole, ""), other.ipv4); });
  }
  // A selector that is left out takes our namespace, or all of its pods, as an empty one does.
  return other.is_pod && selector_takes(part_at(peer, "/namespaceSelector"), namespace_labels_) &&
         selector_takes(part_at(peer, "/podSelector"), other.labels);
}

json::object allowing_spec(const json::value& isolating, const std::map<std::string, std::string>& labels,
                           TrafficDirection direction, const json::object& peer,
                           const std::set<NetworkPort>& ports) {
  const DirectionFields fields = fields_of(direction);
  json::object selector = os::object_at(isolating, "/spec/podSelector");
  json::object wanted = os::object_at(isolating, "/spec/podSelector/matchLabels");
  for (const auto& [key, value] : labels) wanted.emplace(key, value);
  if (!wanted.empty()) selector["matchLabels"] = std::move(wanted);
  json::object rule;
  if (!peer.empty()) rule[fields.peers].emplace_array().emplace_back(peer);
  json::array entries;
  for (const NetworkPort& port : ports) {
    json::object entry;
    entry["protocol"] = port.protocol;
    if (port.number != 0) entry["port"] = port.number;
    entries.emplace_back(std::move(entry));
  }
  rule["ports"] = std::move(entries);
  json::object spec;
  spec["podSelector"] = std::move(selector);
  spec["policyTypes"].emplace_array().emplace_back(fields.type);
  spec[fields.rules].emplace_array().emplace_back(std::move(rule));
  return spec;
}

}  // namespace ordeal::env::k8s
