#include "controller/store/dead_runs.h"

#include "common/ids.h"
#include "controller/store/run_lock.h"
#include "controller/store/store.h"
#include "os/files.h"

#include <fmt/format.h>

#include <sys/stat.h>

namespace ordeal::report {
namespace fs = std::filesystem;
namespace {

/// Where a run keeps secrets and private files while it lasts (controller/systems/system_under_test.h).
constexpr const char* kWorkOfRun = ".work";

/// Runs of earlier releases have no lock: what was not touched for a while is dead. The folder changes when a
/// file in it is replaced, as live.json is every second.
bool is_old(const fs::path& run, WallTime now) {
  struct stat status {};
  if (::lstat(run.c_str(), &status) != 0) return false;
  const WallTime changed(static_cast<std::int64_t>(status.st_mtim.tv_sec) * 1'000'000'000 +
                         status.st_mtim.tv_nsec);
  return now - changed > seconds(60);
}

/// The run's own, those of its copies, and those of their controls.
std::vector<fs::path> folders_of_run(const fs::path& run) {
  std::vector<fs::path> folders = {run};
  if (const fs::path copies = run / file_names::kCopies; is_plain_directory(copies)) {
    for (const std::string& name : subdirectories(copies)) folders.push_back(copies / name);
  }
  for (const fs::path& folder : std::vector(folders)) {
    if (is_plain_directory(folder / file_names::kControl)) folders.push_back(folder / file_names::kControl);
  }
  return folders;
}

bool is_dead(const Store& store, const std::string& id, WallTime now) {
  const fs::path run = store.root() / id;
  // First: most runs have no data any more, and a folder that only looks like one is no run.
  const auto has_data = [](const fs::path& folder) {
    return is_plain_directory(folder / file_names::kData) || is_plain_directory(folder / kWorkOfRun);
  };
  if (std::ranges::none_of(folders_of_run(run), has_data)) return false;
  const RunLock::Holder holder = RunLock::look(run);
  if (holder == RunLock::Holder::kLives || (holder == RunLock::Holder::kUnknown && !is_old(run, now)))
    return false;
  const Result<RunEntry> entry = store.find(id, now);
  return entry.ok() && entry->info && !entry->verdict;
}

/// On the disk: log files are allocated before they are written.
std::uint64_t bytes_below(const fs::path& folder) {
  std::uint64_t bytes = 0;
  std::error_code error;
  for (auto it = fs::recursive_directory_iterator(folder, error);
       !error && it != fs::recursive_directory_iterator(); it.increment(error)) {
    struct stat status {};
    if (::lstat(it->path().c_str(), &status) == 0)
      bytes += static_cast<std::uint64_t>(status.st_blocks) * 512;
  }
  return bytes;
}

/// Removes what a cluster put there, and the folder when nothing else is in it. 0: nothing was.
std::uint64_t remove_databases(const fs::path& data) {
  std::uint64_t removed = 0;
  std::error_code error;
  for (const fs::path& path : os::list_folder(data)) {
    const std::string name = path.filename();
    if (name != "token" && (parse_node_name(name) == kNoNode || !is_plain_directory(path))) continue;
    const std::uint64_t bytes = bytes_below(path);
    fs::remove_all(path, error);
    if (!error) removed += bytes;
  }
  fs::remove(data, error);  // Ignored: not empty when somebody keeps other things there.
  return removed;
}

std::uint64_t remove_leftovers(const fs::path& run) {
  const fs::path work = run / kWorkOfRun;
  const std::uint64_t bytes =
      remove_databases(run / file_names::kData) + (is_plain_directory(work) ? bytes_below(work) : 0);
  std::error_code ignored;  // Ignored: the next run tries again.
  fs::remove_all(work, ignored);
  return bytes;
}

}  // namespace

std::vector<SweptRun> sweep_dead_runs(const fs::path& store, WallTime now) {
  std::vector<SweptRun> swept;
  for (const std::string& name : subdirectories(store)) {
    for (const std::string& time : subdirectories(store / name)) {
      const std::string id = fmt::format("{}/{}", name, time);
      if (!is_dead(Store(store), id, now)) continue;
      std::uint64_t bytes = 0;
      for (const fs::path& folder : folders_of_run(store / id)) bytes += remove_leftovers(folder);
      if (bytes > 0) swept.push_back({id, bytes});
    }
  }
  return swept;
}

std::string to_text(const std::vector<SweptRun>& swept) {
  constexpr std::size_t kNamed = 3;
  std::uint64_t bytes = 0;
  std::string names;
  for (std::size_t i = 0; i < swept.size(); ++i) {
    bytes += swept[i].bytes;
    if (i < kNamed) names += (i == 0 ? "" : ", ") + swept[i].id;
  }
  if (swept.size() > kNamed) names += fmt::format(" and {} more", swept.size() - kNamed);
  return fmt::format("removed {} MB of node databases left by {}: {}", (bytes + 999'999) / 1'000'000,
                     swept.size() == 1 ? "a killed run" : fmt::format("{} killed runs", swept.size()), names);
}

}  // namespace ordeal::report
