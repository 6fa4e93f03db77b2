#pragma once
// What a namespace's NetworkPolicies allow (networking.k8s.io/v1), and the policy that would allow more. A
// pod is isolated in a direction once any policy selects it for that direction. It then has only the traffic
// that some such policy allows. A connection needs both the sender's egress and the receiver's ingress.

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// `selector`: with matchLabels and matchExpressions.
[[nodiscard]] bool selector_takes(const boost::json::value& selector,
                                  const std::map<std::string, std::string>& labels);

struct NetworkPort {
  std::string protocol = "TCP";
  std::int64_t number = 0;  ///< 0, in a policy that is to be added: all

  friend auto operator<=>(const NetworkPort&, const NetworkPort&) = default;
};

/// One end of a connection.
struct TrafficEnd {
  bool is_pod = true;  ///< of this namespace; false: only its address can match a rule
  std::map<std::string, std::string> labels = {};
  std::string ipv4 = {};                                ///< empty: not known
  std::map<std::string, NetworkPort> named_ports = {};  ///< of its containers
};

enum class TrafficDirection : std::uint8_t { kIngress, kEgress };

class NetworkPolicies {
 public:
  /// `policies`: the items of the API's list. `namespace_labels`: of their namespace.
  NetworkPolicies(boost::json::array policies, std::map<std::string, std::string> namespace_labels);

  /// Whether `pod` may receive from `other` (kIngress), or send to it (kEgress), at the receiver's `port`.
  [[nodiscard]] bool allows(const TrafficEnd& pod, TrafficDirection direction, const TrafficEnd& other,
                            const NetworkPort& port) const;
  /// Whether `pod` may send to this port of anything outside of the namespace. For a Service, whose endpoints
  /// we cannot see.
  [[nodiscard]] bool allows_leaving(const TrafficEnd& pod, const NetworkPort& port) const;
  /// The policies that isolate `pod`.
  [[nodiscard]] std::vector<const boost::json::value*> isolating(const TrafficEnd& pod,
                                                                 TrafficDirection direction) const;
  /// The first port of each range that a rule names. If some but not all ports are open between two pods,
  /// one of these is open, or a named one.
  [[nodiscard]] std::set<NetworkPort> mentioned_ports() const;

 private:
  [[nodiscard]] bool is_peer(const boost::json::value& peer, const TrafficEnd& other) const;

  boost::json::array policies_;
  std::map<std::string, std::string> namespace_labels_;
};

/// The `spec` of a policy that has one rule. It selects only pods that have `labels` and that `isolating`
/// selects: a policy that isolated another pod would cut off that pod's real traffic. `peer`: as an item of
/// `from` or `to`; empty: anybody.
[[nodiscard]] boost::json::object allowing_spec(const boost::json::value& isolating,
                                                const std::map<std::string, std::string>& labels,
                                                TrafficDirection direction, const boost::json::object& peer,
                                                const std::set<NetworkPort>& ports);

}  // namespace ordeal::env::k8s
