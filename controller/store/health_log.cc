#include "controller/store/health_log.h"

#include <algorithm>
#include <array>

namespace ordeal::report {
namespace {

constexpr std::array<std::string_view, 4> kPeerViewNames = {"unknown", "fine", "lagging", "disconnected"};

}  // namespace

void HealthLog::observe(Duration at, const NodeObservation& observation) {
  latest_[observation.node] = observation;
  for (const auto& [node, said] : latest_) {
    const HealthChange now{node, at, said.healthy.value_or(said.reachable), peers_on(node)};
    const auto [it, is_new] = current_.try_emplace(node, now);
    if (!is_new && it->second.healthy == now.healthy && it->second.peers == now.peers) continue;
    it->second = now;
    changes_.push_back(now);
  }
}

PeerView HealthLog::peers_on(NodeId node) const {
  PeerView worst = PeerView::kUnknown;
  for (const auto& [peer, said] : latest_) {
    if (peer == node || !said.disconnected) continue;
    if (std::ranges::count(*said.disconnected, node) > 0) return PeerView::kDisconnected;
    worst =
        std::max(worst, std::ranges::count(said.lagging, node) > 0 ? PeerView::kLagging : PeerView::kFine);
  }
  return worst;
}

std::string_view peer_view_name(PeerView view) {
  return kPeerViewNames.at(static_cast<std::size_t>(view));
}

}  // namespace ordeal::report
