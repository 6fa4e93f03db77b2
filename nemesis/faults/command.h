#pragma once
// The policy of the faults that an external system declares as commands. They have no row in the table of
// traits, because their names come from system.yaml. They target whole nodes, and have no shapes.

#include "nemesis/faults/fault.h"

namespace ordeal {

[[nodiscard]] Status check_command_fault(const FaultRequest& request, std::uint32_t nodes);
/// Errors are those of Fault::choose.
[[nodiscard]] Result<FaultSpec> choose_command_fault(const FaultRequest& request, const ClusterView& cluster,
                                                     Rng& rng);

}  // namespace ordeal
