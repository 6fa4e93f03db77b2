#pragma once
// Copies a folder within a limit of space.

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::os {

/// Copies the regular files below `from`, the smallest first, until they take `bytes_max` on the disk. Runs
/// of zeros become holes. Only their owner may read the copies. Gives the relative paths of the other files.
[[nodiscard]] std::vector<std::string> copy_smallest_files(const std::filesystem::path& from,
                                                           const std::filesystem::path& to,
                                                           std::uint64_t bytes_max);

}  // namespace ordeal::os
