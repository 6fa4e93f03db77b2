#include "nemesis/agent/calls/unsynced_names.h"

#include "common/check.h"
#include "os/files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/sendfile.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>

namespace ordeal::agent {
namespace {

/// Each may keep a descriptor open. Beyond this, all names count as synced, as after the kernel's writeback.
constexpr std::size_t kEntriesMax = 8192;
constexpr const char* kBinName = ".ordeal-power-loss";

os::Fd open_entry(const os::Fd& folder, const std::string& name) {
  return os::Fd(openat(folder.get(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
}

bool link_again(const os::Fd& file, const os::Fd& folder, const std::string& name) {
  return linkat(AT_FDCWD, own_path(file).c_str(), folder.get(), name.c_str(), AT_SYMLINK_FOLLOW) == 0;
}

bool copy_content(const os::Fd& old, const os::Fd& folder, const std::string& name) {
  const os::Fd from(open(own_path(old).c_str(), O_RDONLY | O_CLOEXEC));
  const os::Fd to(openat(folder.get(), name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!from.open() || !to.open()) return false;
  ssize_t copied = 0;
  while ((copied = sendfile(to.get(), from.get(), nullptr, INT32_MAX)) > 0) {
  }
  // A later loss must not take its dirty pages for writes that the listener has missed.
  return copied == 0 && fdatasync(to.get()) == 0;
}

/// Linux cannot give a name to a file that has lost its last one.
bool make_again(const os::Fd& old, const os::Fd& folder, const std::string& name) {
  const struct stat was = status_of(old);
  const char* const entry = name.c_str();
  const bool made = S_ISDIR(was.st_mode) ? mkdirat(folder.get(), entry, 0700) == 0
                    : S_ISLNK(was.st_mode)
                        ? symlinkat(link_target(old.get(), "").c_str(), folder.get(), entry) == 0
                    : S_ISREG(was.st_mode) ? copy_content(old, folder, name)
                                           : mknodat(folder.get(), entry, was.st_mode, 0) == 0;
  const std::array times = {was.st_atim, was.st_mtim};
  // The owner comes last, because the agent may not change another user's file.
  return made && (S_ISLNK(was.st_mode) || fchmodat(folder.get(), entry, was.st_mode & ALLPERMS, 0) == 0) &&
         utimensat(folder.get(), entry, times.data(), AT_SYMLINK_NOFOLLOW) == 0 &&
         fchownat(folder.get(), entry, was.st_uid, was.st_gid, AT_SYMLINK_NOFOLLOW) == 0;
}

}  // namespace

std::optional<FileId> UnsyncedNames::remember(const std::string& path) {
  const std::filesystem::path whole = path;
  const std::string parent = whole.has_parent_path() ? whole.parent_path() : ".";
  os::Fd handle = data_.open(parent, O_PATH | O_DIRECTORY);
  if (path.empty() || path == "." || !handle.open()) return std::nullopt;
  os::Fd entry = open_entry(handle, whole.filename());
  if (!entry.open() && errno != ENOENT) return std::nullopt;
  const FileId id = FileId::of(status_of(handle));
  const FileId file = FileId::of(status_of(entry));
  Folder& folder = folders_.try_emplace(id, Folder{std::move(handle), parent}).first->second;
  if (folder.entries.try_emplace(whole.filename(), std::move(entry)).second) held_.insert(file);
  folder.groups.try_emplace(whole.filename(), ++last_group_);
  return id;
}

void UnsyncedNames::before_change(const std::vector<std::string>& paths) {
  std::size_t entries = 0;
  for (const auto& [id, folder] : folders_) entries += folder.entries.size();
  if (entries >= kEntriesMax) sync_all();
  std::vector<FileId> changed;
  for (const std::string& path : paths) {
    const std::optional<FileId> folder = remember(path);
    // Undoing one half of a rename would lose the file.
    if (!folder) return sync_all();
    changed.push_back(*folder);
  }
  const auto group_of = [&](FileId folder, const std::filesystem::path& path) {
    return folders_.at(folder).groups.at(path.filename());
  };
  merge(group_of(changed.front(), paths.front()), group_of(changed.back(), paths.back()));
  if (changed.front() == changed.back()) return;
  merge(group_of(changed.front(), paths.front()), kTreeGroup);
  ties_.insert({{changed.front(), changed.back()}, {changed.back(), changed.front()}});
}

void UnsyncedNames::merge(Group one, Group other) {
  if (one == other) return;
  for (auto& [id, folder] : folders_) {
    for (auto& [name, group] : folder.groups) {
      if (group == std::max(one, other)) group = std::min(one, other);
    }
  }
}

void UnsyncedNames::choose_survivors(Rng& rng) {
  std::set<Group> changed;
  std::set<Group> of_tree;
  for (const auto& [id, folder] : folders_) {
    ORDEAL_CHECK(folder.groups.size() == folder.entries.size());
    for (const auto& [name, old] : folder.entries) {
      const struct stat was = status_of(old);
      const struct stat now = status_of(open_entry(folder.handle, name));
      if (FileId::of(was) == FileId::of(now)) continue;
      (S_ISDIR(was.st_mode) || S_ISDIR(now.st_mode) ? of_tree : changed).insert(folder.groups.at(name));
    }
  }
  for (const Group group : of_tree) {
    changed.erase(group);
    changed.insert(kTreeGroup);
  }
  // A sync that is missing altogether shows best if everything is undone.
  if (changed.empty() || rng.chance(1, 3)) return;
  std::set<Group> kept = changed;
  while (kept == changed) std::erase_if(kept, [&](Group) { return rng.chance(1, 2); });
  if (kept.contains(kTreeGroup)) kept.merge(of_tree);
  for (auto& [id, folder] : folders_) {
    for (const auto& [name, group] : folder.groups) {
      if (kept.contains(group)) folder.entries.erase(name);
    }
  }
}

void UnsyncedNames::sync(FileId folder) {
  folders_.erase(folder);
  for (auto tie = ties_.lower_bound({folder, {}}); tie != ties_.end() && tie->first == folder;
       tie = ties_.lower_bound({folder, {}})) {
    const FileId other = tie->second;
    ties_.erase(tie);
    ties_.erase({other, folder});
    sync(other);
  }
  if (folders_.empty()) held_.clear();
}

void UnsyncedNames::sync_all() {
  folders_.clear();
  ties_.clear();
  held_.clear();
  copies_.clear();
}

std::vector<std::int64_t> UnsyncedNames::change_times() const {
  std::vector<std::int64_t> times;
  for (const auto& [id, folder] : folders_) {
    const timespec time = status_of(folder.handle).st_ctim;
    times.insert(times.end(), {time.tv_sec, time.tv_nsec});
  }
  return times;
}

void UnsyncedNames::forget_lost_folders() {
  for (bool has_forgotten = true; has_forgotten;) {
    std::set<FileId> named;
    for (const auto& [id, folder] : folders_) {
      for (const auto& [name, old] : folder.entries) named.insert(FileId::of(status_of(old)));
    }
    has_forgotten = std::erase_if(folders_, [&](const auto& folder) {
                      return status_of(folder.second.handle).st_nlink == 0 && !named.contains(folder.first);
                    }) > 0;
  }
}

Status UnsyncedNames::clear_names(const os::Fd& bin, std::vector<std::string>& lines) {
  for (auto& [id, folder] : folders_) {
    for (auto entry = folder.entries.begin(); entry != folder.entries.end();) {
      const auto& [name, old] = *entry;
      const os::Fd now = open_entry(folder.handle, name);
      if (FileId::of(status_of(now)) == FileId::of(status_of(old))) {
        entry = folder.entries.erase(entry);
        continue;
      }
      const std::string path = (std::filesystem::path(folder.path) / name).lexically_normal();
      if (now.open() &&
          renameat(folder.handle.get(), name.c_str(), bin.get(), std::to_string(lines.size()).c_str()) != 0)
        return os::path_error("remove", path, errno);
      lines.push_back(path + (!old.open()  ? " lost its name"
                              : now.open() ? " is the older file again"
                                           : " is back"));
      ++entry;
    }
  }
  return {};
}

Status UnsyncedNames::bring_back(const os::Fd& old, const os::Fd& folder, const std::string& name) {
  const struct stat was = status_of(old);
  const auto copy = copies_.find(FileId::of(was));
  bool done = false;
  if (copy != copies_.end()) {
    done = link_again(copy->second, folder, name);
  } else if (was.st_nlink > 0 && S_ISDIR(was.st_mode)) {
    const std::string place = data_.below(link_target(AT_FDCWD, own_path(old)));
    done = renameat(data_.open(".", O_PATH).get(), place.c_str(), folder.get(), name.c_str()) == 0;
  } else if (was.st_nlink > 0 && S_ISREG(was.st_mode)) {
    done = link_again(old, folder, name);
  } else if (make_again(old, folder, name)) {
    const os::Fd& made = copies_[FileId::of(was)] = open_entry(folder, name);
    if (!S_ISREG(was.st_mode)) return bring_back_entries(FileId::of(was), made);
    done = true;
  }
  return done ? Status() : os::path_error("bring back", name, errno);
}

Status UnsyncedNames::bring_back_entries(FileId folder, const os::Fd& into) {
  const auto found = folders_.find(folder);
  if (found == folders_.end()) return {};
  for (const auto& [name, old] : std::exchange(found->second.entries, {})) {
    if (Status back = old.open() ? bring_back(old, into, name) : Status(); !back) return back;
  }
  return {};
}

Result<std::vector<std::string>> UnsyncedNames::lose(Rng rng) {
  std::vector<std::string> lines;
  forget_lost_folders();
  choose_survivors(rng);
  forget_lost_folders();
  if (folders_.empty()) return lines;
  // All names are cleared first, because a file may have moved from one of them to another.
  const os::Fd root = data_.open(".", O_PATH);
  if (mkdirat(root.get(), kBinName, 0700) != 0) return os::path_error("create", kBinName, errno);
  Status done = clear_names(data_.open(kBinName, O_PATH | O_DIRECTORY), lines);
  for (const auto& [id, folder] : folders_) {
    // A folder that was removed gets its entries when it comes back itself.
    if (done && status_of(folder.handle).st_nlink > 0) done = bring_back_entries(id, folder.handle);
  }
  std::error_code error;
  std::filesystem::remove_all(own_path(root) + "/" + kBinName, error);
  if (done && error) done = os::path_error("remove", kBinName, error.value());
  if (!done) return done.error();
  return lines;
}

}  // namespace ordeal::agent
