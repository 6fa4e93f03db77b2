#pragma once
// A file that a command writes because a person named it: what may be in its place, and how it is written.

#include "checkers/formats/printed_history.h"
#include "common/result.h"

#include <filesystem>
#include <span>
#include <string_view>

namespace ordeal::report {

/// Whether the path is a device or a pipe, such as /dev/null, or is where standard output goes: what is
/// written to and never replaced.
[[nodiscard]] bool is_stream(const std::filesystem::path& output);

/// Whether a file can be written there, as far as that can be seen before work that may take long. The error
/// names the option and says what to do. No output may replace the history.
[[nodiscard]] Status check_output_file(std::string_view option, const std::filesystem::path& output,
                                       const std::filesystem::path& history);

/// The same for a folder, which must not be there yet: nobody can say which of its files would have to go.
[[nodiscard]] Status check_output_folder(std::string_view option, const std::filesystem::path& output,
                                         const std::filesystem::path& history);

/// Writes to a stream; a file is replaced as a whole, and of a link the file that it leads to.
[[nodiscard]] Status write_output_file(const std::filesystem::path& output, std::string_view text);

/// Makes the folder and its files. When that fails, it is not there.
[[nodiscard]] Status write_output_folder(const std::filesystem::path& output,
                                         std::span<const PrintedFile> files);

/// The same path for the same file, there or not, however it is written. Requires: its folder is there.
[[nodiscard]] std::filesystem::path place_of_output(const std::filesystem::path& output);

}  // namespace ordeal::report
