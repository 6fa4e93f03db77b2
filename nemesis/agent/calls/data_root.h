#pragma once
// The node's data folder, as the only place in which the listener opens files. No path leads out of it, by a
// link or by a mount.

#include "os/fd.h"

#include <sys/stat.h>

#include <compare>
#include <optional>
#include <string>

namespace ordeal::agent {

/// An inode, under whichever names.
struct FileId {
  dev_t device = 0;
  ino_t inode = 0;

  [[nodiscard]] static FileId of(const struct stat& status) { return {status.st_dev, status.st_ino}; }
  friend auto operator<=>(const FileId&, const FileId&) = default;
};

/// All zero if the descriptor is closed.
[[nodiscard]] struct stat status_of(const os::Fd& file);
/// A path under which this process can open or link the file again, also one that has no name.
[[nodiscard]] std::string own_path(const os::Fd& file);
/// What a symbolic link says. Empty: it is none.
[[nodiscard]] std::string link_target(int folder, const std::string& path);
/// openat2(2) with these RESOLVE flags.
[[nodiscard]] os::Fd open_resolved(const os::Fd& folder, const std::string& path, int flags,
                                   unsigned resolve);

class DataRoot {
 public:
  /// `path` is canonical. The folder is not kept open, because a power loss may unmount it.
  explicit DataRoot(std::string path) : path_(std::move(path)) {}

  [[nodiscard]] const std::string& path() const { return path_; }
  /// The rest of a canonical path, "." for the folder itself, and empty for a path outside of it.
  [[nodiscard]] std::string below(std::string_view path) const;
  /// Closed if there is no such file. A symbolic link at the end is not followed.
  [[nodiscard]] os::Fd open(const std::string& below, int flags) const;

 private:
  std::string path_;
};

}  // namespace ordeal::agent
