#include "node/host/damaged_files.h"

#include "node/host/rocks_database.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <vector>

namespace ordeal::host {
namespace {

constexpr const char* kMovingFolder = "damaged.moving";
constexpr const char* kDamagedFolder = "damaged";
constexpr const char* kRetiredFolder = "damaged.old";

Status moved(const rocksdb::Status& status) {
  return status.ok() ? Status() : rocks_error(status, "moving damaged files aside");
}

}  // namespace

Result<bool> DamagedFiles::has(const std::string& folder) {
  std::vector<std::string> names;
  // If the path is not a folder, the opening says so.
  const rocksdb::Status status = env_.GetChildren(directory_, &names);
  if (!status.ok() && !status.IsNotFound()) return rocks_error(status, "listing " + directory_);
  return std::ranges::contains(names, folder);
}

Result<bool> DamagedFiles::exist() {
  return has(kDamagedFolder);
}

Status DamagedFiles::condemn() {
  if (Status claimed = moved(own_.claim(path(kMovingFolder))); !claimed.ok()) return claimed;
  if (Status made = moved(env_.CreateDirIfMissing(path(kMovingFolder))); !made.ok()) return made;
  return sync_directory(env_, directory_);
}

Status DamagedFiles::move_aside() {
  const Result<bool> is_condemned = has(kMovingFolder);
  if (!is_condemned.ok()) return is_condemned.error();
  if (!*is_condemned) return {};
  rocksdb::FileLock* lock = nullptr;
  if (Status locked = moved(env_.LockFile(path("LOCK"), &lock)); !locked.ok()) return locked;
  Status status = move_files();
  static_cast<void>(env_.UnlockFile(lock));  // Ignored: the opening that follows would fail.
  return status;
}

Status DamagedFiles::move_files() {
  // An earlier start may have been killed before it synced its verdict.
  if (Status synced = sync_directory(env_, directory_); !synced.ok()) return synced;
  std::vector<std::string> names;
  if (Status listed = moved(env_.GetChildren(directory_, &names)); !listed.ok()) return listed;
  for (const std::string& name : names) {
    if (name == kMovingFolder || name == kDamagedFolder || name == kRetiredFolder) continue;
    Status status = moved(env_.RenameFile(path(name), path(kMovingFolder) + "/" + name));
    if (!status.ok()) return status;
  }
  // A part of the old database must not come back once the verdict is gone.
  if (Status synced = sync_directory(env_, path(kMovingFolder)); !synced.ok()) return synced;
  if (Status synced = sync_directory(env_, directory_); !synced.ok()) return synced;
  const Result<bool> has_earlier = exist();
  if (!has_earlier.ok()) return has_earlier.error();
  // The earlier copy has votes and writes. This one has only what the peers sent since.
  if (*has_earlier) return remove(kMovingFolder);
  spdlog::warn("the damaged files are now in {}", path(kDamagedFolder));
  return moved(env_.RenameFile(path(kMovingFolder), path(kDamagedFolder)));
}

Status DamagedFiles::retire() {
  const Result<bool> has_copy = exist();
  const Result<bool> has_older = has(kRetiredFolder);
  if (!has_copy.ok()) return has_copy.error();
  if (!has_older.ok()) return has_older.error();
  if (!*has_copy) return {};
  if (Status removed = *has_older ? remove(kRetiredFolder) : Status(); !removed.ok()) return removed;
  spdlog::info("the damaged files are no longer needed. You may delete {}", path(kRetiredFolder));
  return moved(env_.RenameFile(path(kDamagedFolder), path(kRetiredFolder)));
}

Status DamagedFiles::remove(const std::string& folder) {
  std::vector<std::string> names;
  if (Status listed = moved(env_.GetChildren(path(folder), &names)); !listed.ok()) return listed;
  for (const std::string& name : names) {
    if (Status removed = moved(env_.DeleteFile(path(folder) + "/" + name)); !removed.ok()) return removed;
  }
  return moved(env_.DeleteDir(path(folder)));
}

}  // namespace ordeal::host
