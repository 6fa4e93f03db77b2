#include "node/supervisor/stored_files.h"

#include <mntent.h>
#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <fstream>
#include <functional>
#include <initializer_list>
#include <set>
#include <string_view>
#include <utility>

namespace ordeal::supervisor {
namespace {

namespace fs = std::filesystem;
using Words = std::initializer_list<std::string_view>;

constexpr int kSqliteDepthMax = 6;
constexpr std::size_t kTextProbeBytes = 4096;
constexpr std::size_t kTextBytesMax = std::size_t{1} << 20U;

bool is_one_of(const std::string& word, Words words) {
  return std::ranges::contains(words, word);
}

bool is_within(const fs::path& path, Words folders) {
  return std::ranges::any_of(folders, [&](std::string_view folder) {
    return (path.string() + "/").starts_with(std::string(folder) + "/");
  });
}

std::string in_lower_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

void print_fields(std::ostream& out, const std::vector<std::string>& fields) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  for (const std::string& field : fields) {
    for (const char c : field) {
      const auto byte = static_cast<unsigned char>(c);
      out << kDigits[byte >> 4U] << kDigits[byte & 15U];
    }
    out << (&field == &fields.back() ? '\n' : '\t');
  }
}

/// Returns fewer bytes if the file is shorter, and none if it is gone.
std::string start_of_file(const fs::path& file, std::size_t bytes) {
  std::ifstream stream(file, std::ios::binary);
  std::string text(bytes, '\0');
  stream.read(text.data(), static_cast<std::streamsize>(bytes));
  text.resize(static_cast<std::size_t>(stream.gcount()));
  return text;
}

/// Returns none for a folder that is gone or closed to this user.
std::vector<fs::directory_entry> entries_of_folder(const fs::path& folder) {
  std::vector<fs::directory_entry> entries;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    entries.push_back(*at);
  return entries;
}

/// Visits the files and folders below the root, and enters a folder if `visit` returns true. It follows no
/// link, and stays out of other mounts.
void walk_mount(const fs::path& root, const std::vector<Mount>& mounts,
                const std::function<bool(const fs::path& path, bool is_folder, int depth)>& visit) {
  for (std::vector<std::pair<fs::path, int>> open = {{root, 1}}; !open.empty();) {
    const auto [folder, depth] = std::move(open.back());
    open.pop_back();
    for (const fs::directory_entry& entry : entries_of_folder(folder)) {
      std::error_code ignored;  // Ignored: a file that has just gone is of no kind.
      if (entry.is_symlink(ignored) || std::ranges::contains(mounts, entry.path(), &Mount::folder)) continue;
      if (entry.is_regular_file(ignored)) visit(entry.path(), false, depth);
      if (entry.is_directory(ignored) && visit(entry.path(), true, depth))
        open.emplace_back(entry.path(), depth + 1);
    }
  }
}

bool is_of_kernel(const fs::path& path) {
  return is_within(path, {"/proc", "/sys", "/dev"});
}

bool holds_libraries(const fs::path& path) {
  return is_one_of(path.filename(), {"node_modules", "site-packages"}) ||
         is_within(path, {"/usr/lib", "/usr/share", "/usr/include", "/var/lib/rpm", "/etc/pki"});
}

/// A correct application may lose such files, or has not written them.
bool is_disposable(const fs::path& path) {
  const std::string name = in_lower_case(path.filename());
  return name.contains("cache") || name.ends_with(".log") ||
         is_one_of(name, {"tmp", "temp", "log", "logs", "sessions", ".git", "vendor", "node_modules",
                          "site-packages"});
}

std::set<fs::path> open_files() {
  std::set<fs::path> files;
  for (const fs::directory_entry& process : entries_of_folder("/proc")) {
    for (const fs::directory_entry& descriptor : entries_of_folder(process.path() / "fd")) {
      std::error_code ignored;  // Ignored: it has been closed.
      if (const fs::path file = fs::read_symlink(descriptor, ignored); file.is_absolute()) files.insert(file);
    }
  }
  return files;
}

/// Returns up to two different marks, which is enough to tell whether the text has only one.
std::set<std::string> some_marks_in(std::string text, const std::string& example) {
  constexpr const char* kDigits = "0123456789";
  const std::string prefix = example.substr(0, example.find_first_of(kDigits));
  text = in_lower_case(std::move(text));
  std::set<std::string> marks;
  for (std::size_t at = 0; marks.size() < 2 && (at = text.find(prefix, at)) != std::string::npos; ++at) {
    const std::string word = text.substr(at, example.size());
    if (word.size() == example.size() && word.find_first_not_of(kDigits, prefix.size()) == std::string::npos)
      marks.insert(word);
  }
  return marks;
}

/// Returns nothing of a binary file, because a database may keep a single write in one for a while.
std::string text_of_file(const fs::path& file) {
  std::string start = start_of_file(file, kTextProbeBytes);
  if (start.contains('\0')) return {};
  return start.size() < kTextProbeBytes ? start : start_of_file(file, kTextBytesMax);
}

}  // namespace

std::vector<Mount> container_mounts() {
  std::vector<Mount> mounts;
  FILE* table = setmntent("/proc/mounts", "r");
  if (table == nullptr) return mounts;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): there is one thread
  while (const mntent* entry = getmntent(table)) {
    // The latest mount at a folder hides the earlier ones.
    std::erase_if(mounts, [&](const Mount& each) { return each.folder == entry->mnt_dir; });
    if (!is_of_kernel(entry->mnt_dir)) mounts.push_back({entry->mnt_dir, hasmntopt(entry, "rw") != nullptr});
  }
  endmntent(table);
  return mounts;
}

void print_sqlite_files(const std::vector<Mount>& mounts, std::ostream& out) {
  std::set<fs::path> files = open_files();
  const auto visit = [&](const fs::path& path, bool is_folder, int depth) {
    if (!is_folder && is_one_of(path.extension(), {".db", ".db3", ".sqlite", ".sqlite3"})) files.insert(path);
    return is_folder && depth < kSqliteDepthMax && !is_of_kernel(path) && !holds_libraries(path);
  };
  for (const Mount& mount : mounts) {
    // A mount may be a single file.
    visit(mount.folder, false, 0);
    walk_mount(mount.folder, mounts, visit);
  }
  constexpr std::string_view kHeader = "SQLite format 3";
  for (const fs::path& file : files) {
    struct stat status = {};
    // To read a file of the kernel may block.
    if (stat(file.c_str(), &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0 &&
        start_of_file(file, kHeader.size()) == kHeader)
      print_fields(out, {std::to_string(status.st_ino), std::to_string(status.st_size), file});
  }
}

void print_volumes(const std::vector<Mount>& mounts, std::ostream& out) {
  for (const auto& [folder, is_writable] : mounts) {
    struct stat status = {};
    if (is_writable && folder != "/" && !is_disposable(folder) &&
        !is_within(folder, {"/ordeal", "/opt/ordeal", "/run", "/var/run", "/var/cache", "/var/log"}) &&
        stat(folder.c_str(), &status) == 0 && S_ISDIR(status.st_mode))
      print_fields(out, {std::to_string(status.st_dev) + ":" + std::to_string(status.st_ino), folder});
  }
}

std::string print_marked_files(const std::vector<Mount>& mounts, const FileSearch& search,
                               std::ostream& out) {
  std::uint64_t files = 0;
  std::uint64_t bytes = 0;
  const auto is_too_large = [&] { return files > search.files_max || bytes > search.bytes_max; };
  walk_mount(search.volume, mounts, [&](const fs::path& path, bool is_folder, int /*depth*/) {
    ++files;
    if (is_too_large() || is_disposable(path)) return false;
    std::set<std::string> marks = some_marks_in(path.filename(), search.mark);
    if (marks.empty() && !is_folder) {
      std::string text = text_of_file(path);
      bytes += text.size();
      marks = some_marks_in(std::move(text), search.mark);
    }
    if (marks.size() != 1) return true;
    std::error_code error;
    const std::uintmax_t size = fs::file_size(path, error);
    print_fields(out, {*marks.begin(), path, error ? "" : std::to_string(size)});
    return false;
  });
  if (!is_too_large()) return {};
  return "it has over " + std::to_string(search.files_max) + " files or " +
         std::to_string(search.bytes_max >> 20U) + " MiB of text";
}

}  // namespace ordeal::supervisor
