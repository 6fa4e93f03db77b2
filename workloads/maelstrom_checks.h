#pragma once
// The checkers of Maelstrom's workloads. Those that decide the verdict accept what Maelstrom's accept. A
// second opinion looks for what Maelstrom misses, and counts only under `strict`.

#include "workloads/maelstrom.h"

#include <memory>
#include <string_view>
#include <vector>

namespace ordeal {

/// The values of `consistency_models`.
[[nodiscard]] std::vector<std::string_view> maelstrom_model_names();

/// Requires: the workload and the options' models are known.
[[nodiscard]] std::vector<std::unique_ptr<Checker>> make_maelstrom_checkers(
    std::string_view workload, const MaelstromWorkloadOptions& options);

}  // namespace ordeal
