#include "nemesis/agent/remotes/remote_chains.h"

#include "nemesis/agent/packet_filter.h"
#include "nemesis/agent/proc.h"
#include "nemesis/agent/sockets.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>

namespace ordeal::agent {
namespace {

std::string jump_to(const RemoteChains::Chain& chain) {
  return fmt::format("{} -j {}", chain.direction == Direction::kIncoming ? "INPUT" : "OUTPUT", chain.name);
}

/// Rules that let packets pass are not compared, because restore_chain may add some of its own.
bool is_fault_rule(const std::string& rule) {
  return !rule.ends_with("-j RETURN");
}

/// A port stays in the set, so that a server that restarts is still protected.
void add_served_ports(RemoteRuleSettings& settings) {
  settings.listening.merge(listening_tcp_ports());
  if (const auto range = read_small_file("/proc/sys/net/ipv4/ip_local_port_range"))
    settings.first_ephemeral_port = static_cast<std::uint16_t>(std::strtoul(range->c_str(), nullptr, 10));
}

}  // namespace

struct RemoteChains::Listing {
  std::map<std::string, std::ptrdiff_t> rules;  ///< how many of a fault each existing chain has
  std::set<std::string> jumped_to;
  std::map<std::string, std::uint64_t> packets;  ///< by fault
};

Result<RemoteChains::Listing> RemoteChains::read(Family family) const {
  const auto saved = save_table(family, table_);
  if (!saved) return saved.error();
  Listing listing;
  std::istringstream lines(*saved);
  for (std::string line; std::getline(lines, line);) {
    for (const Chain& chain : chains_) {
      if (line.starts_with(fmt::format(":{} ", chain.name))) listing.rules.emplace(chain.name, 0);
      if (line.ends_with("] -A " + jump_to(chain))) listing.jumped_to.insert(chain.name);
      if (line.find(fmt::format("] -A {} ", chain.name)) == std::string::npos || !is_fault_rule(line))
        continue;
      ++listing.rules[chain.name];
      const std::size_t comment = line.find(kCommentPrefix);
      if (comment == std::string::npos) continue;
      const std::string rest = line.substr(comment + kCommentPrefix.size());
      // A rule begins with [packets:bytes].
      listing.packets[rest.substr(0, rest.find_first_of("\" "))] +=
          std::strtoull(line.c_str() + 1, nullptr, 10);
    }
  }
  return listing;
}

Status RemoteChains::check(Family family, const Listing& listing, const Rules& rules) const {
  const auto is_whole = [&](const auto& found, const auto& wanted) {
    return found.first == wanted.first &&
           found.second == std::ranges::count_if(wanted.second, is_fault_rule) &&
           listing.jumped_to.contains(found.first);
  };
  if (std::ranges::equal(listing.rules, rules, is_whole)) return {};
  return Error{ErrorCode::kInternal, fmt::format("the chain {} ({}) differs from the rules that were written",
                                                 chains_.front().name, to_text(family))};
}

Result<RemoteChains::Listing> RemoteChains::replace(Family family, const Rules& rules) const {
  auto before = read(family);
  if (!before) return before;
  std::string declarations;
  std::string changes;
  for (const Chain& chain : chains_) {
    const bool jumped_to = before->jumped_to.contains(chain.name);
    if (const auto wanted = rules.find(chain.name); wanted != rules.end()) {
      declarations += fmt::format(":{} - [0:0]\n", chain.name);
      if (!jumped_to) changes += fmt::format("-I {}\n", jump_to(chain));
      for (const std::string& rule : wanted->second) changes += fmt::format("-A {} {}\n", chain.name, rule);
    } else if (before->rules.contains(chain.name)) {
      if (jumped_to) changes += fmt::format("-D {}\n", jump_to(chain));
      changes += fmt::format("-F {0}\n-X {0}\n", chain.name);
    }
  }
  if (changes.empty()) return before;
  const Status restored =
      restore_chain(family, fmt::format("*{}\n{}{}COMMIT\n", table_, declarations, changes));
  if (!restored) return restored.error();
  auto after = read(family);
  if (!after) return after;
  if (Status same = check(family, *after, rules); !same) return same.error();
  return before;
}

const RemoteRuleSettings& RemoteChains::served_ports() {
  add_served_ports(settings_);
  return settings_;
}

Status RemoteChains::write(const std::vector<RemoteRule>& rules) {
  if (!rules.empty()) add_served_ports(settings_);
  for (const Family family : families_) {
    Rules wanted;
    for (const Chain& chain : chains_) {
      std::vector<std::string> text = remote_rules_text(family, chain.direction, settings_, rules);
      if (!text.empty()) wanted.emplace(chain.name, std::move(text));
    }
    const auto written = written_.find(family);
    if (written == written_.end() ? wanted.empty() : !wanted.empty() && written->second == wanted) continue;
    written_[family].clear();
    const auto before = replace(family, wanted);
    if (!before) return before.error();
    for (const auto& [fault, count] : before->packets) counted_before_[fault] += count;
    written_.erase(family);
    if (!wanted.empty()) written_.emplace(family, std::move(wanted));
  }
  std::erase_if(counted_before_, [&](const auto& count) {
    return std::ranges::find(rules, count.first, &RemoteRule::fault) == rules.end();
  });
  return {};
}

Status RemoteChains::remove() const {
  Status all;  // One family that fails must not leave the other cut off.
  for (const Family family : families_) {
    if (const auto removed = replace(family, {}); !removed && all) all = removed.error();
  }
  return all;
}

Result<RemoteChains::Seen> RemoteChains::observe() const {
  Seen seen{{}, counted_before_};
  for (const auto& [family, rules] : written_) {
    const auto listing = read(family);
    if (!listing) return listing.error();
    if (seen.in_force) seen.in_force = check(family, *listing, rules);
    for (const auto& [fault, count] : listing->packets) seen.packets[fault] += count;
  }
  return seen;
}

}  // namespace ordeal::agent
