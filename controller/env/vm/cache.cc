#include "controller/env/vm/cache.h"

#include "os/files.h"
#include "os/process.h"
#include "os/sha256.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

namespace ordeal::env::vm {
namespace {

namespace fs = std::filesystem;

std::optional<CacheEntry> lock_entry(const fs::path& folder, int how) {
  auto lock = std::make_shared<os::Fd>(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  std::error_code ignored;  // Ignored: it was then removed while we waited.
  if (!lock->open() || ::flock(lock->get(), how) != 0 || !fs::exists(folder, ignored)) return std::nullopt;
  return CacheEntry{folder, std::move(lock)};
}

/// Also the drafts of runs that were killed. Requires: the cache's own lock, under which drafts get theirs.
void evict(CacheKind kind) {
  std::error_code ignored;  // Ignored: a later run tries again.
  std::vector<fs::path> entries = os::list_folder(cache_folder());
  std::ranges::sort(entries, std::greater(),
                    [&](const fs::path& path) { return fs::last_write_time(path, ignored); });
  std::size_t kept = 0;
  for (const fs::path& entry : entries) {
    const std::string name = entry.filename();
    if (!name.starts_with("draft-") && (!name.starts_with(kind.name) || ++kept < kind.entries_max)) continue;
    if (const auto unused = lock_entry(entry, LOCK_EX | LOCK_NB)) {
      // Renamed first, so that no part of an entry can be found.
      const fs::path draft = cache_folder() / ("draft-" + name);
      fs::rename(entry, draft, ignored);
      fs::remove_all(draft, ignored);
    }
  }
}

Result<CacheEntry> make_draft(CacheKind kind) {
  const bool is_there = os::make_folder(cache_folder()).ok() && ::chmod(cache_folder().c_str(), 0700) == 0;
  const auto whole = is_there ? lock_entry(cache_folder(), LOCK_EX) : std::nullopt;
  if (whole) evict(kind);
  std::string path = cache_folder() / "draft-XXXXXX";
  if (auto draft = whole && ::mkdtemp(path.data()) != nullptr ? lock_entry(path, LOCK_SH) : std::nullopt)
    return *draft;
  return Error{ErrorCode::kUnsupported,
               fmt::format("cannot write in {}. Set XDG_CACHE_HOME to a folder of yours with 2 GiB of room",
                           cache_folder().string())};
}

}  // namespace

fs::path cache_folder() {
  const fs::path given = os::variable("XDG_CACHE_HOME");
  return (given.is_absolute() ? given : "/" / fs::path(os::variable("HOME")) / ".cache") / "ordeal" / "vm";
}

std::string short_hash(std::string_view bytes) {
  return os::sha256_digest(bytes).substr(std::string_view("sha256:").size(), 16);
}

Result<std::string> hash_file(const fs::path& file) {
  const os::Fd opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  std::string piece(std::size_t{1} << 20U, '\0');
  std::string hashes;
  ssize_t got = 0;
  while ((got = opened.open() ? ::read(opened.get(), piece.data(), piece.size()) : -1) > 0)
    hashes += os::sha256({piece.data(), static_cast<std::size_t>(got)});
  return got == 0 ? Result<std::string>(short_hash(hashes)) : os::path_error("read", file, errno);
}

std::optional<CacheEntry> find_entry(CacheKind kind, const std::string& key) {
  if (key.find('/') != std::string::npos) return std::nullopt;
  std::optional<CacheEntry> entry =
      lock_entry(cache_folder() / fmt::format("{}-{}", kind.name, key), LOCK_SH);
  if (entry) ::futimens(entry->lock->get(), nullptr);
  return entry;
}

Result<CacheEntry> find_or_make_entry(CacheKind kind, const std::string& key,
                                      const std::function<Status(const fs::path&)>& fill) {
  if (std::optional<CacheEntry> entry = find_entry(kind, key)) return *entry;
  const Result<CacheEntry> draft = make_draft(kind);
  if (!draft.ok()) return draft.error();
  const Status filled = fill(draft->folder);
  const fs::path folder = cache_folder() / fmt::format("{}-{}", kind.name, key);
  std::error_code ignored;  // Ignored: another run has made the same entry meanwhile.
  if (filled.ok()) {
    // Or a crash of the machine could leave an entry with holes in it.
    for (const fs::path& file : os::list_folder(draft->folder)) static_cast<void>(os::sync_file(file).ok());
    fs::rename(draft->folder, folder, ignored);
  }
  fs::remove_all(draft->folder, ignored);
  if (!filled.ok()) return filled.error();
  const std::optional<CacheEntry> entry = find_entry(kind, key);
  return entry ? Result<CacheEntry>(*entry) : os::path_error("write", folder, errno);
}

Result<std::string> run_tool(const std::vector<std::string>& command) {
  const Result<os::CommandOutput> output = os::run_command(command);
  if (output.ok() && output->exit_code == 0) return output->text;
  return Error{ErrorCode::kUnsupported,
               fmt::format("{} failed: {}\nRun `ordeal doctor`, and see whether {} has room", command.front(),
                           output.ok() ? output->text : output.error().message, cache_folder().string())};
}

}  // namespace ordeal::env::vm
