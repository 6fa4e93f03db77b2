#pragma once
// Completes the result of a run of Maelstrom nodes, from its history and from the files that the host left.

#include "common/result.h"
#include "controller/plan/plan.h"
#include "controller/report/report.h"

#include <filesystem>
#include <string_view>

namespace ordeal::maelstrom {

// The findings that `conclude` adds.
/// A node crashed, did not initialise, or flooded the host. The details have `log`, the end of its log.
inline constexpr std::string_view kNodesFinding = "nodes";
/// Messages that break the protocol, one line for each kind. Invalid only under `strict`.
inline constexpr std::string_view kProtocolFinding = "protocol";
/// The plan's limits on messages and latency.
inline constexpr std::string_view kMarksFinding = "marks";
/// Always valid. Its details are those of results.edn, and its reason has a line for each figure.
inline constexpr std::string_view kResultsFinding = "results";

inline constexpr const char* kResultsFile = "results.edn";
inline constexpr const char* kDiagramFile = "messages.svg";

/// Takes `input` with the checkers' findings. Adds findings, the headline, the diagram and the nodes' names
/// to it, and writes results.edn and messages.svg. Requires: `plan.maelstrom` is set.
[[nodiscard]] Status conclude(const Plan& plan, const std::filesystem::path& run, report::ReportInput& input);

}  // namespace ordeal::maelstrom
