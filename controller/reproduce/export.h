#pragma once
// `ordeal export`: writes the folder of a bug report. It starts no node, and runs no program of the system.

#include "controller/reproduce/issue_text.h"

#include <cstdint>
#include <filesystem>
#include <set>

namespace ordeal::reproduce {

inline constexpr const char* kIssueFile = "issue.md";

/// The kinds of file that an export leaves out unless it is asked for them.
enum class Private : std::uint8_t { kEnv, kApplication, kData };
/// "env", "application", "data".
[[nodiscard]] std::string_view to_text(Private kind);

/// If the run was shrunk, it tells a run of the shrunk plan. The folder appears whole, or not at all.
/// kInvalidArgument: `folder` is neither new nor empty, or the system cannot be read.
[[nodiscard]] Result<Contents> export_run(FailedRun run, const std::filesystem::path& folder,
                                          const std::set<Private>& with);

}  // namespace ordeal::reproduce
