#include "node/crdt/invariants.h"

#include <fmt/format.h>

namespace ordeal::crdt {

std::optional<Violation> ClusterInvariants::observe(const Protocol& core) {
  const Inspection now = inspect(core);
  const auto [last, first] = nodes_.try_emplace(now.node, now);
  if (!first && last->second.vector_mark == now.vector_mark && last->second.digest == now.digest)
    return std::nullopt;  // As after most steps.
  const std::uint64_t before = last->second.updates;
  last->second = now;
  if (now.updates < before)
    return Violation{"monotonicity", fmt::format("{} had {} updates and now has only {}", node_name(now.node),
                                                 before, now.updates)};
  const auto [state, fresh] = states_.try_emplace(now.vector_mark, State{now.digest, now.node});
  if (fresh || state->second.digest == now.digest) return std::nullopt;
  return Violation{"convergence",
                   fmt::format("{} has the same {} updates as {} had, but a different state",
                               node_name(now.node), now.updates, node_name(state->second.node))};
}

}  // namespace ordeal::crdt
