#include "nemesis/agent/links/queue_rules.h"

#include "nemesis/agent/command.h"
#include "nemesis/agent/links/packet_queue.h"
#include "nemesis/agent/packet_filter.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::agent {
namespace {

constexpr std::string_view kSource = " -s ";

/// "10.0.0.2" of "... -s 10.0.0.2/32 ..."; empty: the rule names none.
std::string source_of(std::string_view rule) {
  const std::size_t at = rule.find(kSource);
  if (at == std::string_view::npos) return {};
  const std::string_view rest = rule.substr(at + kSource.size());
  return std::string(rest.substr(0, rest.find_first_of("/ ")));
}

/// Neighbour discovery is to IPv6 what ARP is to IPv4, which no queue ever sees.
std::string exemptions(Family family) {
  std::string text = fmt::format("-A {} -m mark --mark {:#x} -j RETURN\n", kQueueChain, kCopyMark);
  if (family == Family::kIpv4) return text;
  for (const int type : {135, 136})
    text += fmt::format("-A {} -p ipv6-icmp -m icmp6 --icmpv6-type {} -j RETURN\n", kQueueChain, type);
  return text;
}

}  // namespace

QueueRules parse_queue_rules(std::string_view text) {
  QueueRules rules;
  const std::string chain = fmt::format(":{} ", kQueueChain);
  const std::string rule = fmt::format("-A {} ", kQueueChain);
  const std::string jump = fmt::format("-A INPUT -j {}", kQueueChain);
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.starts_with(chain)) rules.present = true;
    if (line == jump) ++rules.jumps;
    if (line.starts_with(rule) && line.find("-j NFQUEUE") != std::string_view::npos)
      rules.addresses.push_back(source_of(line));
  }
  return rules;
}

std::string queue_rules_text(Family family, const QueueRules& before,
                             const std::vector<std::string>& addresses) {
  if (addresses.empty() && !before.present) return {};
  std::string text = "*mangle\n";
  if (!addresses.empty()) text += fmt::format(":{} - [0:0]\n", kQueueChain);
  if (addresses.empty() || before.jumps != 1) {
    for (std::size_t i = 0; i < before.jumps; ++i) text += fmt::format("-D INPUT -j {}\n", kQueueChain);
  }
  if (addresses.empty()) return text + fmt::format("-F {0}\n-X {0}\nCOMMIT\n", kQueueChain);
  if (before.jumps != 1) text += fmt::format("-I INPUT 1 -j {}\n", kQueueChain);
  text += exemptions(family);
  for (const std::string& address : addresses)
    text += fmt::format(
        "-A {} -s {} -m comment --comment ordeal:links -j NFQUEUE --queue-num {} --queue-bypass\n",
        kQueueChain, address, kQueueNumber);
  return text + "COMMIT\n";
}

Result<QueueRules> read_queue_rules(Family family) {
  const auto listing =
      run_command({family == Family::kIpv4 ? "iptables-save" : "ip6tables-save", "-t", "mangle"});
  if (!listing) return listing.error();
  return parse_queue_rules(listing->out);
}

Status write_queue_rules(Family family, const std::vector<std::string>& addresses) {
  const auto before = read_queue_rules(family);
  if (!before) return before.error();
  const std::string text = queue_rules_text(family, *before, addresses);
  if (text.empty()) return {};
  if (Status restored = restore_chain(family, text); !restored) return restored;
  const auto after = read_queue_rules(family);
  if (!after) return after.error();
  const bool wanted = !addresses.empty();
  if (*after == QueueRules{wanted, wanted ? 1U : 0U, addresses}) return {};
  return Error{ErrorCode::kInternal, fmt::format("the chain {} ({}) differs from the rules that were written",
                                                 kQueueChain, to_text(family))};
}

}  // namespace ordeal::agent
