#pragma once
// A folder as lines of text, so that it can leave a pod by its log. That path leads through the kubelet, and
// needs only `pods/log`. The folder is compressed and cut into numbered pieces, each with a checksum. The
// lines may be mixed with other output, repeated or out of order.
//
// A kubelet rotates a log at 10 MiB, and serves only the newest file. store_transfer.h moves a folder of any
// size.

#include "common/result.h"

#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace ordeal::env::k8s {

/// Gets a line without its line feed.
using OnFolderLine = std::function<void(const std::string& line)>;

/// The regular files below a folder, sorted by path, in a temporary file. Links and the work folders of runs
/// (".work"), which may hold secrets, are left out. A folder that does not exist is empty.
class PackedFolder {
 public:
  /// `on_progress` is called after each megabyte or so.
  [[nodiscard]] static Result<PackedFolder> pack(const std::filesystem::path& folder,
                                                 const std::function<void()>& on_progress = {});

  /// At least 1.
  [[nodiscard]] std::uint64_t pieces() const;
  /// The lines of the pieces from `first` on, at most `count`.
  [[nodiscard]] Status print(std::uint64_t first, std::uint64_t count, const OnFolderLine& on_line) const;

 private:
  PackedFolder() = default;

  std::shared_ptr<std::FILE> file_;
  std::uint64_t size_ = 0;
  std::uint32_t checksum_ = 0;  ///< of the whole, which tells the pieces of two archives apart
};

struct FolderFile {
  std::string path;  ///< relative, and without "." or ".."
  std::string content;
  bool executable = false;
};

/// Collects the pieces, in memory. A piece of another archive makes it start again.
class FolderReceiver {
 public:
  /// False: the line is other output. A damaged piece is dropped, and stays missing.
  bool take(std::string_view line);

  [[nodiscard]] bool complete() const { return count_ > 0 && pieces_.size() == count_; }
  [[nodiscard]] std::uint64_t received() const { return pieces_.size(); }
  [[nodiscard]] std::uint64_t first_missing() const;

  /// kCorruption: pieces are missing, or the archive is malformed. Otherwise the first error of `on_file`.
  [[nodiscard]] Status unpack(const std::function<Status(const FolderFile& file)>& on_file) const;
  /// Creates the folder if necessary, and replaces files of the same names.
  [[nodiscard]] Status unpack_into(const std::filesystem::path& folder) const;

 private:
  std::uint64_t count_ = 0;  ///< 0: no piece has come
  std::uint32_t checksum_ = 0;
  std::map<std::uint64_t, std::string> pieces_;
};

}  // namespace ordeal::env::k8s
