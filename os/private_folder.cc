#include "os/private_folder.h"

#include <sys/stat.h>

#include <cerrno>

namespace ordeal::os {
namespace {

std::filesystem::path private_path_of(const std::filesystem::path& path) {
  return path.parent_path() / kPrivateFolder / path.filename();
}

}  // namespace

Result<std::filesystem::path> make_private_path(const std::filesystem::path& path) {
  const std::filesystem::path folder = private_path_of(path).parent_path();
  if ((::mkdir(folder.c_str(), S_IRWXU) != 0 && errno != EEXIST) || ::chmod(folder.c_str(), S_IRWXU) != 0)
    return path_error("create the directory", folder, errno);
  return private_path_of(path);
}

std::filesystem::path exact_path(const std::filesystem::path& path) {
  std::error_code ignored;  // Ignored: for anybody but its owner, there is none.
  return std::filesystem::exists(private_path_of(path), ignored) ? private_path_of(path) : path;
}

Status replace_both(const std::filesystem::path& path, std::string_view masked, std::string_view exact,
                    Durable durable) {
  if (masked == exact) {
    std::error_code ignored;  // Ignored: there is rarely an earlier one.
    std::filesystem::remove(private_path_of(path), ignored);
  } else {
    const Result<std::filesystem::path> hidden = make_private_path(path);
    if (Status kept = hidden.ok() ? replace_file(*hidden, exact, durable) : hidden.error(); !kept.ok())
      return kept;
  }
  return replace_file(path, masked, durable);
}

}  // namespace ordeal::os
