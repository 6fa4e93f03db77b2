#pragma once
// The rules that send the packets of some peers to the packet engine. They have a chain of their own in the
// table `mangle`, which is asked before `filter`: what a partition cuts is dropped after its delay, and
// neither mechanism touches the other's rules. Without an engine they let everything pass (--queue-bypass).

#include "nemesis/agent/iptables.h"

#include <string>
#include <vector>

namespace ordeal::agent {

inline constexpr const char* kQueueChain = "ORDEAL_LINKS";

[[nodiscard]] ChainSet queue_chains();
/// What makes the packets of exactly these addresses go to the queue; without any it removes chain and jump.
[[nodiscard]] ChainSet::Rules queue_rules(Family family, const std::vector<std::string>& addresses);
/// Whose packets go to the queue, in order. Nobody's do without a jump to the chain.
[[nodiscard]] std::vector<std::string> queued_addresses(const ChainSet::Listing& listing);

/// Writes them into the network namespace that the caller is in, and reads them back.
[[nodiscard]] Status write_queue_rules(Family family, const std::vector<std::string>& addresses);

}  // namespace ordeal::agent
