#pragma once
// The models that can check each workload's history. An external system names one of them as its guarantee
// (docs/formats/system.md). The names are those of `ordeal list models`.

#include "checkers/checker.h"
#include "workloads/workload.h"

#include <memory>
#include <string_view>
#include <vector>

namespace ordeal {

/// Stands for the workload's own checkers, whatever the workload.
inline constexpr std::string_view kLinearizable = "linearizable";

/// Empty if only the workload's own checkers fit.
[[nodiscard]] std::vector<std::string_view> models_of(std::string_view workload);

/// Whether naming the model changes nothing.
[[nodiscard]] bool is_own_model(std::string_view workload, std::string_view model);

/// Requires: `model` is a consistency level, or is in models_of and is not the workload's own.
[[nodiscard]] std::vector<std::unique_ptr<Checker>> make_model_checkers(const Workload& workload,
                                                                        std::string_view model);

}  // namespace ordeal
