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

  /// All of it. Nothing can be added afterwards.
  [[nodiscard]] std::string finish() &&;

 private:
  [[nodiscard]] Status add(char type, std::string_view path, std::string_view target, std::uint32_t mode,
                           std::string_view content);

  std::string bytes_;
  std::set<std::string> paths_;  ///< of all entries
};

}  // namespace ordeal::env::docker
