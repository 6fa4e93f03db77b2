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

/// In a node's folder: the paths at which it sees what the machine has.
constexpr const char* kSharedPaths = "shared-paths.txt";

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

/// Shows the files below /run that `text` names, such as a secret. A folder there is mostly for sockets.
void share_named_files(const fs::path& node, const std::string& text, std::vector<os::BindMount>& mounts) {
  std::error_code ignored;  // Ignored: the node then lacks the file.
  for (std::size_t at = text.find("/run/"); at != std::string::npos; at = text.find("/run/", at + 1)) {
    const fs::path file =
        fs::canonical(text.substr(at, text.find_first_of(" \t\r\n\"',;)]}", at) - at), ignored);
    const fs::path own = in_private_folder(node, file);
    if (file.extension() == ".pid" || file.extension() == ".lock") continue;
    if (!file.string().starts_with("/run/") || !fs::is_regular_file(file, ignored) ||
        fs::exists(own, ignored))
      continue;
    fs::create_directories(own.parent_path(), ignored);
    imitate(file, own, ignored);
    if (fs::exists(own, ignored)) mounts.push_back({file, own});
  }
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
    if (top == "/run") share_named_files(fs::absolute(node), text, mounts);
    mounts.push_back({own, top});
  }
  std::ofstream shared(node / kSharedPaths);
  for (const os::BindMount& mount : mounts) {
    if (mount.to != "/run" && mount.to != "/tmp") shared << mount.from << '\n';
  }
  return mounts;
}

bool is_private(const fs::path& node, const fs::path& path) {
  const std::string name = path.lexically_normal().string() + "/";
  std::ifstream shared(node / kSharedPaths);
  if (!shared || (!name.starts_with("/run/") && !name.starts_with("/tmp/"))) return false;
  for (std::string entry; std::getline(shared, entry);) {
    if (name.starts_with(entry + "/")) return false;
  }
  return true;
}

fs::path in_private_folder(const fs::path& node, const fs::path& path) {
  return node / path.relative_path();
}

}  // namespace ordeal::env
