#include "nemesis/agent/confinement.h"

#include "common/remote.h"
#include "nemesis/agent/iptables.h"
#include "nemesis/agent/remotes/look_up.h"
#include "os/files.h"

#include <fmt/format.h>

#include <sstream>

namespace ordeal::agent {
namespace {

constexpr const char* kConfinementChain = "ORDEAL_CONFINE";
constexpr std::uint16_t kNameServerPort = 53;

std::istringstream words_of_file(const char* path) {
  const Result<std::string> text = os::read_file(path);
  return std::istringstream(text.ok() ? *text : "");
}

/// One on the loopback address needs no rule, and parse_remote refuses it.
std::vector<Remote> name_servers() {
  std::vector<Remote> servers;
  std::istringstream words = words_of_file("/etc/resolv.conf");
  for (std::string word; words >> word;) {
    if (word != "nameserver" || !(words >> word)) continue;
    if (const Result<Remote> server = parse_remote(with_port(word, kNameServerPort)); server.ok())
      servers.push_back(*server);
  }
  return servers;
}

/// Whether an interface other than loopback has an IPv6 address.
bool has_ipv6_address() {
  std::istringstream lines = words_of_file("/proc/net/if_inet6");
  for (std::string line; std::getline(lines, line);) {
    if (!line.ends_with(" lo")) return true;
  }
  return false;
}

/// `allowed` are addresses.
std::vector<std::string> confinement_rules(Family family, const Peers& peers,
                                           const std::vector<Remote>& allowed) {
  std::vector<std::string> rules;
  const auto add = [&](std::string_view rule) { rules.emplace_back(rule); };
  add("-o lo -j RETURN");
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

Status write_confinement(const Peers& peers, const std::vector<Remote>& allowed) {
  // Last, because the chains of faults must stay first.
  const ChainSet chains{"filter", {{kConfinementChain, "OUTPUT", Chain::Jump::kLast}}};
  for (const Family family : kFamilies) {
    if (family == Family::kIpv6 && !has_ipv6_address()) continue;
    const auto done = chains.write(family, {{kConfinementChain, confinement_rules(family, peers, allowed)}});
    if (!done.ok()) return Error{done.error().code, "cannot confine the node: " + done.error().message};
  }
  return {};
}

}  // namespace

Status confine(const Options& options, const Peers& peers) {
  if (!options.confines) return {};
  std::vector<Remote> allowed = name_servers();
  for (const std::string& text : options.allowed) {
    const Result<Remote> remote = parse_remote(text);
    if (!remote.ok()) return invalid_argument("--allow: " + remote.error().message);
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
  return write_confinement(peers, allowed);
}

}  // namespace ordeal::agent
