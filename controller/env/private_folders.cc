#include "controller/env/private_folders.h"

#include "os/files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <fstream>

namespace ordeal::env {
namespace {

namespace fs = std::filesystem;

/// Each path as it is written and without symbolic links, with a slash at its end.
std::vector<std::string> spellings(const std::vector<std::string>& paths) {
  std::vector<std::string> all;
  std::error_code ignored;  // Ignored: the path is then empty, and in no entry.
  for (const std::string& path : paths) {
    all.push_back(fs::absolute(path, ignored).lexically_normal().string() + "/");
    all.push_back(fs::weakly_canonical(path, ignored).string() + "/");
  }
  return all;
}

bool names(const std::string& text, const std::string& path) {
  for (std::size_t at = text.find(path); at != std::string::npos; at = text.find(path, at + 1)) {
    const auto next = static_cast<unsigned char>(text[at + path.size()]);
    if (std::isalnum(next) == 0 && next != '.' && next != '-' && next != '_') return true;
  }
  return false;
}

/// An empty folder or file with the owner and the mode of the original, or the same symbolic link.
void imitate(const fs::path& original, const fs::path& copy, std::error_code& error) {
  struct stat status {};
  if (::lstat(original.c_str(), &status) != 0) return;
  if (S_ISLNK(status.st_mode)) return fs::copy_symlink(original, copy, error);
  S_ISDIR(status.st_mode) ? void(fs::create_directory(copy, error)) : void(std::ofstream(copy));
  // Ignored: in a user namespace there is only one user.
  [[maybe_unused]] const int given = ::chown(copy.c_str(), status.st_uid, status.st_gid);
  ::chmod(copy.c_str(), status.st_mode & 07777U);
}

}  // namespace

Result<std::vector<os::BindMount>> make_private_folders(const fs::path& node,
                                                        const std::vector<std::string>& needed,
                                                        const std::string& text) {
  std::vector<os::BindMount> mounts;
  const std::vector<std::string> paths = spellings(needed);
  for (const fs::path top : {"/run", "/tmp"}) {
    std::error_code error;
    if (!fs::is_directory(fs::symlink_status(top, error))) continue;
    const fs::path own = in_private_folder(fs::absolute(node), top);
    imitate(top, own, error);
    for (fs::directory_iterator at(top, error), end; !error && at != end; at.increment(error)) {
      const fs::path& entry = at->path();
      std::error_code gone;  // Ignored: other programs come and go there.
      const fs::file_status status = at->symlink_status(gone);
      const auto is_inside = [&](const std::string& path) { return path.starts_with(entry.string() + "/"); };
      const bool is_shared =
          std::ranges::any_of(paths, is_inside) || (top == "/tmp" && names(text, entry.string()));
      const bool is_layout = top == "/run" && (fs::is_directory(status) || fs::is_symlink(status));
      if (fs::is_other(status) || (!is_shared && !is_layout)) continue;
      imitate(entry, own / entry.filename(), error);
      if (is_shared && !fs::is_symlink(status)) mounts.push_back({entry, own / entry.filename()});
    }
    if (error) return os::path_error("create", own, error.value());
    mounts.push_back({own, top});
  }
  return mounts;
}

fs::path in_private_folder(const fs::path& node, const fs::path& path) {
  return node / path.relative_path();
}

}  // namespace ordeal::env
