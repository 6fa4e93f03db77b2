#include "controller/results/output_file.h"

#include "os/files.h"

#include <fmt/format.h>

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

namespace ordeal::report {
namespace {

namespace fs = std::filesystem;

/// /dev/stdout may lead to a file, of which what was printed before must stay.
bool is_standard_output(const struct stat& found) {
  struct stat standard {};
  return ::fstat(STDOUT_FILENO, &standard) == 0 && standard.st_dev == found.st_dev &&
         standard.st_ino == found.st_ino;
}

/// Whether `path` is `folder` or somewhere in it. Both as place_of_output gives them.
bool is_below(const fs::path& path, const fs::path& folder) {
  return std::ranges::mismatch(folder, path).in1 == folder.end();
}

/// "folder/" names what "folder" does.
fs::path without_slash(const fs::path& folder) {
  return folder.has_filename() ? folder : folder.parent_path();
}

Status write_stream(const fs::path& output, std::string_view text) {
  struct stat found {};
  const bool standard = ::stat(output.c_str(), &found) == 0 && is_standard_output(found);
  std::FILE* file = standard ? stdout : std::fopen(output.c_str(), "w");
  if (file == nullptr) return os::path_error("write", output, errno);
  const bool written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  const bool ended = (standard ? std::fflush(file) : std::fclose(file)) == 0;
  return written && ended ? Status() : os::path_error("write", output, errno);
}

}  // namespace

bool is_stream(const fs::path& output) {
  struct stat found {};
  if (::stat(output.c_str(), &found) != 0 || S_ISDIR(found.st_mode)) return false;
  return !S_ISREG(found.st_mode) || is_standard_output(found);
}

fs::path place_of_output(const fs::path& output) {
  std::error_code ignored;  // Ignored: its folder is there.
  // A relative name that is not there yet would stay relative.
  return fs::weakly_canonical(fs::absolute(output, ignored), ignored);
}

Status check_output_file(std::string_view option, const fs::path& output, const fs::path& history) {
  const auto refuse = [&](ErrorCode code, std::string_view why) {
    return Error{code, fmt::format("{} {}: {}", option, output.string(), why)};
  };
  std::error_code ignored;  // Ignored: what cannot be asked about is not there, or fails to be written.
  if (!fs::is_directory(output.has_parent_path() ? output.parent_path() : fs::path("."), ignored))
    return refuse(ErrorCode::kNotFound, "its folder does not exist. Create it first");
  if (is_stream(output) || (fs::exists(output, ignored) && !fs::is_regular_file(output, ignored)))
    return refuse(ErrorCode::kInvalidArgument, "this is not a regular file. Name a file to write");
  const fs::path folder = place_of_output(output).parent_path();
  if (fs::equivalent(output, history, ignored))
    return refuse(ErrorCode::kInvalidArgument, "this would replace the history. Name another file");
  if (fs::is_directory(history, ignored) && is_below(folder, place_of_output(history)))
    return refuse(ErrorCode::kInvalidArgument, "that folder holds the history. Name a file outside it");
  if (::access(folder.c_str(), W_OK | X_OK) != 0)
    return refuse(ErrorCode::kPermissionDenied, "its folder is not writable. Name a file in another folder");
  return {};
}

Status check_output_folder(std::string_view option, const fs::path& output, const fs::path& history) {
  std::error_code ignored;  // Ignored: what cannot be asked about fails to be made.
  if (fs::exists(fs::symlink_status(output, ignored))) {
    return invalid_argument(
        fmt::format("{} {}: this path already exists. The format is written as a folder, so name a new one",
                    option, output.string()));
  }
  return check_output_file(option, without_slash(output), history);
}

Status write_output_folder(const fs::path& output, std::span<const PrintedFile> files) {
  const fs::path folder = without_slash(output);
  std::error_code error;
  if (!fs::create_directory(folder, error))
    return os::path_error("make", folder, error ? error.value() : EEXIST);
  for (const PrintedFile& file : files) {
    if (Status written = os::replace_file(folder / file.name, file.text); !written.ok()) {
      fs::remove_all(folder, error);  // Ignored: what went wrong first is told.
      return written;
    }
  }
  return {};
}

Status write_output_file(const fs::path& output, std::string_view text) {
  return is_stream(output) ? write_stream(output, text) : os::replace_file(place_of_output(output), text);
}

}  // namespace ordeal::report
