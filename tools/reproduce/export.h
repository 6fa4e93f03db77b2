#pragma once
// `ordeal export`: writes the folder of a bug report. Unless it verifies, it runs no program of the system.

#include "tools/reproduce/issue_text.h"
#include "tools/reproduce/private.h"

#include <filesystem>
#include <set>

namespace ordeal::reproduce {

inline constexpr const char* kIssueFile = "issue.md";

struct ExportOptions {
  std::set<Private> with;
  bool verify = false;
  Progress progress;  ///< of the verification
};

/// If the run was shrunk, it tells a run of the shrunk plan. The folder appears whole, or not at all.
/// kInvalidArgument: `folder` is neither new nor empty, the system cannot be read, a file is too large, or
/// the run cannot be verified.
[[nodiscard]] Result<Contents> export_run(FailedRun run, const std::filesystem::path& folder,
                                          const ExportOptions& options);

}  // namespace ordeal::reproduce
