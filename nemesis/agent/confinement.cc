#include "nemesis/agent/confinement.h"

#include "common/remote.h"
#include "common/text_parts.h"
#include "nemesis/agent/iptables.h"
#include "nemesis/agent/remotes/look_up.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sstream>

namespace ordeal::agent {
namespace {

constexpr const char* kConfinementChain = "ORDEAL_CONFINE";
constexpr const char* kLookupChain = "ORDEAL_LOOKUPS";
constexpr std::uint16_t kNameServerPort = 53;

std::string text_of_file(const char* path) {
  const Result<std::string> text = os::read_file(path);
  return text.ok() ? *text : "";
}

/// One on the loopback address needs no rule, and parse_remote refuses it.
std::vector<Remote> name_servers(const std::string& resolver_settings) {
  std::vector<Remote> servers;
  std::istringstream words(resolver_settings);
  for (std::string word; words >> word;) {
    if (word != "nameserver" || !(words >> word)) continue;
    if (const Result<Remote> server = parse_remote(with_port(word, kNameServerPort)); server.ok())
      servers.push_back(*server);
  }
  return servers;
}

/// Matches a packet that has this name as DNS sends it. With `is_end`, no further label may follow.
std::string lookup_rule(std::string_view name, bool is_end) {
  std::string labels;
  for (const std::string_view label : split_at(name, "."))
    labels += fmt::format("{:02x}{:02x}", label.size(),
                          fmt::join(std::vector<int>(label.begin(), label.end()), ""));
  // The kernel takes patterns of 128 bytes, and each byte has two digits here.
  constexpr std::size_t kDigitsMax = 254;
  labels.erase(0, labels.size() - std::min(labels.size(), kDigitsMax));
  return fmt::format(R"(-m string --algo kmp --icase --hex-string "|{}{}|" -j RETURN)", labels,
                     is_end ? "00" : "");
}

/// A cluster's name server asks the outside for every name that is not the cluster's own.
std::vector<std::string> lookup_rules(const std::string& resolver_settings,
                                      const std::vector<Remote>& named) {
  std::vector<std::string> rules = {"-p tcp --tcp-flags PSH NONE -j RETURN"};
  for (const std::string_view word : split_at(resolver_settings, " \t\n")) {
    if (word.starts_with("svc.")) rules.push_back(lookup_rule(word.substr(4), /*is_end=*/true));
  }
  for (const Remote& remote : named) {
    // A resolver gives up if one of its search domains is refused, so any may follow an allowed name.
    if (remote.kind != Remote::Kind::kAddress) rules.push_back(lookup_rule(remote.name, /*is_end=*/false));
    if (remote.kind != Remote::Kind::kAddress || remote.bytes.size() != 4) continue;
    const std::vector<std::string_view> parts = split_at(remote.name, ".");
    rules.push_back(lookup_rule(fmt::format("{}.in-addr.arpa", fmt::join(parts.rbegin(), parts.rend(), ".")),
                                /*is_end=*/true));
  }
  rules.insert(rules.end(), {"-p tcp -j REJECT --reject-with tcp-reset", "-j REJECT"});
  return rules;
}

/// Whether an interface other than loopback has an IPv6 address.
bool has_ipv6_address() {
  std::istringstream lines(text_of_file("/proc/net/if_inet6"));
  for (std::string line; std::getline(lines, line);) {
    if (!line.ends_with(" lo")) return true;
  }
  return false;
}

/// `allowed` are addresses.
std::vector<std::string> confinement_rules(Family family, const Peers& peers,
                                           const std::vector<Remote>& allowed, bool limits_lookups) {
  std::vector<std::string> rules;
  const auto add = [&](std::string_view rule) { rules.emplace_back(rule); };
  add("-o lo -j RETURN");
  for (const char* protocol : {"tcp", "udp"}) {
    if (limits_lookups) add(fmt::format("-p {} --dport {} -j {}", protocol, kNameServerPort, kLookupChain));
  }
  // Without its first packet no connection begins, so this needs no connection tracking.
  add("-p tcp ! --syn -j RETURN");
  if (family == Family::kIpv6) add("-p ipv6-icmp -j RETURN");
  for (const auto& [node, addresses] : peers) {
    for (const std::string& address : addresses.of(family)) add(fmt::format("-d {} -j RETURN", address));
  }
  for (const Remote& remote : allowed) {
    if ((remote.bytes.size() == 4) != (family == Family::kIpv4)) continue;
    if (remote.port == 0) {
      add(fmt::format("-d {} -j RETURN", remote.name));
      continue;
    }
    for (const char* protocol : {"tcp", "udp"})
      add(fmt::format("-d {} -p {} --dport {} -j RETURN", remote.name, protocol, remote.port));
  }
  add("-p tcp -j REJECT --reject-with tcp-reset");
  add("-j REJECT");
  return rules;
}

/// Without `lookups`, the node may look up any name.
Status write_confinement(const Peers& peers, const std::vector<Remote>& allowed,
                         const std::vector<std::string>& lookups) {
  // Last, because the chains of faults must stay first.
  const ChainSet chains{"filter", {{kLookupChain, ""}, {kConfinementChain, "OUTPUT", Chain::Jump::kLast}}};
  for (const Family family : kFamilies) {
    if (family == Family::kIpv6 && !has_ipv6_address()) continue;
    ChainSet::Rules rules = {
        {kConfinementChain, confinement_rules(family, peers, allowed, !lookups.empty())}};
    if (!lookups.empty()) rules[kLookupChain] = lookups;
    const auto done = chains.write(family, rules);
    if (!done.ok()) return Error{done.error().code, "cannot confine the node: " + done.error().message};
  }
  return {};
}

}  // namespace

Status confine(const Options& options, const Peers& peers, const char* resolver_file) {
  if (!options.confines) return {};
  const std::string resolver_settings = text_of_file(resolver_file);
  std::vector<Remote> allowed = name_servers(resolver_settings);
  std::vector<Remote> named;
  for (const std::string& text : options.allowed) {
    const Result<Remote> remote = parse_remote(text);
    if (!remote.ok()) return invalid_argument("--allow: " + remote.error().message);
    named.push_back(*remote);
    if (remote->kind == Remote::Kind::kAddress) {
      allowed.push_back(*remote);
      continue;
    }
    const auto addresses = resolve_host(remote->name);
    if (!addresses.ok())
      return invalid_argument(
          fmt::format("cannot resolve {}, which `allow` lists: {}", remote->name, addresses.error().message));
    for (const std::string& address : *addresses) {
      if (const Result<Remote> found = parse_remote(with_port(address, remote->port)); found.ok())
        allowed.push_back(*found);
    }
  }
  return write_confinement(
      peers, allowed,
      options.limits_lookups ? lookup_rules(resolver_settings, named) : std::vector<std::string>());
}

}  // namespace ordeal::agent
