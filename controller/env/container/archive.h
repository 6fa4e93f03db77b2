#pragma once
// Tar archives (POSIX ustar), as an engine takes them for images.

#include "common/result.h"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace ordeal::env::docker {

class Archive {
 public:
  /// Paths are absolute in the archive's root. Missing folders above an entry are added with mode 0755.
  /// kUnsupported: a path is longer than the format can say.
  [[nodiscard]] Status add_file(std::string_view path, std::string_view content, std::uint32_t mode = 0644);
  [[nodiscard]] Status add_folder(std::string_view path, std::uint32_t mode = 0755);
  [[nodiscard]] Status add_link(std::string_view path, std::string_view target);

  struct Entry {
    char type = '0';  ///< '0' for a file, '2' for a link, '5' for a folder
    std::string path;
    std::string target = {};  ///< of a link
    std::uint32_t mode = 0;
    std::uint64_t user = 0;
    std::uint64_t group = 0;
    std::uint64_t changed = 0;  ///< in seconds since 1970
  };
  /// Adds no folder above it. What ustar cannot say goes into a pax header, which an engine reads.
  void add_entry(const Entry& entry, std::string_view content);
  [[nodiscard]] bool empty() const { return bytes_.empty(); }

  /// All of it. Nothing can be added afterwards.
  [[nodiscard]] std::string finish() &&;

 private:
  [[nodiscard]] Status add(char type, std::string_view path, std::string_view target, std::uint32_t mode,
                           std::string_view content);

  std::string bytes_;
  std::set<std::string> paths_;  ///< of all entries
};

}  // namespace ordeal::env::docker
