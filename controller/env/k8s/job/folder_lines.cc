#include "controller/env/k8s/job/folder_lines.h"

#include "common/byte_text.h"
#include "common/codec.h"
#include "os/fd.h"
#include "os/files.h"
#include "os/private_folder.h"

#include <fmt/format.h>

#include <archive.h>
#include <archive_entry.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <sstream>
#include <vector>

// The archive is a tar file, compressed with gzip. A line is
//
//   @ordeal-folder CHECKSUM_OF_ARCHIVE PIECES INDEX CHECKSUM_OF_PIECE BASE64

namespace ordeal::env::k8s {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPieceMark = "@ordeal-folder ";
/// A container runtime splits a line at 16 KiB.
constexpr std::uint64_t kPieceBytes = 9000;
constexpr std::size_t kArchiveBlockBytes = std::size_t{1024} * 1024;

/// It covers the numbers too.
std::uint32_t piece_checksum(std::uint32_t archive, std::uint64_t count, std::uint64_t index,
                             std::string_view bytes) {
  return crc32c(bytes, crc32c(fmt::format("{} {} {}", archive, count, index)));
}

using ArchiveHandle = std::unique_ptr<::archive, int (*)(::archive*)>;

Error pack_error(const fs::path& path, ::archive* writer) {
  return os::path_error("pack", path, archive_errno(writer));
}

Result<std::vector<fs::path>> files_to_pack(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code error;
  if (!fs::exists(folder, error) && !error) return files;
  for (fs::recursive_directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    std::error_code gone;
    if (at->path().filename() == ".work") at.disable_recursion_pending();
    if (!at->is_symlink(gone) && at->is_regular_file(gone)) files.push_back(at->path());
  }
  if (error) return os::path_error("read", folder, error.value());
  std::sort(files.begin(), files.end());
  return files;
}

/// A file that grows meanwhile is packed with the size that it had at first.
Status pack_file(const fs::path& folder, const fs::path& file, ::archive* writer,
                 const std::function<void()>& on_progress) {
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  if (!in) return errno == ENOENT ? Status() : os::path_error("read", file, errno);
  std::streamsize left = in.tellg();
  in.seekg(0);
  std::error_code gone;
  const bool executable = (fs::status(file, gone).permissions() & fs::perms::owner_exec) != fs::perms::none;
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> header(archive_entry_new(),
                                                                        archive_entry_free);
  archive_entry_set_pathname(header.get(), file.lexically_relative(folder).c_str());
  archive_entry_set_mode(header.get(), S_IFREG | (executable ? 0755 : 0644));
  archive_entry_set_size(header.get(), left);
  if (archive_write_header(writer, header.get()) != ARCHIVE_OK) return pack_error(file, writer);
  std::string block(kArchiveBlockBytes, '\0');
  do {
    // If the file has shrunk, libarchive would fill it up with zeros.
    if (!in.read(block.data(), std::min(left, std::ssize(block))))
      return os::path_error("read", file, in.bad() ? errno : ENODATA);
    if (archive_write_data(writer, block.data(), static_cast<std::size_t>(in.gcount())) < 0)
      return pack_error(file, writer);
    left -= in.gcount();
    if (on_progress) on_progress();
  } while (left > 0);
  return {};
}

/// Beside the folder if possible: a container may lack /tmp.
std::FILE* open_nameless_file(const fs::path& folder) {
  std::string name = folder.parent_path() / ".ordeal-folder-XXXXXX";
  const int descriptor = ::mkstemp(name.data());
  if (descriptor < 0) return std::tmpfile();
  ::unlink(name.c_str());
  return ::fdopen(descriptor, "w+");
}

bool stays_below(const fs::path& path) {
  return !path.empty() && path.is_relative() &&
         std::none_of(path.begin(), path.end(),
                      [](const fs::path& part) { return part.empty() || part == "." || part == ".."; });
}

/// None: it is not a regular file below the folder, or it is cut short.
std::optional<FolderFile> unpack_file(::archive* reader, archive_entry* header) {
  const char* path = archive_entry_pathname(header);
  if (path == nullptr || !stays_below(path) || archive_entry_filetype(header) != AE_IFREG)
    return std::nullopt;
  FolderFile file{path, "", (archive_entry_perm(header) & S_IXUSR) != 0};
  std::array<char, BUFSIZ> block{};
  for (;;) {
    const la_ssize_t size = archive_read_data(reader, block.data(), block.size());
    if (size < 0) return std::nullopt;
    if (size == 0) return file;
    file.content.append(block.data(), static_cast<std::size_t>(size));
  }
}

}  // namespace

Result<PackedFolder> PackedFolder::pack(const fs::path& folder, const std::function<void()>& on_progress) {
  const auto files = files_to_pack(folder);
  if (!files.ok()) return files.error();
  std::FILE* file = open_nameless_file(folder);
  if (file == nullptr) return os::path_error("make a temporary file for", folder, errno);
  PackedFolder packed;
  packed.file_.reset(file, [](std::FILE* open) { std::fclose(open); });
  const auto append = [](::archive* writer, void* to, const void* block, std::size_t size) -> la_ssize_t {
    PackedFolder& target = *static_cast<PackedFolder*>(to);
    const std::string_view bytes(static_cast<const char*>(block), size);
    target.size_ += size;
    target.checksum_ = crc32c(bytes, target.checksum_);
    const int cause = os::write_all(::fileno(target.file_.get()), bytes);
    if (cause != 0) archive_set_error(writer, cause, "cannot write");
    return cause == 0 ? std::ssize(bytes) : -1;
  };
  const ArchiveHandle writer(archive_write_new(), archive_write_free);
  ORDEAL_CHECK(archive_write_set_format_gnutar(writer.get()) == ARCHIVE_OK);
  ORDEAL_CHECK(archive_write_add_filter_gzip(writer.get()) == ARCHIVE_OK);
  // Without the time, a folder that is packed again has the same pieces.
  ORDEAL_CHECK(archive_write_set_options(writer.get(), "compression-level=1,!timestamp") == ARCHIVE_OK);
  ORDEAL_CHECK(archive_write_set_bytes_in_last_block(writer.get(), 1) == ARCHIVE_OK);
  ORDEAL_CHECK(archive_write_open(writer.get(), &packed, nullptr, append, nullptr) == ARCHIVE_OK);
  for (const fs::path& path : *files) {
    if (Status added = pack_file(folder, path, writer.get(), on_progress); !added.ok()) return added.error();
  }
  if (archive_write_close(writer.get()) != ARCHIVE_OK) return pack_error(folder, writer.get());
  return packed;
}

std::uint64_t PackedFolder::pieces() const {
  return (size_ + kPieceBytes - 1) / kPieceBytes;
}

Status PackedFolder::print(std::uint64_t first, std::uint64_t count, const OnFolderLine& on_line) const {
  for (std::uint64_t index = first; index < pieces() && index - first < count; ++index) {
    std::string bytes(std::min(kPieceBytes, size_ - index * kPieceBytes), '\0');
    if (::pread(::fileno(file_.get()), bytes.data(), bytes.size(), static_cast<off_t>(index * kPieceBytes)) !=
        static_cast<ssize_t>(bytes.size()))
      return os::path_error("read", "the packed folder", errno);
    on_line(fmt::format("{}{} {} {} {} {}", kPieceMark, checksum_, pieces(), index,
                        piece_checksum(checksum_, pieces(), index, bytes), to_base64(bytes)));
  }
  return {};
}

bool FolderReceiver::take(std::string_view line) {
  if (!line.starts_with(kPieceMark)) return false;
  std::istringstream words(std::string(line.substr(kPieceMark.size())));
  std::uint32_t archive = 0;
  std::uint64_t count = 0;
  std::uint64_t index = 0;
  std::uint32_t checksum = 0;
  std::string text;
  if (!(words >> archive >> count >> index >> checksum >> text) || index >= count) return true;
  std::optional<Bytes> bytes = decode_base64(text);
  if (!bytes || piece_checksum(archive, count, index, *bytes) != checksum) return true;
  if (archive != checksum_ || count != count_) pieces_.clear();
  checksum_ = archive;
  count_ = count;
  pieces_[index] = *std::move(bytes);
  return true;
}

std::uint64_t FolderReceiver::first_missing() const {
  std::uint64_t index = 0;
  for (auto piece = pieces_.begin(); piece != pieces_.end() && piece->first == index; ++piece) ++index;
  return index;
}

Status FolderReceiver::unpack(const std::function<Status(const FolderFile& file)>& on_file) const {
  if (!complete())
    return Error{ErrorCode::kCorruption,
                 count_ == 0 ? std::string("the pod's log holds no results")
                             : fmt::format("the pod's log holds only {} of the {} pieces of its results",
                                           pieces_.size(), count_)};
  const Error malformed{ErrorCode::kCorruption, "the results in the pod's log are malformed"};
  auto rest = std::pair(pieces_.begin(), pieces_.end());
  const auto next_piece = [](::archive* /*reader*/, void* from, const void** block) -> la_ssize_t {
    auto& [next, end] = *static_cast<decltype(rest)*>(from);
    if (next == end) return 0;
    const std::string& piece = (next++)->second;
    *block = piece.data();
    return std::ssize(piece);
  };
  const ArchiveHandle reader(archive_read_new(), archive_read_free);
  archive_read_support_filter_gzip(reader.get());
  archive_read_support_format_tar(reader.get());
  if (archive_read_open(reader.get(), &rest, nullptr, next_piece, nullptr) != ARCHIVE_OK) return malformed;
  for (;;) {
    archive_entry* header = nullptr;
    const int state = archive_read_next_header(reader.get(), &header);
    if (state == ARCHIVE_EOF) return {};
    const std::optional<FolderFile> file =
        state == ARCHIVE_OK ? unpack_file(reader.get(), header) : std::nullopt;
    if (!file) return malformed;
    if (Status taken = on_file(*file); !taken.ok()) return taken;
  }
}

Status FolderReceiver::unpack_into(const fs::path& folder) const {
  if (Status made = os::make_folder(folder); !made.ok()) return made;
  return unpack([&](const FolderFile& file) {
    const fs::path path = folder / file.path;
    std::error_code ignored;  // Ignored: writing the file says why.
    fs::path above = folder;
    for (const fs::path& part : fs::path(file.path).parent_path()) {
      fs::create_directory(above /= part, ignored);
      if (part == os::kPrivateFolder) fs::permissions(above, fs::perms::owner_all, ignored);
    }
    Status written = os::replace_file(path, file.content, os::Durable::kNo);
    if (file.executable) fs::permissions(path, fs::perms::owner_exec, fs::perm_options::add, ignored);
    return written;
  });
}

}  // namespace ordeal::env::k8s
