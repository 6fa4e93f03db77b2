#pragma once
// The key `claim` of an experiment file (claims/FORMAT.md).

#include "tools/experiments/experiment.h"

namespace ordeal::experiments {

/// Sets `statement` to what the claim says. Throws as the readers of common/yaml/fields.h do.
[[nodiscard]] Claim read_claim(const Tree& tree, std::string& statement);

}  // namespace ordeal::experiments
