#pragma once
// The text side of the packet filter, free of effects: what iptables-restore is given, and what iptables-save
// says. The agent owns one chain per family, to which INPUT jumps first. DROP is on INPUT only: on OUTPUT it
// would give the sender EPERM, which no real partition does.

#include "common/time.h"
#include "nemesis/agent/iptables.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

inline constexpr const char* kChainName = "ORDEAL_IN";
/// Comment of a rule: this and the fault's id.
inline constexpr std::string_view kCommentPrefix = "ordeal:";

struct ChainRule {
  std::string source;  ///< one address in canonical text
  std::string fault;
  std::optional<std::int64_t>
      stop;  ///< last second, since 1970, in which the rule is in force; none: no expiry
  /// Not 0: the rule matches only the agents' probes to this UDP port, so that the next counts the system's.
  std::uint16_t probe_port = 0;

  friend bool operator==(const ChainRule&, const ChainRule&) = default;
};

struct CountedRule {
  ChainRule rule;
  std::uint64_t packets = 0;
};

/// What one family's filter table says of our chain. Rules of others are not looked at.
struct ChainState : ListedChain {
  std::size_t exemptions = 0;  ///< IPv6 only: rules that let neighbour discovery pass, all before the drops
  std::vector<CountedRule> rules;
  std::vector<std::string> strange;  ///< rules of our chain that this program did not write, as printed
};

/// Last second of force of a rule for a deadline: the kernel's grain is a second, and it is never early.
[[nodiscard]] std::int64_t stop_second(std::int64_t deadline_wall_ns);
[[nodiscard]] std::int64_t stop_second(MonotonicTime deadline, Now now);
/// The match that ends a rule after that second, with a space before it. Empty without one.
[[nodiscard]] std::string expiry_match(std::optional<std::int64_t> stop);
/// The second that an argument of --datestop names.
[[nodiscard]] std::optional<std::int64_t> parse_stop(const std::string& text);

/// With the scratch chain, so that one that a dead agent has left is removed too.
[[nodiscard]] ChainSet partition_chains();
/// What makes the chain hold exactly these rules, in this order, or removes it without any. In IPv6
/// neighbour discovery passes: it is to IPv6 what ARP is to IPv4, which this table never sees. Without that,
/// a node that drops a peer's packets cannot resolve its address, and the cut in one direction becomes one in
/// both.
[[nodiscard]] ChainSet::Rules partition_rules(Family family, const std::vector<ChainRule>& rules);
/// Interprets a listing of partition_chains().
[[nodiscard]] ChainState chain_state(const ChainSet::Listing& listing);

/// Whether the chain holds exactly these rules and is jumped to once, first. The error says what differs.
[[nodiscard]] Status check_written(Family family, const ChainState& state,
                                   const std::vector<ChainRule>& rules);

}  // namespace ordeal::agent
