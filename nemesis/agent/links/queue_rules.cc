#include "nemesis/agent/links/queue_rules.h"

#include "common/text_parts.h"
#include "nemesis/agent/links/packet_queue.h"

#include <fmt/format.h>

namespace ordeal::agent {

ChainSet queue_chains() {
  return {"mangle", {{kQueueChain, "INPUT"}}};
}

ChainSet::Rules queue_rules(Family family, const std::vector<std::string>& addresses) {
  if (addresses.empty()) return {};
  std::vector<std::string> rules = {fmt::format("-m mark --mark {:#x} -j RETURN", kCopyMark)};
  // Neighbour discovery is to IPv6 what ARP is to IPv4, which no queue ever sees.
  if (family == Family::kIpv6) {
    for (const int type : {135, 136})
      rules.push_back(fmt::format("-p ipv6-icmp -m icmp6 --icmpv6-type {} -j RETURN", type));
  }
  for (const std::string& address : addresses)
    rules.push_back(
        fmt::format("-s {} -m comment --comment ordeal:links -j NFQUEUE --queue-num {} --queue-bypass",
                    address, kQueueNumber));
  return {{kQueueChain, rules}};
}

std::vector<std::string> queued_addresses(const ChainSet::Listing& listing) {
  const ListedChain& chain = listing.at(kQueueChain);
  std::vector<std::string> addresses;
  for (const ListedRule& rule : chain.listed) {
    // "10.0.0.2" of "-s 10.0.0.2/32 ..."; empty: the rule names none.
    if (chain.jumps > 0 && rule.text.find("-j NFQUEUE") != std::string::npos)
      addresses.emplace_back(rule.text.starts_with("-s ") ? split_at(rule.text, " /").at(1) : "");
  }
  return addresses;
}

Status write_queue_rules(Family family, const std::vector<std::string>& addresses) {
  const auto before = queue_chains().write(family, queue_rules(family, addresses));
  if (!before) return before.error();
  if (addresses.empty()) return {};
  const auto after = queue_chains().read(family);
  if (!after) return after.error();
  if (after->at(kQueueChain).jumps == 1 && queued_addresses(*after) == addresses) return {};
  return Error{ErrorCode::kInternal, fmt::format("the chain {} ({}) differs from the rules that were written",
                                                 kQueueChain, to_text(family))};
}

}  // namespace ordeal::agent
