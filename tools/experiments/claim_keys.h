#pragma once
// The key `claim` of an experiment file (claims/FORMAT.md).

#include "tools/experiments/experiment.h"

namespace ordeal::experiments {

/// Throws as the functions of tree_keys.h do.
[[nodiscard]] Claim read_claim(const Tree& tree);

}  // namespace ordeal::experiments
