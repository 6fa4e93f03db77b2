#include "os/files.h"

#include "os/fd.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace ordeal::os {
namespace fs = std::filesystem;
namespace {

ErrorCode code_of(int error_number) {
  switch (error_number) {
    case ENOENT:
    case ENOTDIR:
      return ErrorCode::kNotFound;
    case ENOSPC:
    case EDQUOT:
    case EFBIG:
    case EMFILE:
    case ENFILE:
      return ErrorCode::kResourceExhausted;
    case EACCES:
    case EPERM:
    case EROFS:
      return ErrorCode::kPermissionDenied;
    default:
      return ErrorCode::kInternal;
  }
}

std::string_view advice(std::string_view action, ErrorCode code) {
  if (action == "read") return "";
  if (code == ErrorCode::kResourceExhausted) return ". Free some space, or choose another location";
  if (code == ErrorCode::kPermissionDenied) return ". Choose a location that you can write to";
  return "";
}

/// A name beside `path` that no other process uses.
fs::path beside(const fs::path& path) {
  return path.parent_path() / fmt::format(".{}.{}.new", path.filename().string(), ::getpid());
}

/// Appends until the end, or until `content` is larger than `bytes_max`. Gives 0 or an errno.
int read_into(std::string& content, int descriptor, std::uint64_t bytes_max) {
  char buffer[64 * 1024];
  while (content.size() <= bytes_max) {
    const ssize_t size = ::read(descriptor, buffer, sizeof buffer);
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) return errno;
    if (size == 0) break;
    content.append(buffer, static_cast<std::size_t>(size));
  }
  return 0;
}

/// 0, or why the disk does not have it. A name is durable once its folder was synced.
int sync_path(const fs::path& path, int flags) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | flags);
  if (descriptor < 0) return errno;
  // Some file systems cannot sync a folder; then there is nothing to be done about it.
  const int failure = ::fsync(descriptor) == 0 || errno == EINVAL ? 0 : errno;
  ::close(descriptor);
  return failure;
}

int sync_folder_of(const fs::path& path) {
  const int failure = sync_path(path.has_parent_path() ? path.parent_path() : ".", O_DIRECTORY);
  return failure == EACCES ? 0 : failure;  // one may write to a folder that one may not read
}

}  // namespace

Error path_error(std::string_view action, const fs::path& path, int error_number) {
  const ErrorCode code = code_of(error_number);
  return {code, fmt::format("cannot {} {}: {}{}", action, path.string(),
                            std::generic_category().message(error_number), advice(action, code))};
}

Result<std::string> read_file(const fs::path& path, std::uint64_t bytes_max, Pipes pipes) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | (pipes == Pipes::kWait ? 0 : O_NONBLOCK)));
  if (!file.open()) return path_error("read", path, errno);
  std::string content;
  const int failure = read_into(content, file.get(), bytes_max);
  if (failure != 0) return path_error("read", path, failure);
  if (content.size() > bytes_max) {
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("{} is larger than {} bytes and was not read", path.string(), bytes_max)};
  }
  return content;
}

std::vector<fs::path> list_folder(const fs::path& folder) {
  std::vector<fs::path> paths;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (!at->path().filename().string().starts_with('.')) paths.push_back(at->path());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

Status make_folder(const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  return error ? Status(path_error("create", folder, error.value())) : Status();
}

int write_all(int descriptor, std::string_view content) {
  while (!content.empty()) {
    const ssize_t written = ::write(descriptor, content.data(), content.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return errno;
    content.remove_prefix(static_cast<std::size_t>(written));
  }
  return 0;
}

std::string read_to_end(int descriptor) {
  std::string content;
  read_into(content, descriptor, kNoSizeLimit);  // Ignored: an error ends the text.
  return content;
}

Status sync_file(const fs::path& path) {
  const int failure = sync_path(path, O_NONBLOCK);
  return failure == 0 || failure == ENOENT ? Status() : Status(path_error("write", path, failure));
}

Status replace_file(const fs::path& path, std::string_view content, Durable durable) {
  const fs::path draft = beside(path);
  const int descriptor = ::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (descriptor < 0) return path_error("write", path, errno);
  int failure = write_all(descriptor, content);
  // Before the rename: the disk may get the new name before the content, and after a loss of power the file
  // would be empty.
  if (failure == 0 && durable == Durable::kYes && ::fsync(descriptor) != 0) failure = errno;
  if (::close(descriptor) != 0 && failure == 0) failure = errno;
  if (failure == 0 && ::rename(draft.c_str(), path.c_str()) != 0) failure = errno;
  if (failure != 0) {
    ::unlink(draft.c_str());
    return path_error("write", path, failure);
  }
  if (durable == Durable::kYes) failure = sync_folder_of(path);
  return failure == 0 ? Status() : Status(path_error("write", path, failure));
}

Status replace_link(const fs::path& link, const fs::path& target) {
  struct stat status {};
  if (::lstat(link.c_str(), &status) == 0 && !S_ISLNK(status.st_mode)) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} should be a symbolic link, but is not. Move it elsewhere", link.string())};
  }
  const fs::path draft = beside(link);
  ::unlink(draft.c_str());  // Ignored: usually absent; what matters is whether symlink succeeds.
  if (::symlink(target.c_str(), draft.c_str()) != 0) return path_error("link", link, errno);
  if (::rename(draft.c_str(), link.c_str()) == 0) {
    const int unsynced = sync_folder_of(link);
    return unsynced == 0 ? Status() : Status(path_error("link", link, unsynced));
  }
  const int failure = errno;
  ::unlink(draft.c_str());
  return path_error("link", link, failure);
}

}  // namespace ordeal::os
