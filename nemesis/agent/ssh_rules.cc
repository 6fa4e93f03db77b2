#include "nemesis/agent/ssh_rules.h"

#include "nemesis/agent/iptables.h"

#include <fmt/format.h>

#include <sstream>
#include <utility>

namespace ordeal::agent {
namespace {

std::vector<std::uint16_t>& ssh_ports_of_process() {
  static std::vector<std::uint16_t> ports;
  return ports;
}

/// Both directions, because a chain may hang from INPUT or OUTPUT, and a jump host is a client too.
std::vector<std::string> ssh_matches(const std::vector<std::uint16_t>& ports) {
  std::vector<std::string> matches = {"-i lo", "-o lo"};
  for (const std::uint16_t port : ports) {
    for (const char* end : {"--dport", "--sport"})
      matches.push_back(fmt::format("-p tcp -m tcp {} {}", end, port));
  }
  return matches;
}

Status try_ssh_rules(Family family) {
  ListedChain trial;
  if (Status tried = try_rules(family, {}, &trial); !tried) return tried;
  const std::size_t expected = ssh_matches(protected_ssh_ports()).size();
  if (trial.ssh_rules == expected) return {};
  return Error{ErrorCode::kInternal, fmt::format("the kernel lists {} of {}", trial.ssh_rules, expected)};
}

}  // namespace

Status protect_ssh(std::vector<std::uint16_t> ports, const std::vector<Family>& families) {
  ssh_ports_of_process() = std::move(ports);
  for (const Family family : families) {
    if (Status tried = try_ssh_rules(family); !tried)
      return Error{ErrorCode::kUnsupported, fmt::format("cannot write the rules that protect SSH ({}): {}",
                                                        to_text(family), tried.error().message)};
  }
  return {};
}

const std::vector<std::uint16_t>& protected_ssh_ports() {
  return ssh_ports_of_process();
}

std::string with_ssh_rules(const std::string& transaction, const std::vector<std::uint16_t>& ports) {
  if (ports.empty()) return transaction;
  std::string text;
  std::vector<std::string> chains;
  std::istringstream lines(transaction);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(':')) chains.push_back(line.substr(1, line.find(' ') - 1));
    if (line.starts_with("-X ")) std::erase(chains, line.substr(3));
    // Inserted last, so that nothing else in the transaction can get before them.
    if (line == "COMMIT") {
      for (const std::string& chain : std::exchange(chains, {})) {
        for (const std::string& match : ssh_matches(ports))
          text += fmt::format("-I {} 1 {} -m comment --comment {} -j RETURN\n", chain, match, kSshComment);
      }
    }
    text += line + '\n';
  }
  return text;
}

}  // namespace ordeal::agent
