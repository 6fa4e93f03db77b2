#include "node/host/damaged_files.h"

#include "node/host/rocks_database.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <vector>

namespace ordeal::host {
namespace {

constexpr const char* kMovingFolder = "damaged.moving";
constexpr const char* kDamagedFolder = "damaged";
constexpr const char* kRetiredFolder = "damaged.old";

/// RocksDB starts a new manifest long before it has made this many files. A date or a time is a larger
/// number.
constexpr std::uint64_t kFilesPerManifestMax = 10'000'000;

/// The number in a name that is `before`, digits, and `after`.
std::optional<std::uint64_t> number_in(std::string_view name, std::string_view before,
                                       std::string_view after) {
  if (!name.starts_with(before)) return std::nullopt;
  std::uint64_t number = 0;
  const auto [rest, error] = std::from_chars(name.begin() + before.size(), name.end(), number);
  if (error != std::errc() || std::string_view(rest, name.end()) != after) return std::nullopt;
  return number;
}

/// Of a name that RocksDB takes for one of its logs or tables.
std::optional<std::uint64_t> data_file_number(std::string_view name) {
  for (const char* ending : {".log", ".sst", ".ldb", ".blob", ".dbtmp"}) {
    if (const auto number = number_in(name, "", ending)) return number;
  }
  return std::nullopt;
}

/// Whatever else a user keeps in the data folder stays where it is. So does the lock.
bool is_database_file(std::string_view name) {
  return name == "CURRENT" || name == "IDENTITY" || name == "DURABLE" || data_file_number(name) ||
         number_in(name, "MANIFEST-", "") || number_in(name, "OPTIONS-", "") ||
         number_in(name, "OPTIONS-", ".dbtmp");
}

Status moved(const rocksdb::Status& status) {
  return status.ok() ? Status() : rocks_error(status, "moving damaged files aside");
}

}  // namespace

Result<bool> DamagedFiles::has(const std::string& folder) {
  const rocksdb::Status status = env_.FileExists(path(folder));
  if (!status.ok() && !status.IsNotFound()) return rocks_error(status, "looking for damaged files");
  return status.ok();
}

Result<bool> DamagedFiles::exist() {
  return has(kDamagedFolder);
}

Status DamagedFiles::refuse_foreign_files() {
  std::vector<std::string> names;
  // If the path is no folder, the opening says so.
  if (const rocksdb::Status listed = env_.GetChildren(directory_, &names);
      !listed.ok() && !listed.IsNotFound())
    return rocks_error(listed, "listing " + directory_);
  std::uint64_t known = 0;
  for (const std::string& name : names)
    known = std::max(
        {known, number_in(name, "MANIFEST-", "").value_or(0), number_in(name, "OPTIONS-", "").value_or(0)});
  for (const std::string& name : names) {
    const auto number = data_file_number(name);
    if (!number ||
        (name.starts_with(fmt::format("{:06}.", *number)) && *number <= known + kFilesPerManifestMax))
      continue;
    return invalid_argument(fmt::format(
        "{} is not a file of this node, but RocksDB would take it for one. Move it out of the data folder",
        path(name)));
  }
  return {};
}

Status DamagedFiles::condemn() {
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
    if (!is_database_file(name)) continue;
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
  return rename(kMovingFolder, kDamagedFolder);
}

Status DamagedFiles::retire() {
  const Result<bool> has_copy = exist();
  const Result<bool> has_older = has(kRetiredFolder);
  if (!has_copy.ok()) return has_copy.error();
  if (!has_older.ok()) return has_older.error();
  if (!*has_copy) return {};
  if (Status removed = *has_older ? remove(kRetiredFolder) : Status(); !removed.ok()) return removed;
  spdlog::info("the damaged files are no longer needed. You may delete {}", path(kRetiredFolder));
  return rename(kDamagedFolder, kRetiredFolder);
}

Status DamagedFiles::remove(const std::string& folder) {
  std::vector<std::string> names;
  if (Status listed = moved(env_.GetChildren(path(folder), &names)); !listed.ok()) return listed;
  for (const std::string& name : names) {
    if (Status removed = moved(env_.DeleteFile(path(folder) + "/" + name)); !removed.ok()) return removed;
  }
  if (Status removed = moved(env_.DeleteDir(path(folder))); !removed.ok()) return removed;
  return sync_directory(env_, directory_);
}

Status DamagedFiles::rename(const std::string& from, const std::string& to) {
  if (Status renamed = moved(env_.RenameFile(path(from), path(to))); !renamed.ok()) return renamed;
  return sync_directory(env_, directory_);
}

}  // namespace ordeal::host
