#include "nemesis/agent/partitions.h"

#include "os/clocks.h"

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include <algorithm>

namespace ordeal::agent {
namespace {

constexpr std::string_view kRules = "rules";  ///< of an undo note

/// Rules that the kernel lets go by themselves may wait for the last deadline; without that the first counts.
/// Requires: there is one.
MonotonicTime guarded_until(const std::vector<DropRule>& drops, bool kernel_expiry) {
  const auto [first, last] = std::ranges::minmax_element(drops, {}, &DropRule::deadline);
  return kernel_expiry ? last->deadline : first->deadline;
}

}  // namespace

std::vector<DropRule> drop_rules(const std::vector<WantedFault>& partitions) {
  std::vector<DropRule> drops;
  for (const WantedFault& partition : partitions) {
    for (const NodeId peer : named_peers(partition.body.members.at("drop_from")))
      drops.push_back({peer, partition.id, partition.deadline});
  }
  std::sort(drops.begin(), drops.end());
  return drops;
}

boost::json::object Partitions::read(std::string_view, JsonObject& body) const {
  return {{"drop_from", read_peer_names(body, "drop_from", others_)}};
}

Status Partitions::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  const std::vector<DropRule> drops = drop_rules(faults);
  wanted_ = faults;
  if (!drops.empty()) {
    const UndoNote note{std::string(kRules), guarded_until(drops, filter_.kernel_expiry())};
    if (Status guarded = guard(note); !guarded) return guarded;
  }
  if (in_force_ == drops) return {};
  in_force_ = std::nullopt;
  if (Status written = filter_.write(drops, os::now()); !written) return written;
  in_force_ = drops;
  return drops.empty() ? guard({}) : Status();
}

void Partitions::set_peers(const Peers& peers) {
  filter_.set_peers(peers);
  if (!wanted_.empty()) in_force_ = std::nullopt;
}

Result<std::map<std::string, FaultSeen>> Partitions::observe() {
  const auto observed = filter_.observe();
  if (!observed) return observed.error();
  metrics_.set_dropped(observed->dropped);
  const std::vector<DropRule> drops = drop_rules(wanted_);
  std::map<std::string, FaultSeen> seen;
  for (const WantedFault& partition : wanted_) {
    boost::json::object dropped;
    for (const NodeId peer : named_peers(partition.body.members.at("drop_from"))) {
      const auto counts = observed->dropped.find({partition.id, peer});
      if (counts != observed->dropped.end()) dropped[member_name(peer)] = by_family(counts->second);
    }
    std::uint64_t of_system = 0;
    for (const auto& [link, counts] : observed->dropped_of_system) {
      for (const auto& [family, count] : counts) of_system += link.first == partition.id ? count : 0;
    }
    seen[partition.id] = {filter_.check(*observed, partition.id, drops),
                          {{"dropped", std::move(dropped)}, {"system_packets", of_system}}};
  }
  return seen;
}

Status Partitions::undo(std::string_view) const {
  return partition_chains().remove(filter_.families());
}

}  // namespace ordeal::agent
