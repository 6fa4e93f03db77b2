#pragma once
// The file of a stored run that lists the nodes' file calls (docs/formats/store.md).

#include "common/result.h"
#include "controller/env/driver/file_call_watch.h"

#include <filesystem>
#include <vector>

namespace ordeal::campaign {

[[nodiscard]] Status write_file_calls(const std::filesystem::path& run,
                                      const std::vector<env::FileCallCount>& counts);
/// kNotFound: the run did not watch them.
[[nodiscard]] Result<std::vector<env::FileCallCount>> read_file_calls(const std::filesystem::path& run);

}  // namespace ordeal::campaign
