#pragma once
// The one owner of the agent's iptables chains. It lists, creates, fills and removes them and their jumps, in
// the caller's network namespace. A mechanism only names its chains and supplies their rules.

#include "common/result.h"
#include "nemesis/agent/peers.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace ordeal::agent {

/// Scratch chain for trying out whether the kernel takes a rule; never jumped to.
inline constexpr const char* kTrialChainName = "ORDEAL_TRY";

struct Chain {
  /// Where a new jump goes. kKeptFirst also moves it back when another rule has got before it.
  enum class Jump : std::uint8_t { kFirst, kKeptFirst, kLast };

  std::string name;
  std::string hook;  ///< the built-in chain that jumps to it; empty: none does
  Jump jump = Jump::kFirst;
};

struct ListedRule {
  std::string text;  ///< as iptables-save prints it after "-A CHAIN "
  std::uint64_t packets = 0;
};

/// What one family's table says of a chain. Rules of others are not looked at.
struct ListedChain {
  bool present = false;
  std::size_t jumps = 0;      ///< rules of its hook that do nothing but jump to it
  bool jump_first = false;    ///< the first rule of its hook is such a jump
  std::size_t ssh_rules = 0;  ///< those of ssh_rules.h, which `listed` leaves out
  std::vector<ListedRule> listed;
};

/// Chains of one table that change together, in one transaction per family.
struct ChainSet {
  /// By name, with an entry for each of `chains`.
  using Listing = std::map<std::string, ListedChain>;
  /// The rules of each chain that is to exist, by its name, without "-A CHAIN ".
  using Rules = std::map<std::string, std::vector<std::string>>;

  /// Reads the output of `iptables-save -c`. kInternal: it is cut off, so nothing is known.
  [[nodiscard]] Result<Listing> parse(std::string_view saved) const;
  /// The input of iptables-restore that leads from `before` to `rules`. Empty: there is nothing to do.
  [[nodiscard]] std::string transaction(const Listing& before, const Rules& rules) const;

  [[nodiscard]] Result<Listing> read(Family family) const;
  /// Makes the kernel hold exactly these chains and rules, behind those of ssh_rules.h. Without any, it
  /// checks that the chains are gone. Returns what the kernel held before, because the counters restart.
  [[nodiscard]] Result<Listing> write(Family family, const Rules& rules) const;
  /// Removes the chains, whoever wrote them. One family that fails does not keep the other's fault active.
  [[nodiscard]] Status remove(const std::vector<Family>& families) const;

  std::string table;
  std::vector<Chain> chains;
};

/// Whether the kernel takes these rules in the scratch chain. `seen`, if given, gets its listing.
[[nodiscard]] Status try_rules(Family family, const std::vector<std::string>& rules,
                               ListedChain* seen = nullptr);

/// Makes an NftFilter stand in for the table `filter`, or ends that, in this process and in those that it
/// forks. Requires: no other thread uses the packet filter.
void use_nft_filter(bool is_used);
/// The output of `iptables-save -c` for one table.
[[nodiscard]] Result<std::string> save_table(Family family, const std::string& table);

}  // namespace ordeal::agent
