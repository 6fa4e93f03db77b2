#pragma once
// What killed runs leave: the databases of their nodes, hundreds of MB each, which nobody reads again.

#include "common/time.h"

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::report {

struct SweptRun {
  std::string id;           ///< "<name>/<time>"
  std::uint64_t bytes = 0;  ///< on the disk
};

/// Removes the databases of runs whose controller is dead and who have no verdict. Everything that was
/// recorded stays. What cannot be removed is left out, and tried again the next time.
[[nodiscard]] std::vector<SweptRun> sweep_dead_runs(const std::filesystem::path& store, WallTime now);

/// "removed 231 MB of node databases that 2 killed runs had left: a/20261125T062255Z, ...". Requires: not
/// empty.
[[nodiscard]] std::string to_text(const std::vector<SweptRun>& swept);

}  // namespace ordeal::report
