#include "controller/env/ssh/link_check.h"

#include "controller/env/addresses.h"
#include "controller/env/namespaces.h"
#include "controller/env/wire/agent_wire.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <poll.h>

#include <map>
#include <set>

namespace ordeal::env::ssh {
namespace {

/// Long enough to repeat an ARP request that was lost.
constexpr Duration kLinksLimit = seconds(3);
constexpr int kLinkCollectDelayMs = 60;
constexpr std::uint32_t kLinkDatagrams = 5;

std::vector<HttpAnswer> probe_everywhere(const Cluster& cluster, const std::string& body) {
  std::vector<HttpRequest> requests;
  for (const Endpoint& node : cluster.endpoints())
    requests.push_back({"POST", node.agent_url() + "/probe", body, cluster.token(), node.agent_socket});
  return fetch_now(std::move(requests));
}

/// Takes those out of `closed` over which a datagram arrives.
Status try_links(const Cluster& cluster, std::uint64_t nonce, std::set<Cut>& closed) {
  // Their counts do not matter: a machine whose firewall refuses to send has a closed link too.
  const std::vector<HttpAnswer> emitted = probe_everywhere(cluster, emit_body(nonce, kLinkDatagrams));
  ::poll(nullptr, 0, kLinkCollectDelayMs);
  const std::vector<HttpAnswer> collected = probe_everywhere(cluster, collect_body(nonce));
  ReachMatrix matrix;
  for (std::size_t i = 0; i < collected.size(); ++i) {
    const NodeId node = cluster.endpoints()[i].node;
    if (!emitted[i].answered || emitted[i].status != 200) return answer_error(emitted[i], node);
    if (Status parsed = parse_collected(collected[i], node, matrix); !parsed.ok()) return parsed;
  }
  std::erase_if(closed, [&](const Cut& link) { return matrix[link] != Arrived{}; });
  return {};
}

Error explain_closed(const std::set<Cut>& closed, const std::vector<Machine>& machines) {
  std::map<NodeId, std::vector<std::string>> senders;
  for (const Cut& link : closed) senders[link.to].push_back(machines[link.from.value() - 1].host.name);
  std::string links;
  for (const auto& [node, names] : senders) {
    const Host& host = machines[node.value() - 1].host;
    links += fmt::format("\n  from {} to {} at {}", fmt::join(names, ", "), host.name, host.address);
  }
  return invalid_argument(fmt::format(
      "the probes that verify faults do not arrive. Open UDP port {} between the machines, or name "
      "addresses at which they reach each other with --hosts HOST=ADDRESS. These links are closed:{}",
      kProbePort, links));
}

}  // namespace

Status check_links(const Cluster& cluster, const std::vector<Machine>& machines) {
  std::set<Cut> closed;
  for (const auto& [link, families] : ordered_pairs(cluster.endpoints())) closed.insert(link);
  const MonotonicTime deadline = os::monotonic_now() + kLinksLimit;
  // A slow round must not be the only one.
  for (std::uint64_t round = 1; !closed.empty(); ++round) {
    if (interrupts() > 0) return Error{ErrorCode::kUnavailable, "interrupted while trying the links"};
    if (round > 3 && os::monotonic_now() >= deadline) return explain_closed(closed, machines);
    if (Status tried = try_links(cluster, round, closed); !tried.ok()) return tried;
  }
  return {};
}

}  // namespace ordeal::env::ssh
