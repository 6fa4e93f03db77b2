#pragma once
// A comparison as one page that works offline: its tables with bars, and the throughput of each run.

#include "tools/compare/comparison.h"

#include <filesystem>
#include <string>

namespace ordeal::compare {

inline constexpr const char* kComparisonFile = "comparison.html";

/// The links to the runs' reports are relative to `file`, where the page is to be written.
[[nodiscard]] std::string comparison_page(const Comparison& comparison, const std::filesystem::path& file);

}  // namespace ordeal::compare
