#pragma once
// The members of the cluster with their addresses, as the command line and PUT /peers give them.

#include "common/ids.h"
#include "common/result.h"

#include <array>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

enum class Family : std::uint8_t { kIpv4, kIpv6 };
inline constexpr std::array kFamilies = {Family::kIpv4, Family::kIpv6};

/// "ipv4", "ipv6".
[[nodiscard]] std::string_view to_text(Family family);

/// Addresses in canonical text, as the kernel's tools print them, in the order given.
struct PeerAddresses {
  std::vector<std::string> ipv4;
  std::vector<std::string> ipv6;

  [[nodiscard]] const std::vector<std::string>& of(Family family) const {
    return family == Family::kIpv4 ? ipv4 : ipv6;
  }

  [[nodiscard]] std::vector<std::string> all() const;
  friend bool operator==(const PeerAddresses&, const PeerAddresses&) = default;
};

using Peers = std::map<NodeId, PeerAddresses>;

/// The number of "n2", or a hash of any other name, so that all agents agree whatever the order of their
/// flags. kNoNode: this cannot be a name.
[[nodiscard]] NodeId member_id(std::string_view name);
/// As add_peer was told it.
[[nodiscard]] std::string member_name(NodeId member);

/// Reads "n2=10.0.0.2,fd00::2", or "n2" when its addresses are not known yet, and adds it. Errors name what
/// is wrong with the text: no name, a loopback, unspecified or multicast address, an address or a name that
/// is already there. Requires: no other thread.
[[nodiscard]] Status add_peer(Peers& peers, std::string_view text);

/// All members but this one.
[[nodiscard]] std::set<NodeId> others_than(NodeId self, const Peers& peers);

/// Some member has an address in this family, or has none yet.
[[nodiscard]] bool may_use(const Peers& peers, Family family);

/// Reads the body of PUT /peers, which names exactly the members of the command line. kUnsupported: an
/// address of a family that the agent was not started for.
[[nodiscard]] Result<Peers> parse_peers(std::string_view body, const Peers& at_start);
[[nodiscard]] std::string peers_body(const Peers& peers);

}  // namespace ordeal::agent
