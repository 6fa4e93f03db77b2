#include "nemesis/agent/calls/unsynced_file.h"

#include "os/files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <vector>

namespace ordeal::agent {
namespace {

std::int64_t sector_of(std::int64_t offset) {
  return offset / kSectorBytes * kSectorBytes;
}

/// With zeros beyond the end of the file.
std::string read_padded(const os::Fd& file, std::int64_t from, std::int64_t size) {
  std::string bytes(static_cast<std::size_t>(size), '\0');
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t got = pread(file.get(), &bytes[done], bytes.size() - done, from + static_cast<off_t>(done));
    if (got <= 0) break;
    done += static_cast<std::size_t>(got);
  }
  return bytes;
}

/// Also if the node has made it read-only since.
os::Fd open_for_writing(const os::Fd& file) {
  os::Fd writable(open(own_path(file).c_str(), O_WRONLY | O_CLOEXEC));
  const mode_t mode = status_of(file).st_mode & ALLPERMS;
  if (writable.open() || fchmod(file.get(), mode | S_IWUSR) != 0) return writable;
  writable = os::Fd(open(own_path(file).c_str(), O_WRONLY | O_CLOEXEC));
  fchmod(file.get(), mode);
  return writable;
}

/// One of the two sizes, or a sector's boundary between them.
std::int64_t draw_size(std::int64_t least, std::int64_t most, Rng& rng) {
  const std::int64_t sector = rng.between(least / kSectorBytes, (most + kSectorBytes - 1) / kSectorBytes);
  return std::clamp(sector * kSectorBytes, least, most);
}

}  // namespace

UnsyncedFile::UnsyncedFile(os::Fd file, std::string path) : file_(std::move(file)), path_(std::move(path)) {
  sync();
}

std::int64_t UnsyncedFile::bytes_to_save(std::int64_t from, std::int64_t to) const {
  return std::max<std::int64_t>(std::min(to, std::max(synced_size_, renamed_size_)) - from, 0);
}

void UnsyncedFile::notice_truncation() {
  const std::int64_t live = size();
  least_size_ = std::min(least_size_, live);
  renamed_size_ = std::min(renamed_size_, live);
}

void UnsyncedFile::save(Sectors& into, std::int64_t from, std::int64_t to) const {
  if (to <= from) return;
  from = sector_of(from);
  const std::string bytes = read_padded(file_, from, sector_of(to + kSectorBytes - 1) - from);
  for (std::int64_t at = from; at < to; at += kSectorBytes)
    into.try_emplace(at, bytes, at - from, kSectorBytes);
}

void UnsyncedFile::before_change(std::int64_t from, std::int64_t to) {
  notice_truncation();
  // What a truncation has cut off was saved before it.
  save(old_sectors_, from, std::min(to, least_size_));
  save(renamed_sectors_, from, std::min(to, renamed_size_));
}

void UnsyncedFile::before_resize(std::int64_t to) {
  grown_size_ = to > size() ? to : std::min(grown_size_, to);
}

void UnsyncedFile::before_rename(std::string path, bool replaces) {
  path_ = std::move(path);
  if (!replaces) return;
  renamed_size_ = size();
  renamed_sectors_.clear();
}

void UnsyncedFile::sync() {
  synced_size_ = least_size_ = size();
  grown_size_ = renamed_size_ = 0;
  old_sectors_.clear();
  renamed_sectors_.clear();
}

UnsyncedFile::Sectors UnsyncedFile::sectors_at_risk(PowerShape shape, std::int64_t size) const {
  const bool is_renamed = shape == PowerShape::kTorn && renamed_size_ > 0;
  const Sectors& saved = is_renamed ? renamed_sectors_ : old_sectors_;
  const std::int64_t least = is_renamed ? renamed_size_ : least_size_;
  Sectors sectors(saved.begin(), saved.lower_bound(size));
  if (shape == PowerShape::kStrict) return sectors;
  // A truncation survives, so the disk has zeros wherever the file has grown since.
  for (std::int64_t at = least; (at = lseek(file_.get(), at, SEEK_DATA)) >= 0 && at < size;) {
    at = sector_of(at);
    sectors.try_emplace(at, read_padded(file_, at, kSectorBytes));
    at += kSectorBytes;
  }
  for (auto& [at, bytes] : sectors)
    std::fill(bytes.begin() + std::clamp<std::int64_t>(least - at, 0, kSectorBytes), bytes.end(), '\0');
  return sectors;
}

Result<FileLoss> UnsyncedFile::lose(PowerShape shape, Rng& rng) {
  const bool tears = shape == PowerShape::kTorn;
  const std::int64_t live = size();
  notice_truncation();
  const os::Fd writable = open_for_writing(file_);
  const std::int64_t sure =
      shape == PowerShape::kStrict
          ? synced_size_
          : std::min(live, std::max({least_size_, grown_size_, tears ? renamed_size_ : 0}));
  const std::int64_t left = tears ? draw_size(sure, live, rng) : sure;
  if (left != live && ftruncate(writable.get(), left) != 0) return os::path_error("truncate", path_, errno);
  FileLoss loss{static_cast<std::uint64_t>(std::max<std::int64_t>(live - left, 0))};
  std::uint64_t changed = 0;
  std::uint64_t kept = 0;
  for (auto& [at, old] : sectors_at_risk(shape, sure)) {
    old.resize(static_cast<std::size_t>(std::min(kSectorBytes, sure - at)));
    const std::string now = read_padded(file_, at, std::ssize(old));
    if (now == old) continue;
    ++changed;
    if (tears && rng.chance(1, 2)) {
      ++kept;
      continue;
    }
    if (pwrite(writable.get(), old.data(), old.size(), at) != std::ssize(old))
      return os::path_error("write", path_, errno);
    for (std::size_t i = 0; i < old.size(); ++i) loss.lost_bytes += old[i] != now[i] ? 1 : 0;
  }
  std::vector<std::string> parts;
  if (live > sure) parts.push_back(fmt::format("{} of {} appended bytes", left - sure, live - sure));
  if (changed > 0) parts.push_back(fmt::format("{} of {} changed sectors", kept, changed));
  if (live < sure) parts.emplace_back("its size before a truncation");
  loss.survived = fmt::format("{}", fmt::join(parts, " and "));
  return loss;
}

}  // namespace ordeal::agent
