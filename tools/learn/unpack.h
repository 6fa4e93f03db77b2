#pragma once
// Unpacks an archive that a student made: zip, or tar with gzip, xz, bzip2, zstd or nothing. It creates only
// regular files and their folders, and only below the folder that it is given.

#include "common/result.h"

#include <cstdint>
#include <filesystem>
#include <vector>

namespace ordeal::learn {

/// What may still be unpacked. Archives inside an archive share one budget.
struct UnpackBudget {
  std::int64_t bytes = 0;
  std::int64_t entries = 0;

  [[nodiscard]] bool is_spent() const { return bytes < 0 || entries < 0; }
};

/// What builds, package managers and Ordeal itself put into a student's folder. It is left out when the whole
/// is too large, since a program may need it otherwise.
enum class ToolFolders : std::uint8_t { kKeep, kLeaveOut };
[[nodiscard]] bool is_tool_folder(const std::filesystem::path& name);

/// By its name. Also true for formats that `unpack` refuses, so that such a submission is not overlooked.
[[nodiscard]] bool is_archive(const std::filesystem::path& file);

/// Returns the links and special files that it left out. kInvalidArgument: the archive is damaged, too large,
/// or has a path that is not allowed. Any other error is this machine's, such as a full disk. Requires:
/// `folder` has no links.
[[nodiscard]] Result<std::vector<std::filesystem::path>> unpack(const std::filesystem::path& file,
                                                                const std::filesystem::path& folder,
                                                                UnpackBudget& budget, ToolFolders tools);

}  // namespace ordeal::learn
