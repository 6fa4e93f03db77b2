#include "controller/env/k8s/job/folder_lines.h"

#include "common/byte_text.h"
#include "common/codec.h"
#include "os/files.h"

#include <fmt/format.h>

#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <sstream>
#include <vector>

// The archive is one zlib stream of blocks. A block is its size in 8 decimal digits, then its bytes. A file
// is a block with 'x' or '-' and its path, the blocks of its content, and an empty block. So a file that
// grows while it is read does no harm. A line is
//
//   @ordeal-folder CHECKSUM_OF_ARCHIVE PIECES INDEX CHECKSUM_OF_PIECE BASE64

namespace ordeal::env::k8s {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPieceMark = "@ordeal-folder ";
/// A container runtime splits a line at 16 KiB.
constexpr std::uint64_t kPieceBytes = 9000;
constexpr std::size_t kBlockSizeDigits = 8;
constexpr std::size_t kArchiveBlockBytes = std::size_t{1024} * 1024;
constexpr std::size_t kZlibBufferBytes = std::size_t{64} * 1024;

/// It covers the numbers too.
std::uint32_t piece_checksum(std::uint32_t archive, std::uint64_t count, std::uint64_t index,
                             std::string_view bytes) {
  return crc32c(bytes, crc32c(fmt::format("{} {} {}", archive, count, index)));
}

class BlockWriter {
 public:
  explicit BlockWriter(std::FILE* file) : file_(file) {
    ORDEAL_CHECK(deflateInit(&stream_, Z_BEST_SPEED) == Z_OK);
  }
  BlockWriter(const BlockWriter&) = delete;
  BlockWriter& operator=(const BlockWriter&) = delete;
  ~BlockWriter() { deflateEnd(&stream_); }

  void add(std::string_view block) { write(fmt::format("{:08}{}", block.size(), block), Z_NO_FLUSH); }
  void finish() { write("", Z_FINISH); }

  std::uint64_t size = 0;
  std::uint32_t checksum = 0;

 private:
  void write(std::string bytes, int flush) {
    std::string buffer(kZlibBufferBytes, '\0');
    stream_.next_in = reinterpret_cast<Bytef*>(bytes.data());
    stream_.avail_in = static_cast<uInt>(bytes.size());
    do {
      stream_.next_out = reinterpret_cast<Bytef*>(buffer.data());
      stream_.avail_out = static_cast<uInt>(buffer.size());
      ORDEAL_CHECK(deflate(&stream_, flush) != Z_STREAM_ERROR);
      const std::string_view packed(buffer.data(), buffer.size() - stream_.avail_out);
      std::fwrite(packed.data(), 1, packed.size(), file_);  // Ignored: the file keeps its error.
      size += packed.size();
      checksum = crc32c(packed, checksum);
    } while (stream_.avail_out == 0);
  }

  std::FILE* file_;
  z_stream stream_{};
};

class BlockReader {
 public:
  explicit BlockReader(const std::map<std::uint64_t, std::string>& pieces)
      : next_(pieces.begin()), end_(pieces.end()) {
    ORDEAL_CHECK(inflateInit(&stream_) == Z_OK);
  }
  BlockReader(const BlockReader&) = delete;
  BlockReader& operator=(const BlockReader&) = delete;
  ~BlockReader() { inflateEnd(&stream_); }

  /// None: it is malformed, or cut short.
  std::optional<std::string> next() {
    const std::string digits = read(kBlockSizeDigits);
    if (digits.size() != kBlockSizeDigits || digits.find_first_not_of("0123456789") != std::string::npos)
      return std::nullopt;
    const std::size_t size = std::strtoul(digits.c_str(), nullptr, 10);
    std::string block = read(std::min(size, kArchiveBlockBytes));
    return block.size() == size ? std::optional(std::move(block)) : std::nullopt;
  }
  /// Whether the stream ends here, with the right checksum.
  bool ends() { return read(1).empty() && status_ == Z_STREAM_END; }

 private:
  std::string read(std::size_t size) {
    std::string bytes(size, '\0');
    stream_.next_out = reinterpret_cast<Bytef*>(bytes.data());
    stream_.avail_out = static_cast<uInt>(size);
    while (stream_.avail_out > 0 && status_ == Z_OK) {
      if (stream_.avail_in == 0 && next_ != end_) {
        input_ = (next_++)->second;
        stream_.next_in = reinterpret_cast<Bytef*>(input_.data());
        stream_.avail_in = static_cast<uInt>(input_.size());
      }
      status_ = inflate(&stream_, Z_NO_FLUSH);
    }
    bytes.resize(size - stream_.avail_out);
    return bytes;
  }

  std::map<std::uint64_t, std::string>::const_iterator next_;
  std::map<std::uint64_t, std::string>::const_iterator end_;
  std::string input_;
  z_stream stream_{};
  int status_ = Z_OK;
};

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

Status pack_file(const fs::path& folder, const fs::path& file, BlockWriter& writer,
                 const std::function<void()>& on_progress) {
  std::ifstream in(file, std::ios::binary);
  if (!in) return errno == ENOENT ? Status() : os::path_error("read", file, errno);
  std::error_code gone;
  const bool executable = (fs::status(file, gone).permissions() & fs::perms::owner_exec) != fs::perms::none;
  writer.add((executable ? "x" : "-") + file.lexically_relative(folder).string());
  std::string block(kArchiveBlockBytes, '\0');
  do {
    in.read(block.data(), static_cast<std::streamsize>(block.size()));
    writer.add(std::string_view(block).substr(0, static_cast<std::size_t>(in.gcount())));
    if (on_progress) on_progress();
  } while (in.gcount() > 0);
  return in.bad() ? os::path_error("read", file, errno) : Status();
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
  return !path.empty() && path.is_relative() && path.native().find('\0') == std::string::npos &&
         std::none_of(path.begin(), path.end(),
                      [](const fs::path& part) { return part.empty() || part == "." || part == ".."; });
}

}  // namespace

Result<PackedFolder> PackedFolder::pack(const fs::path& folder, const std::function<void()>& on_progress) {
  const auto files = files_to_pack(folder);
  if (!files.ok()) return files.error();
  std::FILE* file = open_nameless_file(folder);
  if (file == nullptr) return os::path_error("make a temporary file for", folder, errno);
  PackedFolder packed;
  packed.file_.reset(file, [](std::FILE* open) { std::fclose(open); });
  BlockWriter writer(file);
  for (const fs::path& path : *files) {
    if (Status added = pack_file(folder, path, writer, on_progress); !added.ok()) return added.error();
  }
  writer.add("");
  writer.finish();
  if (std::fflush(file) != 0 || std::ferror(file) != 0) return os::path_error("pack", folder, errno);
  packed.size_ = writer.size;
  packed.checksum_ = writer.checksum;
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
  BlockReader reader(pieces_);
  for (;;) {
    const std::optional<std::string> head = reader.next();
    if (!head) return malformed;
    if (head->empty()) return reader.ends() ? Status() : malformed;
    FolderFile file{head->substr(1), "", head->front() == 'x'};
    if (!stays_below(file.path)) return malformed;
    std::optional<std::string> block = reader.next();
    for (; block && !block->empty(); block = reader.next()) file.content += *block;
    if (!block) return malformed;
    if (Status taken = on_file(file); !taken.ok()) return taken;
  }
}

Status FolderReceiver::unpack_into(const fs::path& folder) const {
  if (Status made = os::make_folder(folder); !made.ok()) return made;
  return unpack([&](const FolderFile& file) {
    const fs::path path = folder / file.path;
    std::error_code ignored;  // Ignored: writing the file says why.
    fs::create_directories(path.parent_path(), ignored);
    Status written = os::replace_file(path, file.content, os::Durable::kNo);
    if (file.executable) fs::permissions(path, fs::perms::owner_exec, fs::perm_options::add, ignored);
    return written;
  });
}

}  // namespace ordeal::env::k8s
