#pragma once
// Whole files: read, and replace atomically. Errors name the path and say what to do.

#include "common/result.h"

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::os {

inline constexpr std::uint64_t kNoSizeLimit = UINT64_MAX;
/// How read_file treats a path that names a pipe.
enum class Pipes : std::uint8_t {
  kDoNotWait,  ///< for files in a store, where a stray pipe must not block the reader
  kWait,       ///< for a path that the user gave, such as /dev/stdin: reads until the writer closes it
};
/// Reads to the end, whatever size the file reports, so it also works in /proc. kNotFound when absent;
/// kResourceExhausted when larger than `bytes_max`.
[[nodiscard]] Result<std::string> read_file(const std::filesystem::path& path,
                                            std::uint64_t bytes_max = 64 * 1024 * 1024,
                                            Pipes pipes = Pipes::kDoNotWait);
/// What is in a folder, sorted, without hidden names. A folder that cannot be read has nothing.
[[nodiscard]] std::vector<std::filesystem::path> list_folder(const std::filesystem::path& folder);
/// With the folders above it.
[[nodiscard]] Status make_folder(const std::filesystem::path& folder);
/// Returns 0, or the errno of the write that failed.
[[nodiscard]] int write_all(int descriptor, std::string_view content);
/// All that a descriptor gives before its end or its first error.
[[nodiscard]] std::string read_to_end(int descriptor);

/// What a loss of power leaves of a file that was replaced.
enum class Durable : std::uint8_t {
  kYes,  ///< once the call has returned, the new content
  kNo,   ///< anything: for what is written anew every second, and must not wait for the disk
};
/// Readers see the old content or the new, never a part: written beside it, then renamed over it.
[[nodiscard]] Status replace_file(const std::filesystem::path& path, std::string_view content,
                                  Durable durable = Durable::kYes);
/// Waits until the disk has the file. One that is not there is fine.
[[nodiscard]] Status sync_file(const std::filesystem::path& path);
/// Points the symbolic link at `target`, atomically and durably, with all other names in its folder. What is
/// there and is no symbolic link is an error.
[[nodiscard]] Status replace_link(const std::filesystem::path& link, const std::filesystem::path& target);

/// An Error for a failed system call on a path.
[[nodiscard]] Error path_error(std::string_view action, const std::filesystem::path& path, int error_number);

}  // namespace ordeal::os
