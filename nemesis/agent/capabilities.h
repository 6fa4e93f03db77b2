#pragma once
// What this machine can do, found out by trying it. Trials are made in a network namespace that lives only as
// long as the thread that tries; where none can be made, the packet filter alone is tried in place, in a
// chain of ours that nothing jumps to.

#include "common/result.h"
#include "nemesis/agent/peers.h"

#include <boost/json/object.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

struct Capability {
  std::string name;
  bool available = false;
  std::string detail;   ///< version or measured fact when available, else the reason why not
  std::string install;  ///< what would help; empty when nothing is known or needed
};

struct Capabilities {
  std::vector<Capability> all;
  bool is_whole_machine = false;  ///< a rule that cannot expire must not be written
  bool uses_nft = false;          ///< an NftFilter stands in for the table `filter`

  [[nodiscard]] bool has(std::string_view name) const;
  /// kUnsupported says why the node's file calls cannot be followed.
  [[nodiscard]] Status file_calls() const;
  /// Requires: there is one of this name.
  [[nodiscard]] const Capability& at(std::string_view name) const;
};

enum class TryWhere : std::uint8_t {
  kScratchOnly,     ///< for a machine that is not ours: nothing is touched
  kScratchOrPlace,  ///< for the agent in its own namespace
};

/// Takes some tens of milliseconds.
[[nodiscard]] Capabilities find_capabilities(TryWhere where);
/// The same for a machine that has a firewall of its own, which it reads and does not change. If iptables
/// cannot serve there and nftables can, it calls use_nft_filter. Requires: no other thread exists yet.
[[nodiscard]] Capabilities find_machine_capabilities();
/// Those of a guest of `--env vm`. It tries nothing.
[[nodiscard]] Capabilities guest_capabilities();
/// For an ordinary user: makes this process root of a user namespace of its own, where trials are allowed.
/// Requires: no thread exists yet. Ignores failure: the trials will tell.
void enter_user_namespace();

/// By name: {"available": true, "detail": ...}.
[[nodiscard]] boost::json::object to_json(const Capabilities& capabilities);

// Names.
inline constexpr std::string_view kIpv6 = "ipv6";
inline constexpr std::string_view kFilterIpv4 = "packet_filter_ipv4";
inline constexpr std::string_view kFilterIpv6 = "packet_filter_ipv6";
inline constexpr std::string_view kKernelExpiry = "kernel_expiry";
inline constexpr std::string_view kFileCallFilter = "file_calls";
inline constexpr std::string_view kPacketQueue = "nfqueue";
inline constexpr std::string_view kNetem = "netem";

[[nodiscard]] inline std::string_view filter_name(Family family) {
  return family == Family::kIpv4 ? kFilterIpv4 : kFilterIpv6;
}

/// A dependency may have an address in a family that no peer uses.
[[nodiscard]] std::vector<Family> filtered_families(const Capabilities& capabilities);

}  // namespace ordeal::agent
