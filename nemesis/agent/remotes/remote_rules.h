#pragma once
// The text of the rules that match a dependency, the clients, or peers whose packets are rejected. Pure.
// They match only TCP and UDP, so neighbour discovery and ICMP errors always pass. Their order protects what
// no fault may cut off:
//
//   0. The rules for lookups, because a resolver is often on loopback.
//   1. Loopback and the agents' TCP ports pass.
//   2. The rules for peers. They drop the agents' probes too, because those measure the partition.
//   3. The agents' probes pass.
//   4. The rules for clients.
//   5. TCP ports at which the node serves pass. A network that holds a dependency may also hold the clients,
//      the kubelet and the administrator, and all of them connect to such a port.
//   6. The rules for dependencies.

#include "common/remote.h"
#include "nemesis/agent/json.h"
#include "nemesis/agent/peers.h"

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

struct RemoteRule {
  enum class Scope : std::uint8_t { kPeers, kClients, kDependency, kLookups };
  enum class Action : std::uint8_t { kDrop, kReject, kQueue, kInspect };

  std::string fault;
  std::vector<Remote> remotes;  ///< all of them addresses
  Scope scope = Scope::kDependency;
  Action action = Action::kDrop;
  std::optional<std::int64_t> stop = {};  ///< as in ChainRule
};

struct RemoteRuleSettings {
  std::string agent_port;
  std::uint16_t probe_port = 0;
  bool has_queues = false;                    ///< the kernel has the target NFQUEUE
  std::uint16_t first_ephemeral_port = 1024;  ///< the node's own connections have no lower one
  std::set<std::uint16_t> listening = {};     ///< TCP ports
};

enum class Direction : std::uint8_t { kIncoming, kOutgoing };

/// The TCP ports of this agent and of those beside it, each as iptables takes a port or a range.
[[nodiscard]] std::array<std::string, 2> ports_of_agents(std::string_view agent_port,
                                                         std::uint16_t probe_port);

/// The arguments of each rule of one chain, in order. A rule that counts the system's packets has the
/// comment of its fault. Empty: no fault has an address in this family.
[[nodiscard]] std::vector<std::string> remote_rules_text(Family family, Direction direction,
                                                         const RemoteRuleSettings& settings,
                                                         const std::vector<RemoteRule>& rules);

/// Reads the members `addresses` and `clients` of a fault into `members`.
void read_remotes(JsonObject& body, boost::json::object& members);
/// Requires: read_remotes has filled `members`.
[[nodiscard]] RemoteRule remote_rule(const std::string& fault, const boost::json::object& members,
                                     RemoteRule::Action action);

}  // namespace ordeal::agent
