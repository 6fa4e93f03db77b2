#include "os/copy_files.h"

#include "os/fd.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace ordeal::os {
namespace {

/// Databases allocate their logs ahead, so most of a file may be zeros. Gives the bytes written.
std::optional<std::uint64_t> copy_with_holes(const std::filesystem::path& from,
                                             const std::filesystem::path& to, std::uint64_t bytes_max) {
  const Fd in(::open(from.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  const Fd out(::open(to.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!in.open() || !out.open()) return std::nullopt;
  const std::string zeros(std::size_t{1} << 16U, '\0');
  std::string block = zeros;
  std::uint64_t written = 0;
  off_t offset = 0;
  for (ssize_t length = 0; (length = ::read(in.get(), block.data(), block.size())) != 0; offset += length) {
    if (length < 0) return std::nullopt;
    const auto size = static_cast<std::size_t>(length);
    if (block.compare(0, size, zeros, 0, size) == 0) continue;
    written += size;
    if (written > bytes_max || ::pwrite(out.get(), block.data(), size, offset) != length) return std::nullopt;
  }
  return ::ftruncate(out.get(), offset) == 0 ? std::optional(written) : std::nullopt;
}

}  // namespace

std::vector<std::string> copy_smallest_files(const std::filesystem::path& from,
                                             const std::filesystem::path& to, std::uint64_t bytes_max) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::error_code ignored;
  std::vector<std::pair<std::uintmax_t, fs::path>> files;
  for (fs::recursive_directory_iterator entry(from, error), end; !error && entry != end;
       entry.increment(error)) {
    if (fs::is_regular_file(entry->symlink_status(ignored)))
      files.emplace_back(entry->file_size(ignored), entry->path().lexically_relative(from));
  }
  std::ranges::sort(files);
  std::vector<std::string> left_out;
  if (error) left_out.emplace_back("*");
  for (const auto& [size, file] : files) {
    fs::create_directories((to / file).parent_path(), ignored);
    const std::optional<std::uint64_t> written = copy_with_holes(from / file, to / file, bytes_max);
    bytes_max -= written.value_or(0);
    if (written) continue;
    fs::remove(to / file, ignored);
    left_out.push_back(file);
  }
  return left_out;
}

}  // namespace ordeal::os
