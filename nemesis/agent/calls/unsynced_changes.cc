#include "nemesis/agent/calls/unsynced_changes.h"
#include "nemesis/faults/file_point.h"

#include <fcntl.h>
#include <linux/falloc.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>

namespace ordeal::agent {
namespace {

constexpr std::size_t kUnsyncedFilesMax = 4096;
constexpr std::size_t kUnlinkedMax = 8;
constexpr std::int64_t kOldBytesMax = std::int64_t{128} << 20;
constexpr std::int64_t kMappedBytesMax = std::int64_t{4} << 20;

}  // namespace

void UnsyncedChanges::sync_all() {
  names_.sync_all();
  std::erase_if(files_, [this](const auto& file) { return !mapped_.contains(file.first); });
  for (auto& [id, file] : files_) file.sync();
  saved_bytes_ = 0;
  for (const FileId file : mapped_) sync(file);
}

void UnsyncedChanges::drop() {
  mapped_.clear();
  sync_all();
}

void UnsyncedChanges::sync(FileId file) {
  names_.sync(file);
  const auto found = files_.find(file);
  if (found == files_.end()) return;
  saved_bytes_ = std::max<std::int64_t>(saved_bytes_ - found->second.saved_bytes(), 0);
  if (!mapped_.contains(file)) {
    files_.erase(found);
    return;
  }
  found->second.sync();
  if (found->second.size() > kMappedBytesMax || saved_bytes_ >= kOldBytesMax / 2) {
    too_large_.insert(file);
  } else {
    too_large_.erase(file);
    found->second.before_change(0, kMappedBytesMax);
    saved_bytes_ += found->second.saved_bytes();
  }
}

UnsyncedFile* UnsyncedChanges::file_of(const FileCall& call) {
  if (!call.file) return nullptr;
  if (const auto found = files_.find(*call.file); found != files_.end()) return &found->second;
  if (call.path.empty() || call.path == spared_) return nullptr;
  if (files_.size() >= kUnsyncedFilesMax) sync_all();
  seen_.insert(*call.file);
  // Only for reading, or the node could not execute it.
  os::Fd file = data_.open(call.path, O_RDONLY | O_NONBLOCK);
  if (!file.open() && errno == ENOENT && call.file->device == status_of(data_.open(".", O_PATH)).st_dev)
    file = open_by_descriptor(call);
  const struct stat status = status_of(file);
  if (FileId::of(status) != *call.file || !S_ISREG(status.st_mode) || files_.size() >= kUnsyncedFilesMax) {
    seen_.erase(*call.file);
    return nullptr;
  }
  return &files_.try_emplace(*call.file, std::move(file), call.path).first->second;
}

bool UnsyncedChanges::is_written_durably(FileId file) const {
  return std::ranges::any_of(durable_writes_, [&](const auto& write) { return write.second.file == file; });
}

void UnsyncedChanges::before_change(const FileCall& call, std::int64_t from, std::int64_t to) {
  if (saved_bytes_ > kOldBytesMax) sync_all();
  UnsyncedFile* const file = file_of(call);
  if (file == nullptr) return;
  if (is_written_durably(*call.file) || file->bytes_to_save(from, to) > kOldBytesMax) {
    if (mapped_.erase(*call.file) > 0) too_large_.insert(*call.file);
    return sync(*call.file);
  }
  saved_bytes_ -= file->saved_bytes();
  file->before_change(from, to);
  saved_bytes_ += file->saved_bytes();
}

void UnsyncedChanges::before_write(const FileCall& call) {
  if (!call.file || (call.path.empty() && !files_.contains(*call.file))) return;
  const WriteRange range = range_of_write(call);
  if (range.is_durable) durable_writes_[call.thread()] = call;
  before_change(call, range.offset, range.offset + range.size);
}

void UnsyncedChanges::before_resize(const FileCall& call) {
  UnsyncedFile* const file = file_of(call);
  if (file == nullptr) return;
  if (call.seen.data.nr != SYS_fallocate) {
    const std::int64_t size =
        call.kind == FileCallKind::kOpen ? 0 : std::max<std::int64_t>(call.argument(1), 0);
    file->before_resize(size);
    return before_change(call, size, INT64_MAX);
  }
  const std::int64_t mode = call.argument(1);
  const std::int64_t from = std::clamp<std::int64_t>(call.argument(2), 0, INT64_MAX / 2);
  const std::int64_t to = from + std::clamp<std::int64_t>(call.argument(3), 0, INT64_MAX / 2);
  if ((mode & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) != 0) {
    mapped_.erase(*call.file);
    return sync(*call.file);
  }
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && to > file->size()) file->before_resize(to);
  before_change(call, from, (mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0 ? to : from);
}

void UnsyncedChanges::before_unlink(const FileCall& call) {
  // A descriptor keeps the blocks of a deleted file in use. Whether this call deletes one shows only later.
  std::erase_if(unlinked_, [this](FileId id) {
    const auto file = files_.find(id);
    if (file == files_.end()) return true;
    if (file->second.has_name() || names_.may_bring_back(id)) return false;
    mapped_.erase(id);
    sync(id);
    return true;
  });
  if (unlinked_.size() == kUnlinkedMax) unlinked_.erase(unlinked_.begin());
  if (call.file) unlinked_.push_back(*call.file);
}

void UnsyncedChanges::before_rename(const FileCall& call) {
  if (call.path.empty() && call.old_path.empty()) return;
  names_.before_change({call.old_path, call.path});
  const FileId moved = FileId::of(status_of(data_.open(call.old_path, O_PATH)));
  if (call.path.empty()) {
    mapped_.erase(moved);
    return sync(moved);  // It leaves the data folder.
  }
  if (const auto found = files_.find(moved); found != files_.end())
    found->second.before_rename(call.path, call.file.has_value());
  before_unlink(call);
}

void UnsyncedChanges::before_map(const FileCall& call) {
  const UnsyncedFile* const file = (call.argument(2) & PROT_WRITE) != 0 ? file_of(call) : nullptr;
  if (file == nullptr) return;
  mapped_.insert(*call.file);
  const bool is_large = file->size() > kMappedBytesMax;
  if (is_large) too_large_.insert(*call.file);
  if (has_begun_) before_change(call, 0, is_large ? 0 : kMappedBytesMax);
}

void UnsyncedChanges::before(const FileCall& call) {
  durable_writes_.erase(call.thread());
  std::erase_if(durable_writes_, [&](const auto& write) {
    return write.second.file == call.file && !may_be_under_way(write.second.seen);
  });
  if (call.kind == FileCallKind::kQueue) is_blind_ = true;
  if (call.kind == FileCallKind::kMap) before_map(call);
  if (!has_begun_) return call.kind == FileCallKind::kUnlink ? before_unlink(call) : void();
  switch (call.kind) {
    case FileCallKind::kWrite:
      return before_write(call);
    case FileCallKind::kResize:
      return before_resize(call);
    case FileCallKind::kRename:
      return before_rename(call);
    case FileCallKind::kSyncAll:
      return sync_all();
    case FileCallKind::kSync:
      if (call.file) sync(*call.file);
      return;
    case FileCallKind::kSyncMap:
      for (const ino_t inode : synced_inodes(call)) sync({status_of(data_.open(".", O_PATH)).st_dev, inode});
      return;
    case FileCallKind::kOpen:
      if (call.file) return (call.open_flags & O_TRUNC) != 0 ? before_resize(call) : void();
      [[fallthrough]];
    case FileCallKind::kLink:
    case FileCallKind::kSymlink:
    case FileCallKind::kMkdir:
    case FileCallKind::kUnlink:
      if (call.path.empty() || call.path == ".") return;
      names_.before_change({call.path});
      return call.kind == FileCallKind::kUnlink ? before_unlink(call) : void();
    default:
      return;
  }
}

std::string UnsyncedChanges::find_unsynced(const std::string& pattern) const {
  for (const auto& [id, file] : files_) {
    if (!mapped_.contains(id) && file.has_name() &&
        (pattern.empty() || fits_pattern(file_pattern(pattern), file_pattern(file.path()))))
      return file.path();
  }
  return {};
}

std::vector<std::int64_t> UnsyncedChanges::change_times() const {
  std::vector<std::int64_t> times = names_.change_times();
  for (const auto& [id, file] : files_) {
    const timespec time = file.change_time();
    times.insert(times.end(), {time.tv_sec, time.tv_nsec});
  }
  return times;
}

void UnsyncedChanges::node_ended() {
  mapped_.clear();
  durable_writes_.clear();
  times_at_end_ = change_times();
}

/// A system's own fault may wipe or restore the files of a node that is down. What was saved no longer fits
/// them then.
void UnsyncedChanges::forget_if_changed_by_others() {
  if (times_at_end_ && *times_at_end_ != change_times()) sync_all();
  times_at_end_.reset();
}

void UnsyncedChanges::node_started() {
  forget_if_changed_by_others();
  mapped_.clear();
}

Result<Loss> UnsyncedChanges::lose(PowerShape shape, const Rng& rng) {
  forget_if_changed_by_others();
  Loss loss;
  Status done;
  for (auto& [id, file] : files_) {
    if (!file.has_name() && !(shape == PowerShape::kStrict && names_.may_bring_back(id))) continue;
    Rng own = rng.split(file.path());
    const Result<FileLoss> lost = file.lose(shape, own);
    if (!lost) {
      done = lost.error();
      break;
    }
    loss.lost_bytes += lost->lost_bytes;
    if (!lost->survived.empty()) loss.files.push_back(file.path() + " kept " + lost->survived);
  }
  if (done && shape == PowerShape::kStrict) {
    const Result<std::vector<std::string>> names = names_.lose();
    if (names) loss.files.insert(loss.files.end(), names->begin(), names->end());
    if (!names) done = names.error();
  }
  drop();
  std::ranges::sort(loss.files);
  if (!done) return done.error();
  return loss;
}

}  // namespace ordeal::agent
