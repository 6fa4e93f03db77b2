#pragma once
// The traffic that a run needs, held against the namespace's NetworkPolicies. The result is only a warning:
// whether policies are enforced depends on the network plugin, which the API does not tell.

#include "controller/env/k8s/preflight/network_policy.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

struct RunTraffic {
  std::vector<TrafficEnd> nodes;
  /// The TCP ports that the nodes declare. Clients are taken to use one of them. Empty: any.
  std::set<NetworkPort> declared_ports = {};
  TrafficEnd controller = {};                   ///< the clients run beside it
  bool starts_nodes = false;                    ///< then the nodes' own traffic, and DNS, are our concern too
  std::set<NetworkPort> more_agent_ports = {};  ///< of the agents for further containers
};

/// A pod, or a pod template, in the API's JSON.
[[nodiscard]] TrafficEnd traffic_end_of(const boost::json::value& pod);
/// Adds such a pod as a node, with its ports.
void add_traffic_node(RunTraffic& traffic, const boost::json::value& pod);

struct BlockedTraffic {
  std::vector<std::string> kinds;          ///< "controller to agents (TCP 61700)"
  std::set<std::string> policies;          ///< the names of those that isolate the pods
  std::vector<boost::json::object> specs;  ///< of the policies to add
  /// If nothing else is blocked: declared ports that clients cannot reach, although they can reach another.
  std::set<NetworkPort> closed_ports;
};
[[nodiscard]] BlockedTraffic find_blocked_traffic(const NetworkPolicies& policies, const RunTraffic& traffic);

/// For the user, with the policies in YAML. Empty: nothing is blocked.
[[nodiscard]] std::string blocked_traffic_text(const BlockedTraffic& blocked, const std::string& name_space);

}  // namespace ordeal::env::k8s
