#include "controller/store/health_log.h"

#include "controller/store/document.h"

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

Value health_value(const std::vector<HealthChange>& changes) {
  Value::List list;
  for (const HealthChange& change : changes)
    list.emplace_back(Value::Map{{"node", node_name(change.node)},
                                 {"at_ns", change.at.ns()},
                                 {"healthy", change.healthy},
                                 {"peers", peer_view_name(change.peers)}});
  return list;
}

std::vector<HealthChange> read_health(const Value::Map& document) {
  std::vector<HealthChange> changes;
  for (const Value::Map& item : maps_member(document, "health")) {
    const auto* name = std::find(kPeerViewNames.begin(), kPeerViewNames.end(), text_member(item, "peers"));
    changes.push_back({parse_node_name(text_member(item, "node")), nanoseconds(int_member(item, "at_ns")),
                       bool_member(item, "healthy"),
                       name == kPeerViewNames.end() ? PeerView::kUnknown
                                                    : static_cast<PeerView>(name - kPeerViewNames.begin())});
  }
  return changes;
}

}  // namespace ordeal::report
