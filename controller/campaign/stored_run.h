#pragma once
// What a run's directory says of the run beside its history: why it proves nothing, and what its plan
// expects. For `ordeal check`, which judges a stored run as the run judged itself.

#include "checkers/checker.h"
#include "controller/plan/plan.h"
#include "controller/verdict/decide.h"

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::campaign {

[[nodiscard]] Result<report::RunInfo> read_run_info(const std::filesystem::path& run);
[[nodiscard]] Result<report::VerdictRecord> read_verdict(const std::filesystem::path& run);

/// None: the history need not be of a run, or its plan is of a later version, whose expectations are not
/// ours.
[[nodiscard]] std::optional<Plan> executed_plan(const std::filesystem::path& run);
/// The same with its credentials, if the store still has them.
[[nodiscard]] std::optional<Plan> exact_plan(const std::filesystem::path& run);

/// None: no run is described there.
[[nodiscard]] std::optional<verdict::StoredEvidence> stored_evidence(const std::filesystem::path& run,
                                                                     const std::optional<Plan>& plan);

/// Whether it is a run of `ordeal sim --bin`, which has no plan.
[[nodiscard]] bool has_schedule(const std::filesystem::path& run);

/// With the options that the run's plan gave them; empty without a plan or a schedule.
[[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers_of_workload(const std::filesystem::path& run);

/// The model by which the run's workload was judged; empty when it is the usual one, or nobody says.
[[nodiscard]] std::string model_of_workload(const std::filesystem::path& run);

}  // namespace ordeal::campaign
