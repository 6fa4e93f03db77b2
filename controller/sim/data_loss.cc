// Faults that take a node's data, and when they stay within the protocol's guarantee.

#include "controller/sim/world.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::sim {

bool World::has_intact_quorum(const std::vector<NodeId>& voters, const std::vector<NodeId>& victims) const {
  const auto intact = std::ranges::count_if(
      voters, [&](NodeId id) { return place(id).intact && std::ranges::count(victims, id) == 0; });
  return static_cast<std::size_t>(intact) >= settings_.quorum_of(voters);
}

bool World::comes_too_soon(const FaultSpec& spec) const {
  const auto* fault = std::get_if<DiskFault>(&spec);
  if (fault == nullptr || !fault->damages_files() || !settings_.protocol().powers.majority) return false;
  // A fault that takes a quorum all by itself is what the plan's author wants to see.
  if (plan_.nodes - fault->nodes.size() < settings_.quorum_of(settings_.nodes())) return false;
  // A change that seems to be over can still take effect, so every membership of the run counts.
  return !std::ranges::all_of(voter_sets_, [&](const std::vector<NodeId>& voters) {
    return has_intact_quorum(voters, fault->nodes);
  });
}

void World::take_data(const DiskFault& fault) {
  for (const NodeId id : fault.nodes) {
    const bool was_running = node(id).running();
    if (was_running) stop_node(id, /*power=*/false);
    node(id).empty_disk(fault.deleted ? EmptyDisk::kUnknown : EmptyDisk::kDamaged);
    place(id).intact = false;
    if (was_running) start_node(id);
  }
  if (settings_.protocol().powers.merges) {
    go_beyond(fmt::format("{} lost its data, and with it the updates that no other node had",
                          node_name(fault.nodes.front())));
  } else if (!has_intact_quorum(settings_.nodes(), {})) {
    go_beyond("so many nodes lost their data that the others do not form a quorum");
  }
}

}  // namespace ordeal::sim
