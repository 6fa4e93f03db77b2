#pragma once
// A service mesh redirects a pod's TCP connections to its sidecar proxy with NAT rules. The proxy may refuse
// the controller, hide its address, and share a port between the agent and the node, so that a fault would
// cut both. The agents' ports therefore skip connection tracking, and with it every NAT rule of either
// iptables.

#include "common/result.h"
#include "nemesis/agent/peers.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace ordeal::agent {

/// For this port, and for those of the pod's further agents, which follow the probe port.
[[nodiscard]] Status bypass_proxy(const std::vector<Family>& families, std::string_view agent_port,
                                  std::uint16_t probe_port);
[[nodiscard]] Status end_proxy_bypass(const std::vector<Family>& families);

/// Whether the NAT rules that this agent's iptables can list redirect connections to a local port.
[[nodiscard]] bool has_proxy_rules();

}  // namespace ordeal::agent
