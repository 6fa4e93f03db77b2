#pragma once
// Puts the rules of remote_rules.h into chains of their own, reads them back, and keeps their counters across
// rewrites. Each write is one transaction per family.

#include "nemesis/agent/iptables.h"
#include "nemesis/agent/remotes/remote_rules.h"

#include <map>
#include <string>
#include <vector>

namespace ordeal::agent {

class RemoteChains {
 public:
  RemoteChains(ChainSet chains, std::vector<Family> families, RemoteRuleSettings settings)
      : chains_(std::move(chains)), families_(std::move(families)), settings_(std::move(settings)) {}

  /// Makes exactly these rules active. Without any, it removes the chains. After an error, call it again.
  [[nodiscard]] Status write(const std::vector<RemoteRule>& rules);
  /// The settings, with the ports at which the node has served up to now.
  [[nodiscard]] const RemoteRuleSettings& served_ports();
  /// Removes the chains, whoever wrote them.
  [[nodiscard]] Status remove() const { return chains_.remove(families_); }

  struct Seen {
    Status in_force;                               ///< an error if rules or jumps are missing
    std::map<std::string, std::uint64_t> packets;  ///< of the system, by fault, since its first write
  };
  [[nodiscard]] Result<Seen> observe() const;

 private:
  using Rules = ChainSet::Rules;

  [[nodiscard]] Status check(Family family, const ChainSet::Listing& listing, const Rules& rules) const;

  ChainSet chains_;
  std::vector<Family> families_;
  RemoteRuleSettings settings_;
  std::map<Family, Rules> written_;  ///< no entry: no chain. An empty entry: a write failed
  std::map<std::string, std::uint64_t> counted_before_;  ///< by rules that have been replaced since
};

}  // namespace ordeal::agent
