#pragma once
// Writes a tar archive in memory, as an engine takes it for an image. The same entries give the same bytes,
// because an image's digest depends on them.

#include <sys/stat.h>

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>

struct archive;

namespace ordeal::env::docker {

class Archive {
 public:
  Archive();
  Archive(const Archive&) = delete;
  Archive& operator=(const Archive&) = delete;

  /// Paths are absolute in the archive's root. Missing folders above an entry are added with mode 0755.
  void add_file(std::string_view path, std::string_view content, std::uint32_t mode = 0644);
  void add_folder(std::string_view path, std::uint32_t mode = 0755);
  void add_link(std::string_view path, std::string_view target);

  struct Entry {
    mode_t type = S_IFREG;  ///< or S_IFLNK or S_IFDIR
    std::string path;
    std::uint32_t mode = 0;
    std::int64_t user = 0;
    std::int64_t group = 0;
    std::int64_t changed = 0;  ///< in seconds since 1970
  };
  /// Adds no folder above it. The content of a link is its target.
  void add_entry(const Entry& entry, std::string_view content);
  [[nodiscard]] bool empty() const { return bytes_.empty(); }

  /// All of it. Nothing can be added afterwards.
  [[nodiscard]] std::string finish() &&;

 private:
  void add(mode_t type, std::string_view path, std::uint32_t mode, std::string_view content);

  std::string bytes_;
  std::set<std::string> paths_;  ///< of all entries
  /// It writes to bytes_ until it is freed, so it comes last.
  std::unique_ptr<::archive, int (*)(::archive*)> writer_;
};

}  // namespace ordeal::env::docker
