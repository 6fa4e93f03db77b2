#include "node/host/own_files.h"

#include "node/host/rocks_contents.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

namespace ordeal::host {
namespace {

constexpr const char* kMarksFolder = "ordeal-files";
/// With it, a pattern such as *.log matches no mark.
constexpr std::string_view kMarkEnding = ".own";

std::string folder_above(const std::string& path) {
  return std::filesystem::path(path).parent_path();
}

std::string marks_in(const std::string& folder) {
  return folder + "/" + kMarksFolder;
}

std::string mark_of(const std::string& path) {
  return fmt::format("{}/{}{}", marks_in(folder_above(path)), std::filesystem::path(path).filename().string(),
                     kMarkEnding);
}

rocksdb::IOStatus as_io(rocksdb::Status status) {
  return rocksdb::status_to_io_status(std::move(status));
}

}  // namespace

OwnFiles::OwnFiles(const std::shared_ptr<FileSystem>& target)
    : FileSystemWrapper(target), all_(rocksdb::NewCompositeEnv(target)) {}

// --- Marks ------------------------------------------------------------------------------------------------

rocksdb::Status OwnFiles::list(const std::string& folder, Listing& listing) {
  std::vector<std::string> names;
  if (rocksdb::Status listed = all_->GetChildren(folder, &names); !listed.ok()) return listed;
  listing.has_marks_folder = std::erase(names, kMarksFolder) > 0;
  std::vector<std::string> marks;
  if (listing.has_marks_folder) {
    if (rocksdb::Status listed = all_->GetChildren(marks_in(folder), &marks); !listed.ok()) return listed;
  }
  std::set<std::string> own;
  for (const std::string& name : marks) {
    if (name.ends_with(kMarkEnding)) own.insert(name.substr(0, name.size() - kMarkEnding.size()));
  }
  for (const std::string& name : names)
    (own.erase(name) > 0 ? listing.marked : listing.unmarked).push_back(name);
  listing.missing.assign(own.begin(), own.end());
  return {};
}

rocksdb::Status OwnFiles::sync(const std::string& folder) {
  std::unique_ptr<rocksdb::Directory> handle;
  const rocksdb::Status opened = all_->NewDirectory(folder, &handle);
  return opened.ok() ? handle->Fsync() : opened;
}

rocksdb::Status OwnFiles::mark(const std::string& path) {
  const std::string folder = folder_above(path);
  rocksdb::Status status = all_->FileExists(marks_in(folder));
  if (status.IsNotFound()) {
    status = all_->CreateDirIfMissing(marks_in(folder));
    if (status.ok()) status = sync(folder);
  }
  std::unique_ptr<rocksdb::WritableFile> file;
  if (status.ok()) status = all_->NewWritableFile(mark_of(path), &file, {});
  if (status.ok()) status = file->Close();
  return status.ok() ? sync(marks_in(folder)) : status;
}

void OwnFiles::unmark(const std::string& path) {
  static_cast<void>(all_->DeleteFile(mark_of(path)));  // Ignored: the next start drops the mark.
}

rocksdb::Status OwnFiles::claim(const std::string& path) {
  rocksdb::Status status = all_->FileExists(mark_of(path));
  if (status.IsNotFound()) status = keep_under_another_name(path);
  // Also if the mark exists, because an earlier start may have been killed before it synced it.
  return status.ok() ? mark(path) : status;
}

rocksdb::Status OwnFiles::keep_under_another_name(const std::string& path) {
  rocksdb::Status found = all_->FileExists(path);
  if (found.IsNotFound()) return {};
  std::string other;
  for (int number = 1; found.ok(); ++number) {
    other = fmt::format("{}.kept-{}", path, number);
    found = all_->FileExists(other);
  }
  if (!found.IsNotFound()) return found;
  if (rocksdb::Status renamed = all_->RenameFile(path, other); !renamed.ok()) return renamed;
  spdlog::warn("{} is not a file of this node, which needs that name. It is now called {}", path, other);
  return sync(folder_above(path));
}

rocksdb::Status OwnFiles::drop_unused_marks(const std::string& folder) {
  const std::lock_guard lock(mutex_);
  Listing listing;
  const rocksdb::Status listed = list(folder, listing);
  for (const std::string& name : listing.missing) unmark(fmt::format("{}/{}", folder, name));
  return listed;
}

// --- Files without a mark ---------------------------------------------------------------------------------

/// An earlier release wrote no marks, and a copy of the folder may lack them.
rocksdb::Status OwnFiles::recognize(const std::string& folder, const Listing& listing,
                                    std::vector<std::string>& names) {
  RocksContents contents(*all_, folder);
  const std::string manifest = contents.current_manifest();
  const bool is_manifest_unmarked = std::ranges::contains(listing.unmarked, manifest);
  // Nothing in a log file says which database wrote it. Its format counts only where marks cannot.
  const bool trusts_formats = is_manifest_unmarked || !listing.has_marks_folder;
  for (const std::string& name : listing.unmarked) {
    if (name != manifest && (contents.is_own_table(name) || (trusts_formats && contents.has_format(name))))
      names.push_back(name);
  }
  const bool has_database = !manifest.empty() || !names.empty() || !listing.marked.empty();
  for (const std::string& name : listing.unmarked) {
    if (has_database && has_fixed_name(name)) names.push_back(name);
  }
  // It comes last, so that the next start completes an adoption that a crash has interrupted.
  if (is_manifest_unmarked) names.push_back(manifest);
  return contents.status();
}

rocksdb::Status OwnFiles::adopt(const std::string& folder) {
  Listing listing;
  std::vector<std::string> names;
  rocksdb::Status status = list(folder, listing);
  if (status.ok()) status = recognize(folder, listing, names);
  for (const std::string& name : names) {
    if (status.ok()) status = mark(fmt::format("{}/{}", folder, name));
  }
  // These are opened by name, so it is not enough to leave them out of the listing.
  for (const std::string& name : listing.unmarked) {
    if (status.ok() && has_fixed_name(name) && !std::ranges::contains(names, name))
      status = keep_under_another_name(fmt::format("{}/{}", folder, name));
  }
  return status;
}

rocksdb::Status OwnFiles::adopt_in_memory(const std::string& folder) {
  Listing listing;
  const rocksdb::Status listed = list(folder, listing);
  return listed.ok() ? recognize(folder, listing, adopted_in_memory_) : listed;
}

// --- What RocksDB calls -----------------------------------------------------------------------------------

rocksdb::IOStatus OwnFiles::LockFile(const std::string& path, const rocksdb::IOOptions& options,
                                     rocksdb::FileLock** lock, rocksdb::IODebugContext* debug) {
  if (rocksdb::IOStatus locked = target()->LockFile(path, options, lock, debug); !locked.ok()) return locked;
  const rocksdb::Status adopted = adopt(folder_above(path));
  // Ignored: the first error says more.
  if (!adopted.ok()) static_cast<void>(target()->UnlockFile(std::exchange(*lock, nullptr), options, debug));
  return as_io(adopted);
}

rocksdb::IOStatus OwnFiles::GetChildren(const std::string& folder, const rocksdb::IOOptions& /*options*/,
                                        std::vector<std::string>* names, rocksdb::IODebugContext* /*debug*/) {
  Listing listing;
  const rocksdb::Status listed = list(folder, listing);
  *names = std::move(listing.marked);
  names->append_range(adopted_in_memory_);
  return as_io(listed);
}

rocksdb::IOStatus OwnFiles::NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                            std::unique_ptr<rocksdb::FSWritableFile>* file,
                                            rocksdb::IODebugContext* debug) {
  const std::lock_guard lock(mutex_);
  const rocksdb::Status claimed = claim(path);
  return claimed.ok() ? target()->NewWritableFile(path, options, file, debug) : as_io(claimed);
}

rocksdb::IOStatus OwnFiles::RenameFile(const std::string& from, const std::string& to,
                                       const rocksdb::IOOptions& options, rocksdb::IODebugContext* debug) {
  const std::lock_guard lock(mutex_);
  rocksdb::Status status = claim(to);
  if (status.ok()) status = target()->RenameFile(from, to, options, debug);
  // A power loss must not bring the old name back without its mark. Nobody misses a temporary file.
  if (status.ok() && folder_above(to) != folder_above(from)) status = sync(folder_above(to));
  if (status.ok() && !from.ends_with(".dbtmp")) status = sync(folder_above(from));
  if (status.ok()) unmark(from);
  return as_io(status);
}

rocksdb::IOStatus OwnFiles::DeleteFile(const std::string& path, const rocksdb::IOOptions& options,
                                       rocksdb::IODebugContext* debug) {
  rocksdb::Status status = all_->FileExists(mark_of(path));
  if (status.IsNotFound()) return rocksdb::IOStatus::OK();
  if (status.ok()) status = target()->DeleteFile(path, options, debug);
  if (status.ok()) unmark(path);
  return as_io(status);
}

rocksdb::IOStatus OwnFiles::DeleteDir(const std::string& folder, const rocksdb::IOOptions& /*options*/,
                                      rocksdb::IODebugContext* /*debug*/) {
  Listing listing;
  rocksdb::Status status = list(folder, listing);
  for (const std::string& name : listing.missing) unmark(fmt::format("{}/{}", folder, name));
  // A user's file among the marks keeps that folder, and so this one.
  const bool has_marks = listing.has_marks_folder && !all_->DeleteDir(marks_in(folder)).ok();
  if (status.ok() && !has_marks && listing.unmarked.empty()) status = all_->DeleteDir(folder);
  if (status.ok()) status = sync(folder_above(folder));
  // The mark must be gone for good, because it would take the user's folder for a damaged copy.
  if (status.ok()) status = all_->DeleteFile(mark_of(folder));
  return as_io(status.ok() ? sync(marks_in(folder_above(folder))) : status);
}

}  // namespace ordeal::host
