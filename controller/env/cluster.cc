#include "controller/env/cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::env {

std::string Endpoint::host() const {
  return ipv4.empty() ? fmt::format("[{}]", ipv6) : ipv4;
}

std::string Endpoint::api_url() const {
  return fmt::format("http://{}:{}", host(), api_port);
}

std::string Endpoint::agent_url() const {
  return fmt::format("http://{}:{}", host(), agent_port);
}

std::vector<std::string> Endpoint::addresses() const {
  std::vector<std::string> all = {ipv4, ipv6};
  all.insert(all.end(), more_addresses.begin(), more_addresses.end());
  std::erase(all, "");
  return all;
}

std::vector<Endpoint> move_endpoint(std::vector<Endpoint>& all, const Endpoint& moved) {
  const auto own = std::ranges::find(all, moved.node, &Endpoint::node);
  ORDEAL_CHECK(own != all.end());
  if (*own == moved) return {};
  const Endpoint freed = std::exchange(*own, moved);
  std::vector<Endpoint> changed = {moved};
  for (Endpoint& other : all) {
    if (other.node == moved.node) continue;
    const Endpoint before = other;
    for (const std::string& address : moved.addresses()) {
      if (other.ipv4 == address) other.ipv4 = freed.ipv4;
      if (other.ipv6 == address) other.ipv6 = freed.ipv6;
      std::erase(other.more_addresses, address);
    }
    if (other != before) changed.push_back(other);
  }
  return changed;
}

Families common_families(const Endpoint& one, const Endpoint& other) {
  return {!one.ipv4.empty() && !other.ipv4.empty(), !one.ipv6.empty() && !other.ipv6.empty()};
}

Async<Nothing> Cluster::check_health(Transport& /*transport*/, Checkup& /*checkup*/) {
  co_return Nothing();
}

}  // namespace ordeal::env
