#include "nemesis/agent/calls/unsynced_changes.h"

#include "common/check.h"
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
constexpr std::size_t kNamelessMax = 64;
constexpr std::int64_t kOldBytesMax = std::int64_t{128} << 20;
constexpr std::int64_t kMappedBytesMax = kOldBytesMax / 2;

}  // namespace

void UnsyncedChanges::sync_all() {
  names_.sync_all();
  std::erase_if(files_, [this](const auto& file) { return !mapped_.contains(file.first); });
  for (auto& [id, file] : files_) file.sync();
  saved_bytes_ = 0;
  told_.clear();
  for (const FileId file : mapped_) sync(file);
}

void UnsyncedChanges::drop() {
  mapped_.clear();
  sync_all();
}

void UnsyncedChanges::forget(FileId file) {
  mapped_.erase(file);
  told_.erase(file);
  if (const auto gone = files_.extract(file)) saved_bytes_ -= gone.mapped().saved_bytes();
  ORDEAL_CHECK(!files_.empty() || saved_bytes_ == 0);
}

void UnsyncedChanges::save_mapped(FileId id, UnsyncedFile& file) {
  ORDEAL_CHECK(!file.has_dropped_bytes());
  if (saved_bytes_ - file.saved_bytes() >= kMappedBytesMax || file.exceeds({}, kMappedBytesMax)) {
    too_large_.insert(id);
    return;
  }
  too_large_.erase(id);
  update(file, [&] { file.before_change({}); });
}

void UnsyncedChanges::sync(FileId file, ByteRange range) {
  names_.sync(file);
  const auto found = files_.find(file);
  if (found == files_.end()) return;
  UnsyncedFile& synced = found->second;
  update(synced, [&] { synced.sync(range); });
  if (mapped_.contains(file)) return save_mapped(file, synced);
  if (synced.is_clean() && !synced.has_dropped_bytes()) forget(file);
}

void UnsyncedChanges::before_failure(const FileCall& call) {
  finish_durable_writes(&call);
  if (call.kind != FileCallKind::kSync || !call.file) return;
  const auto found = files_.find(*call.file);
  // Nothing shows whether a mapped page is written again, and a durable write will report success.
  if (found == files_.end() || mapped_.contains(*call.file) || too_large_.contains(*call.file) ||
      is_written_durably(*call.file))
    return;
  update(found->second, [&] { found->second.fail_sync(); });
  told_[*call.file] = caller_descriptor(call);
}

void UnsyncedChanges::redirty_unless_told(const FileCall& sync) {
  const auto told = sync.file ? told_.find(*sync.file) : told_.end();
  if (told == told_.end() || told->second == caller_descriptor(sync)) return;
  UnsyncedFile& file = files_.at(told->first);
  update(file, [&] { file.redirty(); });
  told_.erase(told);
}

bool UnsyncedChanges::has_dropped_bytes() const {
  return std::ranges::any_of(files_, [](const auto& file) { return file.second.has_dropped_bytes(); });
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
  if (status.st_nlink == 0) nameless_.push_back(*call.file);
  if (nameless_.size() > kNamelessMax) {
    // Our descriptor would keep the blocks of every scratch file in use.
    const auto oldest = files_.find(nameless_.front());
    if (oldest != files_.end() && !oldest->second.has_name()) forget(oldest->first);
    nameless_.erase(nameless_.begin());
  }
  return &files_.try_emplace(*call.file, std::move(file), call.path).first->second;
}

bool UnsyncedChanges::is_written_durably(FileId file) const {
  return std::ranges::any_of(durable_writes_,
                             [&](const auto& write) { return write.second.call.file == file; });
}

void UnsyncedChanges::finish_durable_writes(const FileCall* next) {
  std::erase_if(durable_writes_, [&](const auto& entry) {
    const DurableWrite& write = entry.second;
    const bool has_returned =
        !write.is_withheld && (next == nullptr || next->thread() == entry.first ||
                               (next->file == write.call.file && !may_be_under_way(write.call.seen)));
    if (has_returned && write.call.file) sync(*write.call.file, write.range);
    return has_returned;
  });
}

void UnsyncedChanges::set_withheld(const FileCall& write, bool is_withheld) {
  if (const auto found = durable_writes_.find(write.thread()); found != durable_writes_.end())
    found->second.is_withheld = is_withheld;
}

void UnsyncedChanges::before_change(const FileCall& call, ByteRange range) {
  if (saved_bytes_ > kOldBytesMax) sync_all();
  UnsyncedFile* const file = file_of(call);
  if (file == nullptr) return;
  if (file->exceeds(range, kOldBytesMax)) {
    if (mapped_.contains(*call.file)) too_large_.insert(*call.file);
    return forget(*call.file);
  }
  update(*file, [&] { file->before_change(range); });
}

void UnsyncedChanges::before_write(const FileCall& call) {
  if (!call.file || (call.path.empty() && !files_.contains(*call.file))) return;
  const WriteRange write = range_of_write(call);
  ByteRange range{write.offset, write.offset + write.size};
  before_change(call, range);
  // Where concurrent writes land depends on their order, which only the kernel knows.
  if (write.appends) range.to = INT64_MAX;
  for (auto& [thread, other] : durable_writes_) {
    if (other.call.file == call.file && !other.is_withheld) other.range = range = {};
  }
  if (!write.is_durable) return;
  redirty_unless_told(call);
  durable_writes_[call.thread()] = {call, range};
}

void UnsyncedChanges::before_resize(const FileCall& call) {
  UnsyncedFile* const file = file_of(call);
  if (file == nullptr) return;
  if (call.seen.data.nr != SYS_fallocate) {
    const std::int64_t size =
        call.kind == FileCallKind::kOpen ? 0 : std::max<std::int64_t>(call.argument(1), 0);
    file->before_resize(size);
    return before_change(call, {size});
  }
  const std::int64_t mode = call.argument(1);
  const std::int64_t from = std::clamp<std::int64_t>(call.argument(2), 0, INT64_MAX / 2);
  const std::int64_t to = from + std::clamp<std::int64_t>(call.argument(3), 0, INT64_MAX / 2);
  if ((mode & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) != 0) return forget(*call.file);
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && to > file->size()) file->before_resize(to);
  before_change(call, {from, (mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0 ? to : from});
}

void UnsyncedChanges::before_unlink(const FileCall& call) {
  // A descriptor keeps the blocks of a deleted file in use. Whether this call deletes one shows only later.
  std::erase_if(unlinked_, [this](FileId id) {
    const auto file = files_.find(id);
    if (file == files_.end()) return true;
    if (file->second.has_name() || names_.may_bring_back(id)) return false;
    forget(id);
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
    names_.sync(moved);
    return forget(moved);  // It leaves the data folder.
  }
  if (const auto found = files_.find(moved); found != files_.end())
    update(found->second, [&] { found->second.before_rename(call.path, call.file.has_value()); });
  before_unlink(call);
}

void UnsyncedChanges::before_map(const FileCall& call) {
  UnsyncedFile* const file = (call.argument(2) & PROT_WRITE) != 0 ? file_of(call) : nullptr;
  if (file == nullptr) return;
  mapped_.insert(*call.file);
  update(*file, [&] { file->redirty(); });
  if (has_begun_) save_mapped(*call.file, *file);
}

void UnsyncedChanges::before(const FileCall& call) {
  finish_durable_writes(&call);
  if (call.kind == FileCallKind::kQueue) is_blind_ = true;
  if (call.kind == FileCallKind::kMap) before_map(call);
  if (!has_begun_) {
    if (call.kind == FileCallKind::kUnlink) before_unlink(call);
    return;
  }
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
      redirty_unless_told(call);
      if (call.file) sync(*call.file);
      return;
    case FileCallKind::kSyncMap:
      for (const auto& [inode, range] : call.mapped)
        sync({status_of(data_.open(".", O_PATH)).st_dev, inode}, range);
      return;
    case FileCallKind::kOpen:
      if (call.file) {
        if ((call.open_flags & O_TRUNC) != 0) before_resize(call);
        return;
      }
      [[fallthrough]];
    case FileCallKind::kLink:
    case FileCallKind::kSymlink:
    case FileCallKind::kMkdir:
    case FileCallKind::kUnlink:
      if (call.path.empty() || call.path == ".") return;
      names_.before_change({call.path});
      if (call.kind == FileCallKind::kUnlink) before_unlink(call);
      return;
    default:
      return;
  }
}

std::string UnsyncedChanges::find_unsynced(const std::string& pattern) const {
  for (const auto& [id, file] : files_) {
    if (!mapped_.contains(id) && file.has_name() && !is_written_durably(id) &&
        !(file.has_dropped_bytes() && file.is_clean()) &&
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
  finish_durable_writes(nullptr);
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
  // The new process reads these bytes, and cannot know that their sync has failed.
  for (auto& entry : files_) update(entry.second, [&] { entry.second.redirty(); });
}

void UnsyncedChanges::name_linked_files() {
  const auto lacks_name = [](const auto& file) { return file.second.path().ends_with(" (deleted)"); };
  if (std::ranges::none_of(files_, lacks_name)) return;
  for (const std::string& path : files_below(data_.path())) {
    const auto file = files_.find(FileId::of(status_of(data_.open(data_.below(path), O_PATH))));
    if (file != files_.end() && lacks_name(*file)) file->second.before_rename(data_.below(path), false);
  }
}

Result<std::uint64_t> UnsyncedChanges::lose_dropped() {
  forget_if_changed_by_others();
  finish_durable_writes(nullptr);
  std::uint64_t lost = 0;
  for (auto next = files_.begin(); next != files_.end() && !is_blind_;) {
    auto& [id, file] = *next++;
    if (!file.has_dropped_bytes() || !file.has_name()) continue;
    const Result<std::uint64_t> bytes = file.lose_dropped();
    if (!bytes) return bytes.error();
    lost += *bytes;
    forget(id);
  }
  times_at_end_ = change_times();
  return lost;
}

Result<Loss> UnsyncedChanges::lose(PowerShape shape, const Rng& rng) {
  forget_if_changed_by_others();
  finish_durable_writes(nullptr);
  name_linked_files();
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
    const Result<std::vector<std::string>> names = names_.lose(rng.split("/names"));
    if (names) loss.files.insert(loss.files.end(), names->begin(), names->end());
    if (!names) done = names.error();
  }
  drop();
  std::ranges::sort(loss.files);
  if (!done) return done.error();
  return loss;
}

}  // namespace ordeal::agent
