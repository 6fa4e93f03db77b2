#include "tools/learn/unpack.h"

#include "common/user_text.h"
#include "os/fd.h"
#include "os/files.h"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <clocale>
#include <memory>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kUnpackBlockBytes = std::size_t{64} << 10;
/// To skip an entry of a compressed tar file takes time.
constexpr UnpackBudget kSkippedBudget{std::int64_t{16} << 30, 2'000'000};
constexpr std::size_t kEntryNameBytesMax = 1024;
constexpr std::ptrdiff_t kEntryDepthMax = 32;

/// libarchive converts names to the thread's locale. In the default one it loses all that are not ASCII.
class Utf8Locale {
 public:
  Utf8Locale() = default;
  Utf8Locale(const Utf8Locale&) = delete;
  Utf8Locale& operator=(const Utf8Locale&) = delete;
  ~Utf8Locale() {
    ::uselocale(before_);
    if (own_ != nullptr) ::freelocale(own_);
  }

 private:
  locale_t own_ = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  locale_t before_ = ::uselocale(own_);
};

Error unreadable_archive(archive* reader) {
  const char* why = archive_error_string(reader);
  return invalid_argument(
      fmt::format("It must be a complete .zip, .tar, .tar.gz or .tar.xz without a password ({}).",
                  terminal_text(why != nullptr ? why : "it ends early")));
}

Error oversized_archive() {
  return invalid_argument(
      "It has too many files or bytes. Leave out what your programs have built or written.");
}

Result<fs::path> entry_path(archive_entry* entry) {
  const char* raw = archive_entry_pathname(entry);
  if (raw == nullptr) return invalid_argument("It has a file whose name cannot be read.");
  std::string name = raw;
  std::ranges::replace(name, '\\', '/');            // PowerShell separates folders with backslashes.
  const fs::path path = name == "/" ? "./" : name;  // Dropbox lists the archive's own top so.
  if (path.is_absolute() || std::find(path.begin(), path.end(), "..") != path.end())
    return invalid_argument(fmt::format("The path {} leads out of the archive.", terminal_text(name)));
  if (name.size() > kEntryNameBytesMax || std::distance(path.begin(), path.end()) > kEntryDepthMax)
    return invalid_argument(fmt::format("The path {} is too long.", terminal_text(name)));
  return path.lexically_normal();
}

Result<os::Fd> create_entry(const fs::path& folder, const fs::path& name, bool executable,
                            UnpackBudget& budget) {
  const fs::path target = folder / name;
  std::error_code error;
  fs::path above = folder;
  for (const fs::path& part : name.parent_path()) {
    if (!error && fs::create_directory(above /= part, error)) --budget.entries;
  }
  const int flags = O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC;
  const int file = error ? -1 : ::open(target.c_str(), flags, executable ? 0700 : 0600);
  if (file >= 0) return os::Fd(file);
  const int cause = error ? error.value() : errno;
  if (cause == EEXIST || cause == ENOTDIR || cause == EISDIR || cause == ENAMETOOLONG) {
    return invalid_argument(
        fmt::format("The name {} is too long, or clashes with another.", terminal_text(name.string())));
  }
  return Error{ErrorCode::kResourceExhausted, os::path_error("write", target, cause).message};
}

/// Counts the bytes that come out, because the size in a header can be false. A negative `file` drops them.
Status copy_entry(archive* reader, int file, const fs::path& target, UnpackBudget& budget) {
  std::string block(kUnpackBlockBytes, '\0');
  for (;;) {
    const la_ssize_t size = archive_read_data(reader, block.data(), block.size());
    if (size == 0) return {};
    if (size < 0) return unreadable_archive(reader);
    budget.bytes -= size;
    if (budget.bytes < 0) return oversized_archive();
    const int cause = file < 0 ? 0 : os::write_all(file, {block.data(), static_cast<std::size_t>(size)});
    if (cause != 0)
      return Error{ErrorCode::kResourceExhausted, os::path_error("write", target, cause).message};
  }
}

Status unpack_entry(archive* reader, archive_entry* entry, const fs::path& folder, UnpackBudget& budget,
                    std::vector<fs::path>& left_out) {
  if (archive_entry_size(entry) > budget.bytes) budget.bytes = -1;
  if (--budget.entries < 0 || budget.bytes < 0) return oversized_archive();
  const Result<fs::path> name = entry_path(entry);
  if (!name.ok()) return name.error();
  const bool is_folder = archive_entry_filetype(entry) == AE_IFDIR || !name->has_filename();
  if (is_folder || archive_entry_filetype(entry) != AE_IFREG || archive_entry_hardlink(entry) != nullptr) {
    if (!is_folder) left_out.push_back(*name);
    return copy_entry(reader, -1, {}, budget);
  }
  const Result<os::Fd> file = create_entry(folder, *name, (archive_entry_perm(entry) & S_IXUSR) != 0, budget);
  if (!file.ok()) return file.error();
  return copy_entry(reader, file->get(), folder / *name, budget);
}

}  // namespace

bool is_tool_folder(const fs::path& name) {
  constexpr std::array kNames = {"target", "node_modules", "venv", "__pycache__", "store", "feedback"};
  return std::count(kNames.begin(), kNames.end(), name) != 0 ||
         (name.string().starts_with('.') && name != ".");
}

bool is_archive(const fs::path& file) {
  constexpr std::array kExtensions = {".zip", ".tar", ".gz",  ".tgz", ".xz",
                                      ".txz", ".bz2", ".zst", ".7z",  ".rar"};
  std::error_code ignored;
  return std::count(kExtensions.begin(), kExtensions.end(), ascii_lower(file.extension().string())) != 0 &&
         fs::is_regular_file(file, ignored);
}

Result<std::vector<fs::path>> unpack(const fs::path& file, const fs::path& folder, UnpackBudget& budget,
                                     ToolFolders tools) {
  const Utf8Locale locale;
  const std::unique_ptr<archive, int (*)(archive*)> reader(archive_read_new(), archive_read_free);
  ORDEAL_CHECK(reader != nullptr);
  archive_read_support_filter_gzip(reader.get());
  archive_read_support_filter_xz(reader.get());
  archive_read_support_filter_bzip2(reader.get());
  archive_read_support_filter_zstd(reader.get());
  archive_read_support_format_tar(reader.get());
  // Only the directory at the end of a zip file says which entries are links, and that none is missing.
  archive_read_support_format_zip_seekable(reader.get());
  if (archive_read_open_filename(reader.get(), file.c_str(), kUnpackBlockBytes) != ARCHIVE_OK)
    return unreadable_archive(reader.get());
  std::vector<fs::path> left_out;
  for (UnpackBudget skippable = kSkippedBudget;;) {
    archive_entry* entry = nullptr;
    const int state = archive_read_next_header(reader.get(), &entry);
    if (state == ARCHIVE_EOF) return left_out;
    if (state != ARCHIVE_OK && state != ARCHIVE_WARN) return unreadable_archive(reader.get());
    if (const Result<fs::path> name = entry_path(entry); tools == ToolFolders::kLeaveOut && name.ok()) {
      if (const fs::path above = name->parent_path();
          std::any_of(above.begin(), above.end(), is_tool_folder)) {
        skippable = {skippable.bytes -
                         std::clamp<std::int64_t>(archive_entry_size(entry), 0, kSkippedBudget.bytes + 1),
                     skippable.entries - 1};
        if (skippable.is_spent()) return oversized_archive();
        continue;
      }
    }
    if (Status done = unpack_entry(reader.get(), entry, folder, budget, left_out); !done.ok())
      return done.error();
  }
}

}  // namespace ordeal::learn
