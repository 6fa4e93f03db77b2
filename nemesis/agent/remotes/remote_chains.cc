#include "nemesis/agent/remotes/remote_chains.h"

#include "nemesis/agent/chain.h"
#include "nemesis/agent/proc.h"
#include "nemesis/agent/sockets.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace ordeal::agent {
namespace {

/// Rules that let packets pass are not compared or counted.
bool is_fault_rule(const std::string& rule) {
  return !rule.ends_with("-j RETURN");
}

/// A port stays in the set, so that a server that restarts is still protected.
void add_served_ports(RemoteRuleSettings& settings) {
  settings.listening.merge(listening_tcp_ports());
  if (const auto range = read_small_file("/proc/sys/net/ipv4/ip_local_port_range"))
    settings.first_ephemeral_port = static_cast<std::uint16_t>(std::strtoul(range->c_str(), nullptr, 10));
}

void add_packets(const ChainSet::Listing& listing, std::map<std::string, std::uint64_t>& by_fault) {
  for (const auto& [name, chain] : listing) {
    for (const auto& [text, packets] : chain.listed) {
      const std::size_t comment = text.find(kCommentPrefix);
      if (comment == std::string::npos || !is_fault_rule(text)) continue;
      const std::string rest = text.substr(comment + kCommentPrefix.size());
      by_fault[rest.substr(0, rest.find_first_of("\" "))] += packets;
    }
  }
}

}  // namespace

Status RemoteChains::check(Family family, const ChainSet::Listing& listing, const Rules& rules) const {
  const auto is_whole = [&](const auto& entry) {
    const auto& [name, found] = entry;
    if (!rules.contains(name)) return !found.present;
    return found.jumps > 0 && std::ranges::count_if(found.listed, is_fault_rule, &ListedRule::text) ==
                                  std::ranges::count_if(rules.at(name), is_fault_rule);
  };
  if (std::ranges::all_of(listing, is_whole)) return {};
  return Error{ErrorCode::kInternal, fmt::format("the chain {} ({}) differs from the rules that were written",
                                                 chains_.chains.front().name, to_text(family))};
}

const RemoteRuleSettings& RemoteChains::served_ports() {
  add_served_ports(settings_);
  return settings_;
}

Status RemoteChains::write(const std::vector<RemoteRule>& rules) {
  if (!rules.empty()) add_served_ports(settings_);
  for (const Family family : families_) {
    Rules wanted;
    for (const Chain& chain : chains_.chains) {
      const Direction direction = chain.hook == "INPUT" ? Direction::kIncoming : Direction::kOutgoing;
      std::vector<std::string> text = remote_rules_text(family, direction, settings_, rules);
      if (!text.empty()) wanted.emplace(chain.name, std::move(text));
    }
    const auto written = written_.find(family);
    if (written == written_.end() ? wanted.empty() : !wanted.empty() && written->second == wanted) continue;
    written_[family].clear();
    const auto before = chains_.write(family, wanted);
    if (!before) return before.error();
    add_packets(*before, counted_before_);
    if (wanted.empty()) {
      written_.erase(family);
      continue;
    }
    const auto after = chains_.read(family);
    if (!after) return after.error();
    if (Status same = check(family, *after, wanted); !same) return same;
    written_[family] = std::move(wanted);
  }
  std::erase_if(counted_before_, [&](const auto& count) {
    return std::ranges::find(rules, count.first, &RemoteRule::fault) == rules.end();
  });
  return {};
}

Result<RemoteChains::Seen> RemoteChains::observe() const {
  Seen seen{{}, counted_before_};
  for (const auto& [family, rules] : written_) {
    const auto listing = chains_.read(family);
    if (!listing) return listing.error();
    if (seen.in_force) seen.in_force = check(family, *listing, rules);
    add_packets(*listing, seen.packets);
  }
  return seen;
}

}  // namespace ordeal::agent
