#include "nemesis/agent/partitions.h"

#include "os/clocks.h"
#include "os/files.h"

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <sstream>
#include <utility>

namespace ordeal::agent {
namespace {

constexpr std::string_view kRules = "rules";  ///< of an undo note

/// Rules that the kernel lets go by themselves may wait for the last deadline; without that the first counts.
/// Requires: there is one.
MonotonicTime guarded_until(const std::vector<DropRule>& drops, bool kernel_expiry) {
  const auto [first, last] = std::ranges::minmax_element(drops, {}, &DropRule::deadline);
  return kernel_expiry ? last->deadline : first->deadline;
}

/// By all interfaces but the loopback, also those that a filter then dropped. Only grows.
std::uint64_t count_received_packets() {
  const Result<std::string> table = os::read_file("/proc/net/dev");
  std::istringstream lines(table.ok() ? *table : "");
  std::uint64_t sum = 0;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string name;
    std::uint64_t bytes = 0;
    std::uint64_t packets = 0;
    if (fields >> name >> bytes >> packets && name != "lo:") sum += packets;
  }
  return sum;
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
  const std::map<std::string, std::uint64_t> known = std::exchange(received_before_, {});
  for (const WantedFault& fault : faults)
    received_before_[fault.id] = known.contains(fault.id) ? known.at(fault.id) : count_received_packets();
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
    const std::uint64_t received = count_received_packets();
    seen[partition.id] = {
        filter_.check(*observed, partition.id, drops),
        {{"dropped", std::move(dropped)},
         {"system_packets", of_system},
         {"received_packets", received - std::min(received, received_before_.at(partition.id))}}};
  }
  return seen;
}

Status Partitions::undo(std::string_view) const {
  return partition_chains().remove(filter_.families());
}

}  // namespace ordeal::agent
