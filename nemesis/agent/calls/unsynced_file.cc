#include "nemesis/agent/calls/unsynced_file.h"

#include "common/check.h"
#include "os/files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <vector>

namespace ordeal::agent {
namespace {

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

bool UnsyncedFile::exceeds(ByteRange range, std::int64_t limit) const {
  return has_more_data(file_, {range.from, std::min(range.to, std::max(synced_size_, renamed_size_))}, limit);
}

void UnsyncedFile::check_invariants() const {
  ORDEAL_CHECK(least_size_ >= 0);
  ORDEAL_CHECK(least_size_ <= synced_size_);
  ORDEAL_CHECK(renamed_size_ == 0 || least_size_ <= renamed_size_);
}

void UnsyncedFile::notice_truncation() {
  const std::int64_t live = size();
  least_size_ = std::min(least_size_, live);
  renamed_size_ = std::min(renamed_size_, live);
  check_invariants();
}

void UnsyncedFile::mark_dirty(ByteRange range) {
  OldBytes dirty = dropped_.take(range);
  old_.add(dirty.take({0, synced_size_}));
}

void UnsyncedFile::before_change(ByteRange range) {
  notice_truncation();
  mark_dirty(range);
  // What a truncation has cut off was saved before it.
  old_.save(file_, {range.from, std::min(range.to, least_size_)});
  renamed_.save(file_, {range.from, std::min(range.to, renamed_size_)});
}

void UnsyncedFile::before_resize(std::int64_t to) {
  grown_size_ = to > size() ? to : std::min(grown_size_, to);
}

void UnsyncedFile::before_rename(std::string path, bool replaces) {
  path_ = std::move(path);
  if (!replaces) return;
  renamed_size_ = size();
  least_size_ = std::min(least_size_, renamed_size_);
  renamed_ = {};
}

void UnsyncedFile::commit_metadata() {
  notice_truncation();
  if (renamed_size_ > 0) {
    old_ = std::move(renamed_);
    least_size_ = std::exchange(renamed_size_, 0);
  }
  renamed_ = {};
  old_.take({least_size_});
  synced_size_ = least_size_;
}

void UnsyncedFile::sync(ByteRange range) {
  commit_metadata();
  const std::int64_t live = size();
  const std::int64_t to = (std::min(range.to, live) + kBlockBytes - 1) / kBlockBytes * kBlockBytes;
  const std::int64_t durable = std::min(live, std::max({synced_size_, grown_size_, to}));
  // The size reaches the disk, but what was appended below the range does not.
  old_.add_zeros({synced_size_, durable});
  old_.remove(dropped_);
  old_.take({range.from / kBlockBytes * kBlockBytes, to});
  old_.take({durable});
  synced_size_ = least_size_ = durable;
  grown_size_ = 0;
  ORDEAL_CHECK(range.from > 0 || range.to < live || old_.empty());
}

void UnsyncedFile::fail_sync() {
  commit_metadata();
  old_.add_zeros({synced_size_, size()});
  old_.remove(dropped_);
  dropped_.add(std::exchange(old_, {}));
}

Result<std::uint64_t> UnsyncedFile::put_back(const os::Fd& writable, const OldBytes::Sectors& sectors) const {
  std::uint64_t lost = 0;
  for (const auto& [at, old] : sectors) {
    ORDEAL_CHECK(at % kSectorBytes == 0);
    const std::string now = read_padded(file_, at, std::ssize(old));
    if (pwrite(writable.get(), old.data(), old.size(), at) != std::ssize(old))
      return os::path_error("write", path_, errno);
    for (std::size_t i = 0; i < old.size(); ++i) lost += old[i] != now[i] ? 1 : 0;
  }
  return lost;
}

Result<std::uint64_t> UnsyncedFile::lose_dropped() {
  const std::int64_t live = size();
  const std::int64_t sure = std::min(live, std::max(synced_size_, grown_size_));
  OldBytes kept_tail;
  kept_tail.add_zeros({sure, live});
  kept_tail.remove(dropped_);
  // A plain power loss leaves no zeros at the end of a file whose size was never synced.
  const std::int64_t left = kept_tail.empty() ? sure : live;
  const os::Fd writable = open_for_writing(file_);
  if (left != live && ftruncate(writable.get(), left) != 0) return os::path_error("truncate", path_, errno);
  const Result<std::uint64_t> undone = put_back(writable, dropped_.differences(file_, left));
  if (!undone) return undone.error();
  return *undone + static_cast<std::uint64_t>(live - left);
}

Result<FileLoss> UnsyncedFile::lose(PowerShape shape, Rng& rng) {
  const bool tears = shape == PowerShape::kTorn;
  const std::int64_t live = size();
  notice_truncation();
  if (tears) commit_metadata();
  const os::Fd writable = open_for_writing(file_);
  const std::int64_t sure =
      shape == PowerShape::kStrict ? synced_size_ : std::min(live, std::max(least_size_, grown_size_));
  const std::int64_t left = tears ? draw_size(sure, live, rng) : sure;
  ORDEAL_CHECK(left >= std::min(live, least_size_));
  if (left != live && ftruncate(writable.get(), left) != 0) return os::path_error("truncate", path_, errno);
  if (shape != PowerShape::kStrict) {
    // A truncation survives, so the disk has zeros wherever the file has grown since.
    old_.take({least_size_});
    old_.add_zeros({least_size_, sure});
  }
  const Result<std::uint64_t> dropped = put_back(writable, dropped_.differences(file_, left));
  if (!dropped) return dropped.error();
  OldBytes::Sectors sectors = old_.differences(file_, sure);
  const std::size_t changed = sectors.size();
  const std::size_t kept = std::erase_if(sectors, [&](const auto&) { return tears && rng.chance(1, 2); });
  const Result<std::uint64_t> undone = put_back(writable, sectors);
  if (!undone) return undone.error();
  FileLoss loss{static_cast<std::uint64_t>(std::max<std::int64_t>(live - left, 0)) + *dropped + *undone};
  std::vector<std::string> parts;
  if (live > sure) parts.push_back(fmt::format("{} of {} appended bytes", left - sure, live - sure));
  if (changed > 0) parts.push_back(fmt::format("{} of {} changed sectors", kept, changed));
  if (*dropped > 0) parts.push_back(fmt::format("0 of {} bytes whose sync had failed", *dropped));
  if (live < sure) parts.emplace_back("its size before a truncation");
  loss.survived = fmt::format("{}", fmt::join(parts, " and "));
  return loss;
}

}  // namespace ordeal::agent
