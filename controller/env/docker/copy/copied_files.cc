#include "controller/env/docker/copy/copied_files.h"

#include "common/user_text.h"
#include "os/files.h"

#include <fmt/format.h>

#include <sys/stat.h>

#include <cerrno>
#include <climits>
#include <ctime>
#include <functional>

namespace ordeal::env::docker {
namespace {

namespace fs = std::filesystem;

/// A project that mounts its own folder may keep its store there.
bool is_stored_run(const fs::path& folder) {
  std::error_code ignored;  // Ignored: then it is copied.
  return fs::exists(folder / "run.json", ignored) && fs::exists(folder / "plan.executed.yaml", ignored);
}

/// `source` itself comes first. It must not be a link.
Status walk_copy(const fs::path& source, const RealPaths& emptied,
                 const std::function<Status(const fs::path&)>& visit) {
  Status done = visit(source);
  std::error_code error;
  if (!done.ok() || emptied.contains(source) || !fs::is_directory(source, error)) return done;
  for (fs::recursive_directory_iterator at(source, error), end; done.ok() && !error && at != end;
       at.increment(error)) {
    if (std::error_code gone; at->is_directory(gone) && is_stored_run(at->path())) {
      at.disable_recursion_pending();
    } else {
      done = visit(at->path());
      if (emptied.contains(at->path())) at.disable_recursion_pending();
    }
  }
  if (!error) return done;
  return invalid_argument(
      fmt::format("cannot copy {} for a bind mount: {}. Make it readable, or use a volume",
                  terminal_text(source.string(), PATH_MAX), error.message()));
}

}  // namespace

Status check_copy_size(const fs::path& source, const RealPaths& emptied) {
  std::error_code missing;
  const fs::path real = fs::canonical(source, missing);
  if (missing) return {};
  std::uint64_t bytes = 0;
  return walk_copy(real, emptied, [&](const fs::path& path) -> Status {
    if (struct stat facts{}; ::lstat(path.c_str(), &facts) == 0 && S_ISREG(facts.st_mode))
      bytes += static_cast<std::uint64_t>(facts.st_size);
    if (bytes <= kCopiedBytesMax) return {};
    return invalid_argument(
        fmt::format("the bind mount {} holds more than {} MiB, which is the limit for its copy. "
                    "Mount less, use a volume, or list a folder under `leave_out` in system.yaml",
                    terminal_text(source.string(), PATH_MAX), kCopiedBytesMax >> 20U));
  });
}

void CopiedFiles::add(const std::string& path, mode_t type, const Owner& owner, const std::string& content,
                      std::int64_t changed) {
  archive_.add_entry({type, fs::path(path).lexically_normal(), owner.mode, owner.user, owner.group,
                      changed <= 0 ? std::time(nullptr) : changed},
                     content);
}

void CopiedFiles::add_folder(const std::string& path, const Owner& owner) {
  add(path, S_IFDIR, owner, "");
}

void CopiedFiles::add_file(const std::string& path, const std::string& content, const Owner& owner) {
  add(path, S_IFREG, owner, content);
}

Status CopiedFiles::add_one(const fs::path& source, const std::string& path) {
  struct stat facts {};
  if (::lstat(source.c_str(), &facts) != 0)
    return errno == ENOENT ? Status() : os::path_error("copy", source, errno);
  const Owner owner{facts.st_mode & ALLPERMS, facts.st_uid, facts.st_gid};
  std::error_code ignored;  // Ignored: a link that has gone leads nowhere.
  if (S_ISDIR(facts.st_mode)) add(path, S_IFDIR, owner, "", facts.st_mtime);
  if (S_ISLNK(facts.st_mode)) add(path, S_IFLNK, owner, fs::read_symlink(source, ignored), facts.st_mtime);
  if (!S_ISREG(facts.st_mode) && source != "/dev/null") return {};
  const Result<std::string> content =
      S_ISREG(facts.st_mode) ? os::read_file(source, kCopiedBytesMax) : std::string();
  if (!content.ok()) return invalid_argument("cannot copy a bind mount: " + content.error().message);
  add(path, S_IFREG, owner, *content, facts.st_mtime);
  return {};
}

Status CopiedFiles::add_copy(const fs::path& source, const std::string& path, const RealPaths& emptied) {
  std::error_code missing;
  const fs::path real = fs::canonical(source, missing);
  if (missing) return {};
  if (Status small = check_copy_size(real, emptied); !small.ok()) return small;
  return walk_copy(real, emptied, [&](const fs::path& each) {
    return add_one(each, each == real ? path : (path / each.lexically_relative(real)).string());
  });
}

Status CopiedFiles::send(const Engine& engine, const std::string& container) {
  if (archive_.empty()) return {};
  const auto sent = engine.ask("PUT", "/containers/" + container + "/archive?path=/",
                               std::move(archive_).finish(), seconds(300));
  return sent.ok() ? Status() : Status(sent.error());
}

}  // namespace ordeal::env::docker
