#include "nemesis/agent/data_files.h"

#include "os/fd.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <map>
#include <utility>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kSearchedBytes = 4 << 20;
constexpr std::int64_t kDataPieceBytes = 64 << 10;
/// Of a larger file, this many pieces are read, at even distances.
constexpr std::size_t kDataPiecesMax = 4096;
constexpr std::int64_t kFingerprintBytes = 256;
constexpr std::chrono::seconds kRecentlyWritten{5};
/// A smaller file is as a rule a marker that the node can do without.
constexpr std::int64_t kDataBytesMin = 256;
constexpr std::size_t kRecentFilesMax = 16;
constexpr std::int64_t kCopiedBytesMax = std::int64_t{512} << 20;

struct DataFile {
  std::string path;
  std::filesystem::file_time_type written;
  std::int64_t data_bytes = 0;
};

Error file_error(std::string_view verb, const std::string& file) {
  return {ErrorCode::kInternal, fmt::format("cannot {} {}: {}", verb, file, std::strerror(errno))};
}

/// Fewer at the end of the file; none when it cannot be read.
std::string read_range(const std::string& path, std::int64_t from, std::int64_t size) {
  const os::Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  struct stat entry {};
  if (!file.open() || fstat(file.get(), &entry) != 0 || from >= entry.st_size) return {};
  std::string bytes(static_cast<std::size_t>(std::min(size, entry.st_size - from)), '\0');
  const ssize_t got = pread(file.get(), bytes.data(), bytes.size(), from);
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return bytes;
}

std::int64_t fingerprint_of(std::string_view bytes) {
  return static_cast<std::int64_t>(std::hash<std::string_view>()(bytes) >> 1U);
}

std::int64_t count_data(const std::string& bytes) {
  return std::ssize(bytes) - std::count(bytes.begin(), bytes.end(), '\0');
}

/// By their offsets, the pieces of a file that have bytes other than zero, and how many. The search ends once
/// it has found `enough` of those.
std::map<std::int64_t, std::int64_t> find_data(const std::string& path, std::int64_t enough = INT64_MAX) {
  const os::Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!file.open()) return {};
  std::vector<std::int64_t> offsets;
  for (off_t at = 0; (at = lseek(file.get(), at, SEEK_DATA)) >= 0; at += kDataPieceBytes)
    offsets.push_back(at);
  std::map<std::int64_t, std::int64_t> pieces;
  const std::size_t stride = offsets.size() / kDataPiecesMax + 1;
  // Preallocated zeros may fill all pieces of the first pass.
  for (std::size_t first = 0; first < stride && pieces.empty(); ++first) {
    for (std::size_t i = first; i < offsets.size() && enough > 0; i += stride) {
      const std::int64_t data = count_data(read_range(path, offsets[i], kDataPieceBytes));
      if (data > 0) pieces[offsets[i]] = data;
      enough -= data;
    }
  }
  return pieces;
}

std::int64_t sum_of_data(const std::map<std::int64_t, std::int64_t>& pieces) {
  std::int64_t sum = 0;
  for (const auto& [offset, data] : pieces) sum += data;
  return sum;
}

/// The place of a bit that is flipped after the `earlier` ones, which its fingerprint may cover.
BitPlace place_after(const std::vector<BitPlace>& earlier, const std::string& file, std::int64_t offset) {
  const std::int64_t from = std::max<std::int64_t>(offset + 1 - kFingerprintBytes, 0);
  std::string bytes = read_range(file, from, offset + 1 - from);
  bytes.resize(static_cast<std::size_t>(offset + 1 - from));
  bytes.back() ^= 1;
  for (const BitPlace& place : earlier) {
    if (place.offset >= from) bytes[static_cast<std::size_t>(place.offset - from)] ^= 1;
  }
  return {file, offset, fingerprint_of(bytes)};
}

std::vector<DataFile> list_files(const DataFolder& folder, const std::vector<std::string>& patterns) {
  std::vector<DataFile> files;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator it(folder.path, error), end; !error && it != end;
       it.increment(error)) {
    std::error_code gone;  // Ignored: such a file is not chosen.
    const auto is_this = [&](const std::string& spared) {
      return std::filesystem::equivalent(it->path(), spared, gone);
    };
    const std::string name = it->path().lexically_relative(folder.path);
    const auto matches = [&](const std::string& pattern) { return matches_file_pattern(pattern, name); };
    if (std::ranges::any_of(folder.spared, is_this)) {
      it.disable_recursion_pending();
    } else if (std::filesystem::is_regular_file(it->symlink_status(gone)) &&
               (patterns.empty() || std::ranges::any_of(patterns, matches))) {
      files.push_back({it->path(), it->last_write_time(gone)});
    }
  }
  return files;
}

}  // namespace

bool matches_file_pattern(const std::string& pattern, const std::string& name) {
  return fnmatch((pattern.ends_with('/') ? pattern + "*" : pattern).c_str(), name.c_str(), FNM_LEADING_DIR) ==
         0;
}

Result<std::vector<std::string>> choose_files(const DataFolder& folder,
                                              const std::vector<std::string>& patterns) {
  std::vector<DataFile> listed = list_files(folder, patterns);
  std::ranges::sort(listed, std::greater<>(), &DataFile::written);
  std::vector<DataFile> files;
  for (DataFile& file : listed) {
    const bool has_enough = std::ranges::any_of(
        files, [&](const DataFile& newer) { return newer.written > file.written + kRecentlyWritten; });
    if (patterns.empty() && has_enough) break;
    file.data_bytes = sum_of_data(find_data(file.path, kSearchedBytes));
    if (file.data_bytes > 0) files.push_back(std::move(file));
  }
  if (files.empty()) {
    return Error{
        ErrorCode::kUnavailable,
        patterns.empty()
            ? fmt::format("no file under {} contains data", folder.path)
            : fmt::format("no file with data matches {} under {}. Correct `files`, or inject the fault later",
                          fmt::join(patterns, " or "), folder.path)};
  }
  std::ranges::stable_sort(files, std::greater<>(), &DataFile::data_bytes);
  std::vector<std::string> paths;
  for (DataFile& file : files) {
    if (patterns.empty() && !paths.empty() &&
        (file.data_bytes < kDataBytesMin || paths.size() == kRecentFilesMax))
      break;
    paths.push_back(std::move(file.path));
  }
  return paths;
}

std::vector<BitPlace> choose_bits(const std::string& file, std::int64_t count) {
  const std::map<std::int64_t, std::int64_t> pieces = find_data(file);
  const std::int64_t data = sum_of_data(pieces);
  std::vector<BitPlace> places;
  // The last term keeps records of one size from all being hit in the same field.
  const auto wanted = [&] { return data * (2 * std::ssize(places) + 1) / (2 * count) + std::ssize(places); };
  std::int64_t before = 0;
  for (const auto& [from, piece_data] : pieces) {
    std::int64_t seen = std::exchange(before, before + piece_data);
    const std::string bytes = wanted() < before ? read_range(file, from, kDataPieceBytes) : "";
    for (std::size_t i = 0; i < bytes.size() && std::ssize(places) < count; ++i) {
      if (bytes[i] != '\0' && seen++ >= wanted())
        places.push_back(place_after(places, file, from + static_cast<std::int64_t>(i)));
    }
  }
  return places;
}

Status set_flipped(const BitPlace& place, bool flipped) {
  if (is_flipped(place) == flipped) return {};
  const os::Fd file(open(place.file.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
  char byte = 0;
  if (file.open() && pread(file.get(), &byte, 1, place.offset) == 1) {
    byte ^= 1;
    if (pwrite(file.get(), &byte, 1, place.offset) == 1 && is_flipped(place) == flipped) return {};
  }
  return file_error("flip a bit of", place.file);
}

bool is_flipped(const BitPlace& place) {
  const std::int64_t size = std::min(place.offset + 1, kFingerprintBytes);
  return fingerprint_of(read_range(place.file, place.offset + 1 - size, size)) == place.fingerprint;
}

Status truncate_data(const std::string& file, std::int64_t bytes) {
  const os::Fd opened(open(file.c_str(), O_WRONLY | O_NOFOLLOW | O_CLOEXEC));
  std::int64_t end = opened.open() ? lseek(opened.get(), 0, SEEK_END) : -1;
  for (std::size_t last = std::string::npos; end > 0 && last == std::string::npos;) {
    const std::int64_t from = std::max<std::int64_t>(end - kSearchedBytes, 0);
    last = read_range(file, from, end - from).find_last_not_of('\0');
    end = from + static_cast<std::int64_t>(last + 1);
  }
  if (end < 0 || ftruncate(opened.get(), bytes == 0 ? end / 2 : std::max<std::int64_t>(end - bytes, 0)) != 0)
    return file_error("truncate", file);
  return {};
}

Result<std::vector<FileCopy>> copy_files(const std::vector<std::string>& files) {
  std::vector<FileCopy> copies;
  std::int64_t total = 0;
  for (const std::string& file : files) {
    struct stat entry {};
    if (lstat(file.c_str(), &entry) != 0) continue;
    total += entry.st_size;
    if (total > kCopiedBytesMax)
      return Error{
          ErrorCode::kUnavailable,
          fmt::format("the files hold more than {} MiB. Name fewer in `files`", kCopiedBytesMax >> 20)};
    copies.push_back(
        {file, read_range(file, 0, entry.st_size), entry.st_uid, entry.st_gid, entry.st_mode & 0777U});
  }
  return copies;
}

Status put_back(const FileCopy& copy) {
  const os::Fd file(
      open(copy.file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, copy.mode));
  if (!file.open()) return errno == ENOENT ? Status() : file_error("restore", copy.file);
  const bool written =
      write(file.get(), copy.content.data(), copy.content.size()) == std::ssize(copy.content);
  if (written && fchown(file.get(), copy.owner, copy.group) == 0) return {};
  return file_error("restore", copy.file);
}

}  // namespace ordeal::agent
